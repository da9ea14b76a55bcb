# Without -I, Python lists this folder, and each new file in it would repeat the setup.
setup: |
  python3 -I -m venv .venv
  .venv/bin/pip install -r requirements.txt -r requirements-dev.txt
# The first run of mypy fills its cache with Django's types, which saves most of its time in each check.
warm: .venv/bin/mypy || true
key: [requirements.txt, requirements-dev.txt]
services:
  postgres: {user: app, password: app, databases: [app], migrate: .venv/bin/python manage.py migrate --noinput}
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
