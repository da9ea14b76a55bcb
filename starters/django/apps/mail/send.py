from django.core.mail import send_mail


def send(to: str, subject: str, body: str) -> None:
    """Queues a plain-text mail. For HTML or attachments use Django's EmailMessage, which is queued too."""
    send_mail(" ".join(subject.split()), body, None, [to])
