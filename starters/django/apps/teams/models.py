import secrets
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import models, transaction
from django.utils import timezone
from django.utils.text import slugify

from apps.core.http import Request
from apps.core.models import Record, new_token


class Role(models.TextChoices):
    """From the lowest to the highest."""

    MEMBER = "member"
    ADMIN = "admin"
    OWNER = "owner"


class Team(Record):
    name = models.CharField(max_length=80)
    slug = models.SlugField(unique=True, editable=False)

    def save(self, *args: Any, **kwargs: Any) -> None:
        self.slug = self.slug or f"{slugify(self.name)[:30] or 'team'}-{secrets.token_hex(4)}"
        super().save(*args, **kwargs)

    @classmethod
    def of(cls, request: Request) -> models.QuerySet["Team"]:
        return cls.objects.filter(memberships__user=request.user)

    # starter:begin billing
    @property
    def is_paid(self) -> bool:
        # The plan stays on while Stripe retries a failed payment.
        return self.stripe_subscriptions.filter(status__in=["active", "trialing", "past_due"]).exists()

    # starter:end billing
    @property
    def url_key(self) -> object:
        return self.slug


class TeamRecord(Record):
    """Belongs to one team."""

    team = models.ForeignKey(Team, models.CASCADE, related_name="%(class)ss", editable=False)

    class Meta:
        abstract = True

    @classmethod
    def owners(cls, request: Request) -> dict[str, Any]:
        return {**super().owners(request), "team": request.team}


class Membership(TeamRecord):
    user = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="memberships")
    role = models.CharField(choices=Role, default=Role.MEMBER)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["team", "user"], name="one_membership")]

    def __str__(self) -> str:
        return self.user.email

    def at_least(self, role: str) -> bool:
        return Role.values.index(self.role) >= Role.values.index(role)

    @property
    def is_admin(self) -> bool:
        return self.at_least(Role.ADMIN)

    @transaction.atomic
    def change_role(self, role: str) -> None:
        if role != Role.OWNER:
            self._require_another_owner()
        self.role = role
        self.save()

    @transaction.atomic
    def end(self) -> None:
        self._require_another_owner()
        self.delete()

    def _require_another_owner(self) -> None:
        # Without the lock, two owners who step down at once would each count on the other.
        team = Team.objects.select_for_update(no_key=True).get(pk=self.team_id)
        if not team.memberships.filter(role=Role.OWNER).exclude(pk=self.pk).exists():
            raise ValidationError("A team needs an owner. Make someone else an owner first.")


class Invitation(TeamRecord):
    LIFETIME = timedelta(days=7)

    email = models.EmailField()
    role = models.CharField(choices=Role, default=Role.MEMBER)
    token = models.CharField(default=new_token, unique=True, editable=False)

    def __str__(self) -> str:
        return self.email

    @property
    def expired(self) -> bool:
        return self.created_at + self.LIFETIME < timezone.now()
