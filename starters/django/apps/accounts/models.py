from django.contrib.auth.base_user import AbstractBaseUser, BaseUserManager
from django.db import models

from apps.core.http import Request


class User(AbstractBaseUser):
    email = models.EmailField(unique=True)
    is_active = models.BooleanField(default=True)
    date_joined = models.DateTimeField(auto_now_add=True)

    objects = BaseUserManager()

    USERNAME_FIELD = EMAIL_FIELD = "email"

    @property
    def url_key(self) -> object:
        return self.pk

    @classmethod
    def of(cls, request: Request) -> models.QuerySet["User"]:
        """The users that a select may offer."""
        # starter:begin teams
        if hasattr(request, "team"):
            return cls.objects.filter(memberships__team=request.team)
        # starter:end teams
        return cls.objects.filter(pk=request.user.pk)
