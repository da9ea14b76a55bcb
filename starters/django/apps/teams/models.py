import secrets
from datetime import timedelta
from functools import cache
from typing import Any, ClassVar, Self
from zoneinfo import available_timezones

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import models, transaction
from django.utils import timezone
from django.utils.text import slugify

# starter:begin billing
from apps.billing.limits import LimitedManager, within_limit
from apps.billing.plans import Plan, plan_of

# starter:end billing
from apps.core.currency import currencies, current_currency
from apps.core.http import Request
from apps.core.models import Record, new_token
from apps.teams.scope import across_teams, in_team


@cache
def time_zones() -> list[tuple[str, str]]:
    places = sorted(name for name in available_timezones() if "/" in name and not name.startswith("Etc/"))
    return [(name, name.replace("_", " ")) for name in ["UTC", *places]]


class Role(models.TextChoices):
    """From the lowest to the highest."""

    MEMBER = "member"
    ADMIN = "admin"
    OWNER = "owner"


class Team(Record):
    name = models.CharField(max_length=80)
    slug = models.SlugField(unique=True, editable=False)
    time_zone = models.CharField(choices=time_zones, default="UTC")
    currency = models.CharField(choices=currencies, default=current_currency)

    def save(self, *args: Any, **kwargs: Any) -> None:
        self.slug = self.slug or f"{slugify(self.name)[:30] or 'team'}-{secrets.token_hex(4)}"
        super().save(*args, **kwargs)

    @classmethod
    def of(cls, request: Request) -> models.QuerySet[Team]:
        return cls.objects.filter(memberships__user=request.user)

    def enter(self, request: Request) -> None:
        """Limits the rest of the request to this team."""
        request.team = self
        request.scopes.enter_context(in_team(self, request.user.pk))

    def lock(self) -> None:
        """Other callers wait until this transaction ends."""
        Team.objects.select_for_update(no_key=True).get(pk=self.pk)

    @transaction.atomic
    def next_number(self, series: str) -> int:
        """1, 2, 3 in each series. A deleted record's number is not used again, and a rollback leaves no gap."""
        self.lock()
        counter, _ = TeamNumberSeries.objects.get_or_create(team=self, name=series)
        counter.last += 1
        counter.save()
        return counter.last

    # starter:begin billing
    @property
    def plan(self) -> Plan:
        return plan_of(self)

    @property
    def is_paid(self) -> bool:
        return self.plan.price > 0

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

    @classmethod
    def by_token(cls, request: Request, token: str) -> Self:
        record = super().by_token(request, token)
        record.team.enter(request)
        return record

    # starter:begin billing
    objects: ClassVar[models.Manager[Self]] = LimitedManager()

    @classmethod
    def counted_for_plan(cls, team: Team) -> models.QuerySet[Self]:
        """The records that count towards a plan's limit."""
        return cls.objects.filter(team=team)

    def save(self, *args: Any, **kwargs: Any) -> None:
        with within_limit(type(self)):
            super().save(*args, **kwargs)

    # starter:end billing
    # A value that is unique among all teams must give an error in the form, not in the database.
    def validate_unique(self, exclude: Any = None) -> None:
        with across_teams():
            super().validate_unique(exclude)

    def validate_constraints(self, exclude: Any = None) -> None:
        with across_teams():
            super().validate_constraints(exclude)


class TeamNumberSeries(TeamRecord):
    name = models.CharField()
    last = models.PositiveBigIntegerField(default=0)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["team", "name"], name="one_number_series")]


class Membership(TeamRecord):
    user = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="memberships")
    role = models.CharField(choices=Role, default=Role.MEMBER)

    class Meta:
        verbose_name = "member"
        constraints = [models.UniqueConstraint(fields=["team", "user"], name="one_membership")]

    def __str__(self) -> str:
        return self.user.email

    def at_least(self, role: str) -> bool:
        return Role.values.index(self.role) >= Role.values.index(role)

    @property
    def is_admin(self) -> bool:
        return self.at_least(Role.ADMIN)

    @property
    def grantable_roles(self) -> list[str]:
        return [role for role in Role.values if self.is_admin and self.at_least(role)]

    @property
    def is_last_owner(self) -> bool:
        return self.role == Role.OWNER and not self._has_another_owner()

    @transaction.atomic
    def change_role(self, role: str) -> None:
        if role != Role.OWNER:
            self._require_another_owner()
        self.role = role
        self.save(update_fields=["role"])  # a plain save() would bring back a removed member
        self.sent_invitations.exclude(role__in=self.grantable_roles).delete()

    @transaction.atomic
    def end(self) -> None:
        self._require_another_owner()
        self.team.invitations.filter(email__iexact=self.user.email).delete()
        self.delete()

    def _require_another_owner(self) -> None:
        # Without the lock, two owners who step down at once would each count on the other.
        self.team.lock()
        if not self._has_another_owner():
            raise ValidationError(f"{self.team} needs an owner. Make someone else an owner first, or delete it.")

    def _has_another_owner(self) -> bool:
        return self.team.memberships.filter(role=Role.OWNER).exclude(pk=self.pk).exists()


class Invitation(TeamRecord):
    LIFETIME: ClassVar[timedelta] = timedelta(days=7)

    sender = models.ForeignKey(Membership, models.CASCADE, related_name="sent_invitations", editable=False)
    email = models.EmailField()
    role = models.CharField(choices=Role, default=Role.MEMBER)
    token = models.CharField(default=new_token, unique=True, editable=False)

    def __str__(self) -> str:
        return self.email

    @property
    def expired(self) -> bool:
        return self.created_at + self.LIFETIME < timezone.now() or self.role not in self.sender.grantable_roles
