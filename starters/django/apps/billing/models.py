from django.db import models

from apps.teams.models import Team, TeamRecord


class StripeSubscription(TeamRecord):
    """Our copy of a subscription at Stripe. `team.is_paid` reads it."""

    team = models.ForeignKey(Team, models.CASCADE, related_name="stripe_subscriptions", editable=False)
    stripe_id = models.CharField(unique=True)
    customer_id = models.CharField(blank=True)
    status = models.CharField(default="active")
    event_time = models.BigIntegerField(default=0)
