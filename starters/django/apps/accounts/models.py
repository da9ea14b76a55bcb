from allauth.account.models import EmailAddress
from django.conf import settings
from django.contrib.auth.base_user import AbstractBaseUser, BaseUserManager
from django.db import models

# starter:begin teams
from django.utils.functional import cached_property

# starter:end teams
from apps.core.http import Request

# starter:begin teams
from apps.teams.scope import across_teams

# starter:end teams

SAMPLE_EMAIL = "sample@example.com"


class User(AbstractBaseUser):
    email = models.EmailField(unique=True)
    is_active = models.BooleanField(default=True)
    date_joined = models.DateTimeField(auto_now_add=True)

    objects = BaseUserManager()

    USERNAME_FIELD = EMAIL_FIELD = "email"

    @property
    def url_key(self) -> object:
        return self.pk

    @property
    def is_confirmed(self) -> bool:
        return bool(EmailAddress.objects.filter(user=self, email=self.email.lower(), verified=True).exists())

    @property
    def is_operator(self) -> bool:
        operators = [*settings.OPERATOR_EMAILS, *([SAMPLE_EMAIL] if settings.DEVELOPMENT else [])]
        return self.email.lower() in operators and self.is_confirmed

    # starter:begin teams
    @cached_property
    def memberships_by_slug(self) -> dict:
        with across_teams():
            return {one.team.slug: one for one in self.memberships.select_related("team").order_by("team__name")}

    # starter:end teams
    @classmethod
    def sample(cls) -> User | None:
        return cls.objects.filter(email=SAMPLE_EMAIL).first() if settings.DEVELOPMENT else None

    @classmethod
    def of(cls, request: Request) -> models.QuerySet[User]:
        """The users that a select may offer."""
        # starter:begin teams
        if hasattr(request, "team"):
            return cls.objects.filter(memberships__team=request.team)
        # starter:end teams
        return cls.objects.filter(pk=request.user.pk)
