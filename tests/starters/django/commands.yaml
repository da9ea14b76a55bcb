sync: .venv/bin/python manage.py sync_billing
pages: [/dev/mail, /accounts/confirm-email/, /accounts/reauthenticate/, /accounts/inactive/, /accounts/password/reset/key/done/, /k/sample/]
add_limit: "sed -i 's/\"membership\": 5/&, \"firing\": 0/' config/product.py"
