"""Keeps Stripe's customers tied to their teams."""

from collections.abc import Iterable

from django.db import transaction

from apps.billing.gateway import is_live, list_all, stripe_api
from apps.billing.models import StripeCustomer
from apps.billing.subscriptions import ENDED, locked_customer
from apps.teams.models import Membership, Role, Team


def card_warning(ending: Iterable[Membership]) -> str:
    """Sentences to append for owners who leave, because a team may be paying with their card."""
    return "".join(
        f" The subscription of {one.team} continues with the same payment method, unless you change it under Billing."
        for one in ending
        if one.role == Role.OWNER and one.team.stripe_subscriptions.filter(ends_at=None).exists()
    )


def follow_owners(team: Team) -> None:
    """Stripe mails invoices and links to its portal, so a former owner's address must not stay there."""
    owners = list(team.memberships.filter(role=Role.OWNER).order_by("pk").values_list("user__email", flat=True))
    outdated = StripeCustomer.objects.filter(team=team, live=is_live()).exclude(email__in=["", *owners])
    if not owners or not (customer := outdated.select_for_update().first()):
        return
    with stripe_api() as api:
        # An address that was entered in the portal, such as an accountant's, stays.
        if getattr(api.customers.retrieve(customer.stripe_id), "email", None) == customer.email:
            api.customers.update(customer.stripe_id, {"email": owners[0]})
    customer.email = owners[0]
    customer.save()


def recover_customers() -> list[str]:
    """Reconnects those who first paid after a restored backup was made. Returns the ids that no team can take."""
    with stripe_api() as api:
        paying = {one.customer for one in list_all(api.subscriptions) if one.status not in ENDED}
        known = set(StripeCustomer.objects.values_list("stripe_id", flat=True))
        unknown = [api.customers.retrieve(stripe_id) for stripe_id in sorted(paying - known)]
    left = []
    for found in unknown:
        if not (slug := getattr(getattr(found, "metadata", None), "team", None)):
            continue  # the account also sells something else
        with transaction.atomic():
            team = Team.objects.filter(slug=slug).first()
            if team and (customer := locked_customer(team)).stripe_id in ("", found.id):
                customer.stripe_id, customer.email = found.id, found.email or ""
                customer.save()
            else:
                left.append(found.id)
    return left
