"""The records of earlier versions: those that each wrote into db/records/, and the newest backup. See MIGRATIONS.md."""

import hashlib
import json
import os
import subprocess
import tempfile

from django.apps import apps
from django.conf import settings
from django.core.management.color import no_style
from django.db import connection, transaction
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.test import override_settings

# starter:begin teams
from apps.teams import policies

# starter:end teams
from tests.support.factory import Factory, product_models
from tests.support.history import empty_database
from tests.support.samples import add_samples

FOLDER = settings.BASE_DIR / "db/records"
MANY = 10


class PasswordlessFactory(Factory):
    def new_user(self, email="", **values):
        return super().new_user(email, **{**values, "password": None})


def earlier_versions():
    present = _leaves(MigrationLoader(None).graph)
    return [file for file in sorted(FOLDER.glob("*.json")) if _migrations_of(file) != present]


def newest_backup():
    """A list with at most one file. A name ends with its time."""
    return sorted(settings.BASE_DIR.glob("backups/*.dump"), key=lambda file: file.name.rpartition("-")[2])[-1:]


def save_present_version():
    """Has the present code write its records, once for each schema. Returns advice, or ""."""
    graph = MigrationLoader(None).graph
    leaves = _leaves(graph)
    columns = [(str(field), field.db_type(connection)) for model in _stored(apps) for field in model._meta.fields]
    digest = hashlib.sha256(repr([leaves, sorted(columns)]).encode()).hexdigest()[:8]
    file = FOLDER / f"{sum(app in settings.AREAS for app, _ in graph.nodes):04}_{digest}.json"
    for other in FOLDER.glob("*.json"):
        # Its migration has been removed or rewritten, so it was never deployed.
        if other != file and (_migrations_of(other) == leaves or not set(_migrations_of(other)) <= graph.nodes.keys()):
            other.unlink()
    if not file.exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        file.write_text(f'{{"migrations": {json.dumps(leaves)},\n"rows": {{\n{_written_rows(leaves)}\n}}}}\n')
    count = len(list(FOLDER.glob("*.json")))
    return f"The suite migrates {count} files of db/records/. Delete those before the deployed one." * (count > MANY)


def load_version(file):
    """Into an empty database."""
    state = MigrationExecutor(connection).migrate(_migrations_of(file))
    text = file.read_text()
    with transaction.atomic(), connection.cursor() as cursor:
        for table, rows in json.loads(text)["rows"].items():
            columns = ", ".join(f'"{name}"' for name in rows[0])
            # PostgreSQL reads the text itself, which keeps decimals exact.
            source = f"""json_populate_recordset(NULL::"{table}", %s::json -> 'rows' -> '{table}')"""
            cursor.execute(
                f'INSERT INTO "{table}" ({columns}) SELECT {columns} FROM {source} ON CONFLICT DO NOTHING', [text]
            )
        for statement in connection.ops.sequence_reset_sql(no_style(), _stored(state.apps)):
            cursor.execute(statement)


def load_backup(file):
    """Into an empty database."""
    server = {f"PG{key}": str(connection.settings_dict[key]) for key in ("HOST", "PORT", "USER", "PASSWORD")}
    command = ["pg_restore", "--no-owner", "--no-privileges", "--dbname", connection.settings_dict["NAME"], file]
    done = subprocess.run(command, env=os.environ | server, capture_output=True, text=True)
    assert done.returncode == 0, f"{file.name} cannot be restored: {done.stderr}"
    # starter:begin teams
    policies.remove()
    # starter:end teams


def _leaves(graph):
    return sorted(graph.leaf_nodes())


def _migrations_of(file):
    return [tuple(node) for node in json.loads(file.read_text())["migrations"]]


def _stored(registry):
    models = (model for model in registry.get_models(True) if model._meta.managed and not model._meta.proxy)
    return [model for model in models if model._meta.app_label in (*settings.AREAS, "account")]


def _written_rows(leaves):
    with tempfile.TemporaryDirectory() as uploads, override_settings(MEDIA_ROOT=uploads), empty_database():
        MigrationExecutor(connection).migrate(leaves)
        add_samples()
        for fill_blanks in (True, False):
            make = PasswordlessFactory("past", fill_blanks)
            for name in product_models():
                make.attempt(name)
        tables = []
        with connection.cursor() as cursor:
            for meta in (model._meta for model in _stored(apps)):
                columns = ", ".join(f'"{field.column}"' for field in meta.local_concrete_fields if not field.generated)
                cursor.execute(f'SELECT to_json(t.*)::text FROM (SELECT {columns} FROM "{meta.db_table}") t')
                if rows := ",\n".join(row for (row,) in cursor.fetchall()):
                    tables.append(f'"{meta.db_table}": [\n{rows}\n]')
        return ",\n".join(tables)
