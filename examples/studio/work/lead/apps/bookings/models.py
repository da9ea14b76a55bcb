from django.conf import settings
from django.db import models

from apps.lessons.models import Lesson
from apps.teams.models import TeamRecord


class Booking(TeamRecord):
    lesson = models.ForeignKey(Lesson, models.CASCADE)
    created_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, editable=False, verbose_name="member")
