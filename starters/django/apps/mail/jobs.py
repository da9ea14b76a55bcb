from datetime import timedelta

from django.core.mail import mailers
from django.utils import timezone

from apps.core.worker import every
from apps.mail.delivery import deliver_due
from apps.mail.models import QueuedMail


@every(seconds=2, atomic=False)
def deliver() -> None:
    if "smtp" in mailers:
        deliver_due()


@every(days=1)
def forget_old_mail() -> None:
    QueuedMail.objects.filter(due_at=None, created_at__lt=timezone.now() - timedelta(days=14)).delete()
