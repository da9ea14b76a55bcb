import runpy
from datetime import timedelta
from unittest.mock import Mock

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command
from django.db import OperationalError, connection

from apps.core import worker
from apps.mail.send import send
from config import product
from tests.support.browser import Browser
from tests.support.factory import PASSWORD

PRODUCTION = {
    "DEBUG": "false",
    "SECRET_KEY": "secret",
    "DOMAIN": "example.com",
    "DATABASE_URL": "postgres://db/app",
    "SMTP_URL": "smtp://mail",
}


def test_the_landing_page_is_for_visitors(visitor, user):
    assert product.HEADLINE in visitor.get("/")
    home = user.get("/")
    assert home.status == 200 and home.path != "/"


def test_health_follows_the_database(visitor):
    assert visitor.get("/health").status == 200
    with connection.execute_wrapper(Mock(side_effect=OperationalError)):
        assert visitor.get("/health").status == 503


def test_error_pages(visitor, monkeypatch):
    assert "Page not found" in visitor.get("/no/such/page/")
    assert "This form has expired" in visitor.send("post", "/accounts/login/")
    monkeypatch.setattr("apps.core.views.render", Mock(side_effect=RuntimeError))
    page = Browser(raise_request_exception=False).get("/")
    assert page.status == 500 and "Something went wrong" in page


@pytest.mark.parametrize("host", ["preview.localhost:7000", "127.0.0.1:7000"])
def test_forms_work_in_a_preview(host):
    page = Browser(HTTP_HOST=host, HTTP_ORIGIN=f"http://{host}").get("/accounts/signup/")
    assert "Confirm your address" in page.submit("Sign up", email="ann@example.com", password=PASSWORD)


@pytest.mark.parametrize(
    "name, wrong", [("SECRET_KEY", ""), ("DOMAIN", ""), ("DATABASE_URL", ""), ("SMTP_URL", ""), ("SMTP_URL", "mail")]
)
def test_production_names_a_missing_setting(name, wrong, monkeypatch, settings):
    for variable, value in {**PRODUCTION, name: wrong}.items():
        monkeypatch.setenv(variable, value)
    with pytest.raises(ImproperlyConfigured, match=name):
        runpy.run_path(str(settings.BASE_DIR / "config/settings.py"))


def test_the_migrations_match_the_models(settings):
    call_command("makemigrations", *settings.AREAS, check=True, dry_run=True)


def test_a_job_runs_when_due_and_a_failure_undoes_only_its_own_work(monkeypatch, mails):
    def failing():
        send("ann@example.com", "Undone", "")
        raise RuntimeError

    functions = {"failing": failing, "working": lambda: send("ann@example.com", "Kept", "")}
    jobs = {name: worker.Job(function, timedelta(hours=1), True) for name, function in functions.items()}
    monkeypatch.setattr(worker, "all_jobs", lambda: jobs)
    worker.run_due_jobs()
    worker.run_due_jobs()
    assert [mail.subject for mail in mails()] == ["Kept"]
