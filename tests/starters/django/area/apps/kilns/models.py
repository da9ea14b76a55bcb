from django.conf import settings
from django.core.validators import MaxValueValidator
from django.db import models

from apps.core.currency import MoneyField
from apps.core.models import Record, new_token
from apps.teams.models import TeamRecord


class Kiln(TeamRecord):
    name = models.CharField(max_length=80)
    notes = models.TextField(blank=True)
    serial = models.CharField(max_length=20, unique=True, null=True, blank=True)
    manual = models.FileField(blank=True)
    token = models.CharField(default=new_token, unique=True, editable=False)
    created_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, editable=False)


class Firing(TeamRecord):
    title = models.CharField(max_length=80)
    kiln = models.ForeignKey(Kiln, models.PROTECT, related_name="firings")
    status = models.CharField(choices=[("planned", "Planned"), ("done", "Done")])
    day = models.DateField()
    price = MoneyField()
    helpers = models.ManyToManyField(settings.AUTH_USER_MODEL, blank=True)


class Reading(Record):
    """It belongs to a team only through its firing."""

    firing = models.ForeignKey(Firing, models.PROTECT)
    note = models.CharField()


class Batch(TeamRecord):
    number = models.PositiveIntegerField(editable=False)
    shelf = models.PositiveSmallIntegerField(validators=[MaxValueValidator(9)])
    day = models.DateField()

    class Meta:
        unique_together = [("team", "shelf"), ("team", "day")]
        constraints = [models.UniqueConstraint(fields=["team", "number"], name="one_batch_number")]
