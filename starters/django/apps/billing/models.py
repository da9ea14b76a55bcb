from django.db import models

from apps.billing.plans import Plan, paid_plan, plans
from apps.teams.models import Team, TeamRecord


class StripeCustomer(TeamRecord):
    """Stripe's test and live modes share no customers, so a team has one in each."""

    live = models.BooleanField(default=False)
    stripe_id = models.CharField(blank=True, db_index=True)
    email = models.EmailField(blank=True)  # the owner's address that we gave to Stripe

    class Meta:
        constraints = [models.UniqueConstraint(fields=["team", "live"], name="one_stripe_customer")]


class StripeSubscription(TeamRecord):
    """Our copy of a subscription that has not ended. `subscriptions.sync` writes it."""

    ENTITLED = ("active", "trialing", "past_due")  # the plan stays on while Stripe retries a payment
    FAILED = ("past_due", "unpaid")

    team = models.ForeignKey(Team, models.CASCADE, related_name="stripe_subscriptions", editable=False)
    stripe_id = models.CharField(unique=True)
    status = models.CharField(default="active")
    plan_name = models.CharField(default="")
    renews_at = models.DateTimeField(null=True)
    ends_at = models.DateTimeField(null=True)

    @property
    def plan(self) -> Plan:
        return paid_plan(self.plan_name) or plans()[1]

    @property
    def has_failed(self) -> bool:
        return self.status in self.FAILED
