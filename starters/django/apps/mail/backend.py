from collections.abc import Sequence
from email.policy import SMTP

from django.core.mail import EmailMessage
from django.core.mail.backends.base import BaseEmailBackend

from apps.mail.models import QueuedMail

# starter:begin teams
from apps.teams.scope import across_teams

# starter:end teams


class QueueBackend(BaseEmailBackend):
    """Stores mail in the caller's transaction. The worker sends it."""

    # starter:begin teams
    @across_teams()
    # starter:end teams
    def send_messages(self, email_messages: Sequence[EmailMessage]) -> int:
        for message in email_messages:
            raw = message.message(policy=SMTP).as_bytes()
            subject, body = str(message.subject), str(message.body)
            QueuedMail.objects.bulk_create(
                QueuedMail(sender=message.from_email, to=to, subject=subject, body=body, raw=raw)
                for to in message.recipients()
                if not to.endswith(".invalid")  # a deleted account
            )
        return len(email_messages)
