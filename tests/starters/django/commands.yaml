sync: .venv/bin/python manage.py sync_billing
pages: [/dev/mail, /accounts/confirm-email/, /accounts/email/, /accounts/delete/, /k/sample/]
