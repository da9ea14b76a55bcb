from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from apps.billing.customers import recover_customers
from apps.billing.jobs import sync_with_stripe


class Command(BaseCommand):
    help = "Fetches every team's subscription from Stripe, also those that a restored backup lacks."

    def handle(self, *args: Any, **options: Any) -> None:
        if not settings.STRIPE_SECRET_KEY:
            raise CommandError("Set STRIPE_SECRET_KEY first.")
        for customer in recover_customers():
            self.stderr.write(f"The Stripe customer {customer} pays, but belongs to no team here. Check it at Stripe.")
        sync_with_stripe()
