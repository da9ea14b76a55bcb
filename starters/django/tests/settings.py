import os

os.environ["DEBUG"] = "true"

from config.settings import *  # noqa: E402, F403

PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
SMTP_URL = ""
# starter:begin billing
STRIPE_SECRET_KEY = STRIPE_PRICE_ID = STRIPE_WEBHOOK_SECRET = ""
# starter:end billing
