from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from apps.billing.jobs import sync_with_stripe


class Command(BaseCommand):
    help = "Fetches every team's subscription from Stripe, as the worker does daily."

    def handle(self, *args: Any, **options: Any) -> None:
        if not settings.STRIPE_SECRET_KEY:
            raise CommandError("Set STRIPE_SECRET_KEY first.")
        sync_with_stripe()
