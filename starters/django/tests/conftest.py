import os
from contextlib import ExitStack

import pytest
from django.conf import settings as django_settings

from apps.core.worker import all_jobs
from apps.mail.models import QueuedMail
from tests.support.browser import Browser
from tests.support.factory import Factory
from tests.support.schema import migrated_database


def pytest_xdist_auto_num_workers(config):
    """A single file is faster in one process."""
    return 0 if len(config.args) == 1 and ".py" in config.args[0] else min(os.cpu_count() or 1, 4)


def pytest_collection_modifyitems(session, items):
    """A file that does not load ends the run at once, as it does without xdist."""
    if session.testsfailed and not session.config.option.continue_on_collection_errors:
        items.clear()


# starter:begin uploads
@pytest.fixture(scope="session", autouse=True)
def _upload_folder(tmp_path_factory):
    django_settings.MEDIA_ROOT = tmp_path_factory.mktemp("uploads")


# starter:end uploads
@pytest.fixture(scope="session", autouse=True)
def _real_mail_queue(django_test_environment):
    django_settings.MAILERS = {"default": {"BACKEND": "apps.mail.backend.QueueBackend"}}


@pytest.fixture(scope="session")
def django_db_setup(request, django_test_environment, django_db_modify_db_settings, django_db_blocker):
    marks = (mark for item in request.session.items for mark in item.iter_markers("django_db"))
    serializes = any(mark.kwargs.get("serialized_rollback") for mark in marks)
    if request.config.option.create_db or serializes or len(django_settings.DATABASES) > 1:
        yield request.getfixturevalue("django_db_setup")  # pytest-django's own, which migrates
        return
    stack = ExitStack()
    with django_db_blocker.unblock():
        stack.enter_context(migrated_database())
    yield
    with django_db_blocker.unblock():
        stack.close()


@pytest.fixture(autouse=True)
def _database(db):
    pass


@pytest.fixture
def make():
    return Factory()


@pytest.fixture
def other():
    """Makes the records of another customer."""
    return Factory()


@pytest.fixture
def visitor():
    return Browser()


@pytest.fixture
def user(make):
    """The user whom `make` puts into records."""
    return make.browser(make.user)


# starter:begin teams
@pytest.fixture
def team(make):
    return make.team


@pytest.fixture
def owner(user):
    return user


@pytest.fixture
def admin(make):
    return make.browser(make.join("admin").user)


@pytest.fixture
def member(make):
    return make.browser(make.join("member").user)


# starter:end teams
# starter:begin billing
@pytest.fixture
def paid(make):
    return make("stripe_subscription")


@pytest.fixture
def no_limits(monkeypatch):
    monkeypatch.setattr("apps.billing.limits._is_limited", lambda model: False)


# starter:end billing
@pytest.fixture
def outsider(other):
    return other.browser(other.user)


@pytest.fixture
def mails():
    """mails(to) gives the queued mail, oldest first."""
    return lambda to="": list(QueuedMail.objects.filter(**({"to": to} if to else {})).order_by("pk"))


@pytest.fixture
def run_jobs():
    """Runs every periodic job once, due or not."""
    return lambda: [job() for job in all_jobs().values()]
