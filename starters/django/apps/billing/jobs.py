from django.conf import settings

from apps.billing.customers import follow_owners
from apps.billing.subscriptions import sync
from apps.teams.models import Team
from apps.teams.periodic import for_each_team


@for_each_team(days=1)
def sync_with_stripe(team: Team) -> None:
    if settings.STRIPE_SECRET_KEY:
        sync(team)


@for_each_team(hours=1)
def update_billing_address(team: Team) -> None:
    if settings.STRIPE_SECRET_KEY:
        follow_owners(team)
