from typing import Any

from apps.billing.models import StripeSubscription
from apps.teams.models import Team

# A subscription never returns to an earlier stage. That orders events of the same second, too.
STAGES = {"incomplete": 0, "canceled": 2, "incomplete_expired": 2}


def apply(event: dict[str, Any]) -> None:
    """Stripe repeats events and delivers them in any order, so only a newer state is stored."""
    if not event["type"].startswith("customer.subscription."):
        return
    data = event["data"]["object"]
    team = Team.objects.filter(slug=data.get("metadata", {}).get("team")).first()
    if not team:
        return
    state = {"team": team, "customer_id": data["customer"], "status": data["status"], "event_time": event["created"]}
    stored, _ = StripeSubscription.objects.select_for_update().get_or_create(stripe_id=data["id"], defaults=state)
    if (STAGES.get(data["status"], 1), event["created"]) > (STAGES.get(stored.status, 1), stored.event_time):
        StripeSubscription.objects.filter(pk=stored.pk).update(**state)
