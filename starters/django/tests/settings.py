import os

os.environ["DEBUG"] = "true"
os.environ["SENTRY_DSN"] = ""

from config.settings import *  # noqa: E402, F403

PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
ACCOUNT_EMAIL_VERIFICATION = "mandatory"  # as in production
SMTP_URL = ""
# starter:begin billing
STRIPE_SECRET_KEY = STRIPE_WEBHOOK_SECRET = ""
# starter:end billing
