"""Applies the migrations one by one to a database with records, and finds what each of them loses."""

import warnings
from contextlib import contextmanager
from decimal import Decimal

from django.conf import settings
from django.db import connection, connections, migrations, models
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.state import ProjectState

from apps.core.discards import undeclared
from tests.support.factory import Factory, product_models

RECENT = 3  # of each area; earlier ones were tried when they were new


class PastFactory(Factory):
    """Makes records of the models as they were at some migration."""

    def __init__(self, registry, fill_blanks):
        self.registry, self.fill_blanks, self.mark, self.latest = registry, fill_blanks, "past", {}

    def new_user(self):
        return self.create("user", {})

    def _invent(self, field):
        """With `fill_blanks`, values use all of their column, so that a narrower one changes them."""
        invented = super()._invent(field)
        if not self.fill_blanks or field.choices or field.unique:
            return invented
        if isinstance(field, models.DecimalField):
            return {field.name: 1 + Decimal(10) ** -field.decimal_places}
        if type(field) in (models.CharField, models.TextField) and invented:
            return {field.name: invented[field.name].ljust(field.max_length or 2000, "x")}
        if field.null and not field.is_relation and not invented:
            return {"_fill_optional": [f.name for f in field.model._meta.fields if f.null and not f.is_relation]}
        return invented


def losses():
    executor = MigrationExecutor(connection)
    plan = [one for one, _ in executor.migration_plan(executor.loader.graph.leaf_nodes(), clean_start=True)]
    changes = ([one for one in plan if one.app_label == area and not one.initial] for area in settings.AREAS)
    tried = [one for of_area in changes for one in of_area[-RECENT:]]
    if not tried:
        return
    # Records must not meet the half-built tables between an area's two initial migrations.
    keys, graph = {(one.app_label, one.name) for one in tried}, executor.loader.graph
    plan.sort(key=lambda one: not keys.isdisjoint(graph.forwards_plan((one.app_label, one.name))))
    with empty_database():
        executor, state = MigrationExecutor(connection), ProjectState(real_apps=executor.loader.unmigrated_apps)
        for migration in plan:
            if migration not in tried:
                state = executor.apply_migration(state, migration)
                continue
            state.clear_delayed_apps_cache()
            _add_records(state.apps, migration)
            yield from _apply(executor, state, migration)


def pending_losses():
    """Applies the migrations that the database lacks."""
    executor = MigrationExecutor(connection)
    state = executor._create_project_state(with_applied_migrations=True)
    for migration, _ in executor.migration_plan(executor.loader.graph.leaf_nodes()):
        yield from _apply(executor, state, migration)


def _apply(executor, state, migration):
    """Advances `state` in place."""
    before = _values(state.apps)
    try:
        executor.apply_migration(state, migration)
    except Exception as error:
        raise AssertionError(f"{migration} fails on a database with records. See MIGRATIONS.md.") from error
    state.clear_delayed_apps_cache()
    if lost := undeclared(migration, _differences(before, _values(state.apps), migration)):
        yield f"{migration} changes or drops stored values. If it should, add `discards = {lost}` to its class."


@contextmanager
def empty_database():
    usual = connections["default"]
    scratch = usual.copy()
    scratch.settings_dict["NAME"] = name = f"{usual.settings_dict['NAME']}_history"
    with usual._nodb_cursor() as server:
        server.execute(f'DROP DATABASE IF EXISTS "{name}"')
        server.execute(f'CREATE DATABASE "{name}"')
        connections["default"] = scratch
        try:
            yield
        finally:
            connections["default"] = usual
            scratch.close()
            server.execute(f'DROP DATABASE "{name}"')


def _add_records(registry, migration):
    factories = [PastFactory(registry, fill_blanks) for fill_blanks in (True, False, False)]
    for name, model in product_models(registry).items():
        errors = [make.attempt(name) for make in factories]
        if all(errors) and model._meta.app_label == migration.app_label and not model._base_manager.exists():
            warnings.warn(f"{migration} is tried without a {name}. Add to DEFAULTS in tests/factories.py: {errors[-1]}")


def _values(registry):
    found = {}
    for name, model in product_models(registry).items():
        fields = [field.name for field in model._meta.fields]
        found[name] = {row.pop("pk"): row for row in model._base_manager.values("pk", *fields)}
    return found


def _differences(before, after, migration):
    for model, rows in before.items():
        for pk, row in rows.items():
            for field, old in row.items():
                new_model, new_field = _renamed(model, field, migration)
                if pk not in after.get(new_model, {}):
                    yield model
                elif old not in (None, "") and after[new_model][pk].get(new_field) not in (old, str(old)):
                    yield f"{model}.{field}"


def _renamed(model, field, migration):
    for step in migration.operations:
        if isinstance(step, migrations.RenameModel) and step.old_name_lower == model:
            model = step.new_name_lower
        elif isinstance(step, migrations.RenameField) and (step.model_name_lower, step.old_name) == (model, field):
            field = step.new_name
    return model, field
