import secrets
from typing import Any, Self

from django.conf import settings
from django.db import models
from django.http import Http404
from django.shortcuts import get_object_or_404

from apps.core.http import Request
from apps.core.links import url_for


def new_token() -> str:
    """For secret links: `token = models.CharField(default=new_token, unique=True, editable=False)`."""
    return secrets.token_urlsafe(24)


class Record(models.Model):
    """The base of the product's models. Used directly, it makes a table that all users share."""

    created_at = models.DateTimeField("created", auto_now_add=True)

    class Meta:
        abstract = True

    def __str__(self) -> str:
        return str(getattr(self, "name", "") or getattr(self, "title", "") or f"{self._meta.verbose_name} {self.pk}")

    def get_absolute_url(self) -> str:
        return url_for(f"{self._meta.model_name}_detail", self)

    @property
    def url_key(self) -> object:
        return self.pk

    @classmethod
    def owners(cls, request: Request) -> dict[str, Any]:
        """The fields that tie a record to this request: they filter lookups and are set on new records."""
        return {}

    @classmethod
    def of(cls, request: Request) -> models.QuerySet[Self]:
        """The records that this request may see. Generic views and selects use it, so override it to narrow them."""
        return cls._default_manager.filter(**cls.owners(request))

    @classmethod
    def find(cls, request: Request, pk: int | str) -> Self:
        try:
            return cls.of(request).get(pk=pk)
        except models.ObjectDoesNotExist, ValueError:
            raise Http404 from None

    @classmethod
    def by_token(cls, request: Request, token: str) -> Self:
        return get_object_or_404(cls, token=token.replace("\0", "?"))


class UserRecord(Record):
    """Private to one user."""

    user = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+", editable=False)

    class Meta:
        abstract = True

    @classmethod
    def owners(cls, request: Request) -> dict[str, Any]:
        return {**super().owners(request), "user": request.user}


class JobSchedule(models.Model):
    """When a periodic job runs next. It is stored, so a restart neither repeats nor skips a run."""

    job = models.CharField(primary_key=True)
    due_at = models.DateTimeField()
