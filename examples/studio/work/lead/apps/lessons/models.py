from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models

from apps.teams.models import TeamRecord


class Lesson(TeamRecord):
    name = models.CharField(max_length=80)
    seats = models.PositiveIntegerField(default=10, validators=[MinValueValidator(1), MaxValueValidator(30)])
