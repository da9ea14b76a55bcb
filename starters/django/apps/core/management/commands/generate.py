import importlib
import subprocess
import sys
from typing import Any

from django.conf import settings
from django.core.management import call_command
from django.core.management.base import BaseCommand
from django.db.migrations.loader import MigrationLoader

from apps.core.discards import refuse_undeclared_drops


class Command(BaseCommand):
    help = (
        "Adds the package files and migrations that the apps lack, formats the code, and saves records for the tests."
    )

    def handle(self, *args: Any, **options: Any) -> None:
        for area in settings.AREAS:
            (settings.BASE_DIR / "apps" / area / "__init__.py").touch()
        call_command("makemigrations", *settings.AREAS, interactive=False)
        for arguments in (["check", "--fix-only"], ["format"]):
            subprocess.run([sys.executable, "-m", "ruff", *arguments, "--quiet"], cwd=settings.BASE_DIR, check=True)
        importlib.invalidate_caches()
        refuse_undeclared_drops(MigrationLoader(None).disk_migrations.values())
        # The production image has no tests.
        if advice := importlib.import_module("tests.support.releases").save_present_version():
            self.stdout.write(advice)
