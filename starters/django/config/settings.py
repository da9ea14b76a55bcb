"""Settings come from the environment and from `.env`; `.env.example` lists them."""

from email.utils import formataddr
from pathlib import Path
from urllib.parse import unquote, urlsplit

import environ
from django.core.exceptions import ImproperlyConfigured

from config import product

BASE_DIR = Path(__file__).resolve().parent.parent
env = environ.Env()
if (BASE_DIR / ".env").exists():
    env.read_env(BASE_DIR / ".env")

DEVELOPMENT = DEBUG = env.bool("DEBUG", default=False)


def required(name: str, in_development: str) -> str:
    value: str = env.str(name, default="")
    if not value and not DEVELOPMENT:
        raise ImproperlyConfigured(f"Set {name} in the environment. For development, set DEBUG=true.")
    return value or in_development


SECRET_KEY = required("SECRET_KEY", "for-development-only")
DOMAIN = required("DOMAIN", "localhost:8000")
HOSTNAME = DOMAIN.partition(":")[0]
SITE_URL = f"{'http' if DEVELOPMENT else 'https'}://{DOMAIN}"

if DEVELOPMENT:
    ALLOWED_HOSTS = [".localhost", "127.0.0.1"]
else:
    ALLOWED_HOSTS = [HOSTNAME]
    # Only the proxy can reach the web server, and it overwrites the X-Forwarded headers.
    SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
    ALLAUTH_TRUSTED_PROXY_COUNT = 1
    SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = True
    SECURE_HSTS_SECONDS = 365 * 24 * 3600

# Every folder of apps/ is an app. `billing` and `core` come last, so that an area can replace their pages and templates.
AREAS = sorted(
    {file.parent.name for file in BASE_DIR.glob("apps/*/*.py")},
    key=lambda name: (name in ("billing", "core"), name),
)
INSTALLED_APPS = [
    *(f"apps.{name}" for name in AREAS),
    "allauth",
    "allauth.account",
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.humanize",
    "django.contrib.messages",
    "django.contrib.sessions",
    "django.contrib.staticfiles",
]
MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.auth.middleware.LoginRequiredMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    "allauth.account.middleware.AccountMiddleware",
    "apps.core.middleware.NotFoundMiddleware",
    # starter:begin teams
    "apps.teams.middleware.TeamMiddleware",
    # starter:end teams
    # starter:begin billing
    "apps.billing.middleware.LimitMiddleware",
    # starter:end billing
]
ROOT_URLCONF = "config.urls"
WSGI_APPLICATION = "config.wsgi.application"
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {
            "builtins": ["apps.core.tags", "django.contrib.humanize.templatetags.humanize"],
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
            ],
        },
    }
]

DATABASES = {
    "default": {
        **env.db_url_config(required("DATABASE_URL", "postgres://app:app@localhost/app")),
        "ATOMIC_REQUESTS": True,
        "CONN_MAX_AGE": 0 if DEVELOPMENT else 60,
        "CONN_HEALTH_CHECKS": True,
    }
}
DATABASES["default"].setdefault("OPTIONS", {}).setdefault("connect_timeout", 5)
# The sign-in limits count here. All processes share the counts, and a small cache would evict them.
CACHES = {
    "default": {
        "BACKEND": "django.core.cache.backends.db.DatabaseCache",
        "LOCATION": "cache",
        "OPTIONS": {"MAX_ENTRIES": 100_000},
        # starter:begin teams
        "KEY_FUNCTION": "apps.teams.scope.cache_key",
        # starter:end teams
    }
}

AUTH_USER_MODEL = "accounts.User"
AUTHENTICATION_BACKENDS = ["allauth.account.auth_backends.AuthenticationBackend"]
AUTH_PASSWORD_VALIDATORS = [
    {"NAME": "django.contrib.auth.password_validation.MinimumLengthValidator"},
    {"NAME": "django.contrib.auth.password_validation.CommonPasswordValidator"},
]
LOGIN_URL = "account_login"
LOGIN_REDIRECT_URL = "/"
ACCOUNT_LOGIN_METHODS = {"email"}
ACCOUNT_SIGNUP_FIELDS = ["email*", "password1*"]
ACCOUNT_USER_MODEL_USERNAME_FIELD = None
# In development an account works at once, but cannot invite anybody until its address is confirmed.
ACCOUNT_EMAIL_VERIFICATION = "optional" if DEVELOPMENT else "mandatory"
ACCOUNT_LOGIN_ON_EMAIL_CONFIRMATION = True
ACCOUNT_CHANGE_EMAIL = ACCOUNT_REAUTHENTICATION_REQUIRED = ACCOUNT_EMAIL_NOTIFICATIONS = True
ACCOUNT_REAUTHENTICATION_METHODS = {"password"}
ACCOUNT_EMAIL_UNKNOWN_ACCOUNTS = False
ACCOUNT_EMAIL_SUBJECT_PREFIX = f"{product.NAME}: "
ACCOUNT_SESSION_REMEMBER = True
ACCOUNT_RATE_LIMITS = {
    "login_failed": "10/m/ip,5/5m/key",
    # starter:begin teams
    "invite": "50/h/user",
    # starter:end teams
}
PASSWORD_RESET_TIMEOUT = 2 * 3600
OPERATOR_EMAILS = env.str("OPERATOR_EMAILS", default="").lower().replace(",", " ").split()

DEFAULT_FROM_EMAIL = env.str("MAIL_FROM", default="") or formataddr((product.NAME, f"no-reply@{HOSTNAME}"))
# All mail goes to the queue. Only the worker uses "smtp".
MAILERS: dict = {"default": {"BACKEND": "apps.mail.backend.QueueBackend"}}
if smtp_url := required("SMTP_URL", ""):
    smtp = urlsplit(smtp_url)
    if not smtp.hostname:
        raise ImproperlyConfigured("SMTP_URL has no host. Write it as smtp://USER:PASSWORD@HOST:587.")
    implicit_tls = smtp.scheme == "smtps"
    MAILERS["smtp"] = {
        "OPTIONS": {
            "host": smtp.hostname,
            "port": smtp.port or (465 if implicit_tls else 587),
            "username": unquote(smtp.username or ""),
            "password": unquote(smtp.password or ""),
            "use_ssl": implicit_tls,
            "use_tls": bool(smtp.username) and not implicit_tls,  # a password never travels unencrypted
            "timeout": 20,
        }
    }

# starter:begin billing
STRIPE_SECRET_KEY = env.str("STRIPE_SECRET_KEY", default="")
STRIPE_PRICES = {name: value for name, value in env.ENVIRON.items() if name.startswith("STRIPE_PRICE_")}
if STRIPE_SECRET_KEY:
    required("STRIPE_PRICE_ID", "")
STRIPE_WEBHOOK_SECRET = required("STRIPE_WEBHOOK_SECRET", "") if STRIPE_SECRET_KEY else ""
STRIPE_TAX = env.bool("STRIPE_TAX", default=False)
STRIPE_API_URL = env.str("STRIPE_API_URL", default="") or "https://api.stripe.com"

# starter:end billing
TIME_ZONE = "UTC"
USE_I18N = False
STATIC_URL = "static/"
STATIC_ROOT = BASE_DIR / "staticfiles"
WHITENOISE_AUTOREFRESH = WHITENOISE_USE_FINDERS = DEVELOPMENT
STORAGES = {"staticfiles": {"BACKEND": "whitenoise.storage.CompressedManifestStaticFilesStorage"}}
if DEVELOPMENT:
    STORAGES["staticfiles"] = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
# starter:begin uploads
STORAGES["default"] = {"BACKEND": "apps.filestore.storage.PrivateStorage"}
MEDIA_ROOT = env.str("UPLOAD_DIR", default="") or BASE_DIR / "uploads"
# starter:end uploads

LOGGING: dict = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"plain": {"format": "%(asctime)s %(levelname)s %(name)s %(message)s"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "plain"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {"django": {"handlers": [], "level": "INFO"}, "apps": {"level": "INFO"}},
}
if SENTRY_DSN := env.str("SENTRY_DSN", default=""):
    LOGGING["handlers"]["sentry"] = {"()": "apps.core.error_reports.SentryHandler", "dsn": SENTRY_DSN}
    LOGGING["root"]["handlers"].append("sentry")
