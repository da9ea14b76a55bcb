stack: Django 5.2 on Python 3.11 with PostgreSQL, server-rendered templates, django-allauth and pytest
generate: .venv/bin/python manage.py generate
format: .venv/bin/ruff check --fix-only --quiet && .venv/bin/ruff format --quiet
test_file: .venv/bin/pytest {file}
access_test: .venv/bin/pytest tests/test_access.py
optional:
  billing:
    about: A paid plan through Stripe
    paths: [apps/billing/, tests/test_billing.py, tests/access/billing.txt]
    needs: [teams]
  teams:
    about: Teams that share records, with invitations and the roles member, admin and owner
    paths: [apps/teams/, tests/test_teams.py, tests/access/teams.txt]
