from django import template
from django.db.models import QuerySet

from apps.accounts.models import User
from apps.teams.models import Team

register = template.Library()


@register.filter
def teams(user: User) -> QuerySet[Team]:
    return Team.objects.filter(memberships__user=user).order_by("name")
