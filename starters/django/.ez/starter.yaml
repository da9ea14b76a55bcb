stack: Django 6.1 on Python 3.15 with PostgreSQL, server-rendered templates, django-allauth and pytest
generate: .venv/bin/python manage.py generate
format: .venv/bin/ruff check --fix-only --quiet && .venv/bin/ruff format --quiet
test_file: .venv/bin/pytest {file}
access_test: .venv/bin/pytest tests/test_access.py
optional:
  billing:
    about: Paid plans with limits, through Stripe
    paths: [apps/billing/, tests/test_billing.py, tests/access/billing.txt]
    needs: [teams]
  teams:
    about: Teams that share records, with invitations and the roles member, admin and owner
    paths: [apps/teams/, tests/test_teams.py, tests/base/test_team_scope.py, tests/access/teams.txt]
  uploads:
    about: Private files that users upload
    paths: [apps/filestore/, tests/base/test_filestore.py]
