# Without -I, Python lists this folder, and each new file in it would repeat the setup.
setup: |
  python3 -I -m venv .venv
  .venv/bin/pip install -r requirements.txt -r requirements-dev.txt
# The first run of mypy fills its cache with Django's types, which saves most of its time in each check.
# That of pytest compiles its plugins.
warm: .venv/bin/mypy || true; .venv/bin/pytest --help > /dev/null || true
key: [.python-version, requirements.txt, requirements-dev.txt]
services:
  postgres:
    user: app
    password: app
    databases: [app]
    # ez keeps the database, with the tests' template, until an input changes. Add what your migrations import.
    migrate: |
      # ez-inputs: apps/*/migrations/* apps/*/models* apps/*/apps.py apps/core/discards.py config/ manage.py
      # starter:begin teams
      # ez-inputs: apps/teams/policies.py apps/teams/scope.py
      # starter:end teams
      .venv/bin/python manage.py migrate --noinput
      if [ -n "$EZ_KEEPS_DATABASE" ]; then .venv/bin/python -m tests.support.schema || true; fi
env: {DEBUG: "true", DATABASE_URL: "postgres://app:app@localhost/app"}
parts:
  app:
    lint: [.venv/bin/ruff check, .venv/bin/ruff format --check]
    types: .venv/bin/mypy
    test: .venv/bin/pytest
product:
  run: .venv/bin/python manage.py worker & exec .venv/bin/python manage.py runserver --noreload 127.0.0.1:$PORT
  ready: /health
  seed: .venv/bin/python manage.py seed
