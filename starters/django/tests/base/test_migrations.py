import pytest
from django.core.management.base import CommandError
from django.db import migrations

from apps.core.discards import refuse_undeclared_drops
from tests.support.history import losses


def test_earlier_records_survive_the_migrations():
    lost = list(losses())
    assert not lost, "\n".join(lost)


def test_each_drop_must_be_declared():
    migration = migrations.Migration("0009_tidy", "core")
    migration.operations = [migrations.RemoveField("Note", "text"), migrations.DeleteModel("Tag")]
    migration.discards = ["tag"]
    with pytest.raises(CommandError, match=r"data of note\.text\. "):
        refuse_undeclared_drops([migration])
    migration.discards.append("note.text")
    refuse_undeclared_drops([migration])
