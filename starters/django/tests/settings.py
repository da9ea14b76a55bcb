import atexit
import gc
import os

# By default Python searches Django's many objects for garbage again and again, and once more at the end.
gc.set_threshold(max(gc.get_threshold()[0], 50_000))
atexit.register(gc.freeze)

os.environ["DEBUG"] = "true"
os.environ["SENTRY_DSN"] = os.environ["SMTP_URL"] = ""

from config.settings import *  # noqa: E402, F403

PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
ACCOUNT_EMAIL_VERIFICATION = "mandatory"  # as in production
# starter:begin billing
STRIPE_SECRET_KEY = STRIPE_WEBHOOK_SECRET = ""
# starter:end billing
