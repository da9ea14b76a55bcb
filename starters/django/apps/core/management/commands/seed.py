from importlib import import_module
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError


class Command(BaseCommand):
    help = "Adds the sample account and its records, in development."

    def handle(self, *args: Any, **options: Any) -> None:
        if not settings.DEVELOPMENT:
            raise CommandError("Sample records are for development only.")
        # The production image has no tests.
        for problem in import_module("tests.support.samples").add_samples():
            self.stderr.write(problem)
