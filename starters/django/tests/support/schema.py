"""Test databases are copies of one template, which is migrated from nothing whenever its sources change."""

import ast
import hashlib
import os
import sysconfig
from contextlib import contextmanager
from importlib.util import resolve_name
from pathlib import Path
from unittest.mock import patch

import django
from django.conf import settings
from django.db import connection

SOURCES = ["apps/*/migrations/**/*", "apps/*/models/*.py", "apps/*/models.py", "apps/*/apps.py", "tests/settings.py"]


@contextmanager
def migrated_database():
    name = connection.creation._get_test_db_name()
    with _template() as (server, template):
        server.execute(f'DROP DATABASE IF EXISTS "{name}"')
        server.execute(f'CREATE DATABASE "{name}" TEMPLATE "{template}"')
    connection.close()
    with patch.dict(connection.settings_dict, NAME=name):
        yield
        connection.close()
    with connection._nodb_cursor() as server:
        server.execute(f'DROP DATABASE "{name}" WITH (FORCE)')


@contextmanager
def _template():
    """Up to date, and locked against other processes."""
    name, digest = f"test_template_{connection.settings_dict['NAME']}", _digest()
    with connection._nodb_cursor() as server:
        server.execute("SELECT pg_advisory_lock(hashtext(%s))", [name])
        server.execute("SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = %s", [name])
        if server.fetchone() != (digest,):
            server.execute(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')
            with patch.dict(connection.settings_dict, TEST=connection.settings_dict["TEST"] | {"NAME": name}):
                try:
                    connection.creation.create_test_db(verbosity=0)
                finally:
                    connection.close()
            server.execute(f'ALTER DATABASE "{name}" ALLOW_CONNECTIONS false')
            # Last, so that a template whose migration was interrupted is never copied.
            server.execute(f"COMMENT ON DATABASE \"{name}\" IS '{digest}'")
        yield server, name


def _digest():
    """Of the installed packages, the sources, and the project's modules that those import."""
    top, found = settings.BASE_DIR, {}
    waiting = [file.relative_to(top) for pattern in SOURCES for file in top.glob(pattern)]
    while waiting:
        file = waiting.pop()
        if file in found or "__pycache__" in file.parts or not (top / file).is_file():
            continue
        found[file] = (top / file).read_bytes()
        if file.suffix == ".py":
            for module in _imports(found[file], ".".join(file.parent.parts)):
                path = module.replace(".", "/")
                waiting += [Path(f"{path}.py"), Path(path, "__init__.py")]
    packages = sorted(folder.name for folder in Path(sysconfig.get_path("purelib")).glob("*.dist-info"))
    return hashlib.sha256(repr([packages, sorted(found.items())]).encode()).hexdigest()


def _imports(source, package):
    yield package
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            module = resolve_name("." * node.level + (node.module or ""), package)
            yield from (module, *(f"{module}.{alias.name}" for alias in node.names))


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    django.setup()
    with _template():
        pass
