import runpy
import socket

import pytest
from aiosmtpd.controller import Controller
from django.core.mail import send_mail
from django.db import transaction
from django.utils import timezone

from apps.mail.delivery import MAX_ATTEMPTS, deliver_due
from apps.mail.models import QueuedMail
from apps.mail.send import send


class Inbox(list):
    async def handle_RCPT(self, server, session, envelope, address, options):
        if refusal := {"gone": "550 No such user", "busy": "450 Try later"}.get(address.split("@")[0]):
            return refusal
        self.append(address)
        envelope.rcpt_tos.append(address)
        return "250 OK"


@pytest.fixture
def smtp(settings, monkeypatch):
    """An SMTP server that is down until the test starts it."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    monkeypatch.setenv("SMTP_URL", f"smtp://127.0.0.1:{port}")
    settings.MAILERS = runpy.run_path(str(settings.BASE_DIR / "config/settings.py"))["MAILERS"]
    server = Controller(Inbox(), hostname="127.0.0.1", port=port)
    yield server
    server.stop(no_assert=True)


def deliver_later():
    QueuedMail.objects.exclude(due_at=None).update(due_at=timezone.now())
    deliver_due()


def test_mail_survives_an_outage_and_is_sent_once(smtp, run_jobs):
    send("ann@example.com", "Hello", "Text")
    run_jobs()
    assert QueuedMail.objects.get().due_at > timezone.now()
    smtp.start()
    deliver_later()
    deliver_later()
    assert smtp.handler == ["ann@example.com"]


def test_a_refused_address_holds_up_no_other(smtp, mails):
    smtp.start()
    send_mail("Hello", "Text", None, ["gone@example.com", "busy@example.com", "ann@example.com"])
    deliver_due()
    assert smtp.handler == ["ann@example.com"]
    assert [bool(mail.due_at) for mail in mails()] == [False, True, False]


def test_names_and_domains_need_not_be_ascii(smtp):
    smtp.start()
    send_mail("Grüße", "Text", "Töpferei <no-reply@töpferei.example>", ["Zoë <zoe@bücher.example>"])
    deliver_due()
    assert smtp.handler == ["zoe@xn--bcher-kva.example"]


def test_retries_end(smtp):
    send("ann@example.com", "Hello", "Text")
    QueuedMail.objects.update(attempts=MAX_ATTEMPTS - 1)
    deliver_due()
    assert QueuedMail.objects.filter(due_at=None, sent_at=None).exists()


def test_mail_is_undone_with_its_transaction(mails):
    with transaction.atomic():
        send("ann@example.com", "Hello", "Text")
        transaction.set_rollback(True)
    assert not mails()


def test_queued_mail_is_shown_in_development_only(visitor, settings):
    send("ann@example.com", "Two\nlines", "http://localhost:8000/health")
    assert visitor.get("/dev/mail").click("http://localhost:8000/health").text == "ok"
    settings.DEVELOPMENT = False
    assert visitor.get("/dev/mail").status == 404
