import pytest
from django.core.management.base import CommandError
from django.db import migrations

from apps.core.discards import refuse_undeclared_drops
from tests.support import releases
from tests.support.history import empty_database, losses, pending_losses

RELEASES = {file: releases.load_version for file in releases.earlier_versions()}
RELEASES |= {file: releases.load_backup for file in releases.newest_backup()}

# Without any, pytest would report a skipped test.
if RELEASES:

    @pytest.mark.parametrize("file", RELEASES, ids=lambda file: file.name)
    def test_a_releases_records_survive_the_later_migrations(file):
        with empty_database():
            RELEASES[file](file)
            lost = list(pending_losses())
        assert not lost, "\n".join(lost)


def test_values_of_full_width_survive_the_newest_migrations():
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
