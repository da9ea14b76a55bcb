from collections.abc import Callable
from datetime import timedelta
from functools import wraps

from django.db import transaction
from django.utils import timezone

from apps.core.models import JobSchedule
from apps.core.worker import Job
from apps.teams.models import Team
from apps.teams.scope import in_team

MAX_REPORTED = 10


def for_each_team(**interval: float) -> Callable[[Callable[[Team], None]], Job]:
    """Like `every`, but calls the function in each team's scope. A retry skips the teams that are done."""
    period = timedelta(**interval)

    def decorate(function: Callable[[Team], None]) -> Job:
        prefix = f"{function.__module__}.{function.__name__}:"

        @wraps(function)
        def run() -> None:
            done, errors = JobSchedule.objects.filter(job__startswith=prefix), []
            done.filter(due_at__lte=timezone.now()).delete()
            for team in Team.objects.order_by("pk"):
                try:
                    with transaction.atomic(), in_team(team):
                        _, is_due = done.get_or_create({"due_at": timezone.now() + period}, job=f"{prefix}{team.pk}")
                        if is_due:
                            function(team)
                except Exception as error:
                    error.add_note(f"Team: {team.slug}")
                    errors = [*errors, error][:MAX_REPORTED]
            if errors:
                raise ExceptionGroup("The job failed for some teams", errors)
            done.delete()

        return Job(run, period, atomic=False)

    return decorate
