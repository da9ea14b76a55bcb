"""PostgreSQL's row-level security, derived from the models after each migration. README.md lists the rules."""

from typing import Any

from django.apps import apps as current_apps
from django.db import connection, transaction

from apps.teams.scope import ROLE

# A role belongs to the whole server, where another database may be creating it at the same moment.
CREATE_ROLE = f"""DO $$ BEGIN
    IF to_regrole('{ROLE}') IS NULL THEN CREATE ROLE {ROLE}; GRANT {ROLE} TO CURRENT_USER; END IF;
EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL; END $$"""
# PostgreSQL checks foreign keys without policies. This runs before the write, which would itself make a user visible.
CREATE_CHECK = f"""CREATE FUNCTION {ROLE}_reference() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE visible boolean;
BEGIN
    EXECUTE TG_ARGV[0] INTO visible USING NEW, OLD;
    IF visible THEN RETURN NEW; END IF;
    RAISE foreign_key_violation USING MESSAGE = format('%s.%s refers to no row of this team', TG_TABLE_NAME, TG_NAME);
END $$"""
TEAM = "current_setting('app.team')::bigint"


def team_conditions(apps: Any = current_apps) -> dict[Any, str]:
    """The models that belong to a team, each with the SQL condition for a visible row."""
    team = apps.get_model("teams.Team")
    conditions = {team: f"id = {TEAM}"}
    for model in _models(apps):
        if model is not team and (keys := _keys(model, [team])):
            conditions[model] = _visible(keys, [f"{_column(key)} = {TEAM}" for key in keys])
    return _with_children(apps, conditions)


def _all_conditions(apps: Any) -> dict[Any, str]:
    conditions, user = team_conditions(apps), apps.get_model("accounts.User")
    # Memberships come first: they decide for most users, and then no larger table is read.
    referring = sorted(conditions, key=lambda model: model._meta.model_name != "membership")
    mentions = [_joined(key, model) for model in referring for key in _keys(model, [user])]
    conditions[user] = " OR ".join(["id = current_setting('app.user_id')::bigint", *mentions])
    return _with_children(apps, conditions) | {apps.get_model("mail.QueuedMail"): "false"}


def _with_children(apps: Any, conditions: dict[Any, str]) -> dict[Any, str]:
    """A condition refers only to tables of an earlier round, because PostgreSQL refuses circular policies."""
    while children := {
        model: _visible(keys, [_joined(key, key.related_model) for key in keys])
        for model in _models(apps)
        if model not in conditions and (keys := _keys(model, conditions))
    }:
        conditions = conditions | children
    return conditions


def _visible(keys: list[Any], tests: list[str]) -> str:
    """One of the parents is visible, or the row has none."""
    if all(key.null for key in keys):
        tests = [*tests, " AND ".join(f"{_column(key)} IS NULL" for key in keys)]
    return " OR ".join(tests)


def _models(apps: Any) -> list[Any]:
    return [model for model in apps.get_models(True) if model._meta.managed and not model._meta.proxy]


def _keys(model: Any, parents: Any) -> list[Any]:
    if model._meta.label == "accounts.User":
        return []
    return [f for f in model._meta.local_fields if f.is_relation and f.related_model._meta.concrete_model in parents]


def _column(field: Any) -> str:
    return f'"{field.model._meta.db_table}"."{field.column}"'


def _joined(key: Any, model: Any) -> str:
    return f'EXISTS (SELECT FROM "{model._meta.db_table}" WHERE {_column(key)} = {_column(key.target_field)})'


def _reference_check(key: Any) -> str:
    new, old = (f'(${number})."{key.column}"' for number in (1, 2))
    parent = f'SELECT FROM "{key.target_field.model._meta.db_table}" WHERE "{key.target_field.column}" = {new}'
    return f"""CREATE TRIGGER "{key.column}" BEFORE INSERT OR UPDATE ON "{key.model._meta.db_table}"
        FOR EACH ROW WHEN (current_user = '{ROLE}')
        EXECUTE FUNCTION {ROLE}_reference('SELECT {new} IS NULL OR {new} = {old} OR EXISTS ({parent})')"""


@transaction.atomic
def remove() -> None:
    """A policy would block changes to its columns. Until `install`, every query of a team fails."""
    with connection.cursor() as cursor:
        cursor.execute(CREATE_ROLE)
        cursor.execute(f"REVOKE ALL ON ALL TABLES IN SCHEMA public FROM {ROLE}")
        cursor.execute(f"DROP FUNCTION IF EXISTS {ROLE}_reference CASCADE")
        cursor.execute("SELECT polrelid::regclass::text FROM pg_policy WHERE polname = %s", [ROLE])
        for (table,) in cursor.fetchall():
            cursor.execute(f"DROP POLICY {ROLE} ON {table}; ALTER TABLE {table} DISABLE ROW LEVEL SECURITY")


@transaction.atomic
def install(apps: Any = current_apps, **_: Any) -> None:
    remove()
    existing = set(connection.introspection.table_names())
    if not {"teams_team", "mail_queuedmail"} <= existing:
        return  # only some apps are migrated
    tables = ", ".join(f'"{name}"' for name in existing & {"cache", *(m._meta.db_table for m in _models(apps))})
    conditions = _all_conditions(apps)
    parents = conditions.keys() - {apps.get_model("teams.Team")}  # the policies check the team itself
    with connection.cursor() as cursor:
        cursor.execute(CREATE_CHECK)
        for model, condition in conditions.items():
            for key in _keys(model, parents):
                cursor.execute(_reference_check(key))
            table = f'"{model._meta.db_table}"'
            # It names no role, so that a dump can be restored on a new server. A table's owner is exempt.
            cursor.execute(f"CREATE POLICY {ROLE} ON {table} USING ({condition})")
            cursor.execute(f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY")
        cursor.execute(f"GRANT USAGE ON SCHEMA public TO {ROLE}")
        cursor.execute(f"GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {ROLE}")
        cursor.execute(f"GRANT SELECT, INSERT, UPDATE, DELETE ON {tables} TO {ROLE}")
