import logging
import smtplib
from datetime import timedelta

from django.core.mail import mailers
from django.core.mail.backends.smtp import EmailBackend
from django.db import transaction
from django.utils import timezone

from apps.mail.models import QueuedMail

logger = logging.getLogger(__name__)
MAX_ATTEMPTS = 80  # about three days
BATCH = 100


def deliver_due() -> None:
    for _ in range(BATCH):
        with transaction.atomic():
            due = QueuedMail.objects.filter(due_at__lte=timezone.now()).order_by("due_at", "pk")
            mail = due.select_for_update(skip_locked=True).first()
            if not mail or not _attempt(mail):
                return


def _attempt(mail: QueuedMail) -> bool:
    """Records the outcome, and tells whether the server could be reached."""
    reached = False
    mail.attempts += 1
    try:
        with mailers["smtp"] as server:
            reached = True
            assert isinstance(server, EmailBackend) and server.connection
            sender, to = map(server.prep_address, (mail.sender, mail.to))
            server.connection.sendmail(sender, [to], bytes(mail.raw))
            mail.sent_at, mail.due_at, mail.error = timezone.now(), None, ""
    except (OSError, ValueError) as error:
        if not mail.sent_at:
            _postpone(mail, error)
    mail.save()
    return reached


def _postpone(mail: QueuedMail, error: Exception) -> None:
    refused = isinstance(error, smtplib.SMTPRecipientsRefused) and all(
        code >= 500 for code, _ in error.recipients.values()
    )
    pause = timedelta(seconds=min(5 * 2**mail.attempts, 3600))
    mail.due_at = None if refused or mail.attempts >= MAX_ATTEMPTS else timezone.now() + pause
    mail.error = repr(error)
    logger.warning("Mail %s %s: %s", mail.pk, "will be retried" if mail.due_at else "was given up", mail.error)
