from django.apps import AppConfig
from django.db.backends.signals import connection_created
from django.db.models.signals import post_migrate, pre_migrate

from apps.teams import policies, scope


def _before_migrating(plan: list, **_: object) -> None:
    if plan:
        policies.remove()


class TeamsConfig(AppConfig):
    name = "apps.teams"

    def ready(self) -> None:
        pre_migrate.connect(_before_migrating, sender=self)
        post_migrate.connect(policies.install, sender=self)
        connection_created.connect(scope.resume)
