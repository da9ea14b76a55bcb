"""Periodic jobs: functions in an area's `jobs.py` that are decorated with `@every`."""

import logging
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass
from datetime import timedelta

from django.db import transaction
from django.utils import timezone

from apps.core.discovery import modules
from apps.core.models import JobSchedule

logger = logging.getLogger(__name__)
RETRY_AFTER = timedelta(minutes=5)


@dataclass
class Job:
    function: Callable[[], None]
    interval: timedelta
    atomic: bool

    def __call__(self) -> None:
        with transaction.atomic() if self.atomic else nullcontext():
            self.function()


def every(*, atomic: bool = True, **interval: float) -> Callable[[Callable[[], None]], Job]:
    """Takes the arguments of timedelta: `@every(hours=1)`."""
    return lambda function: Job(function, timedelta(**interval), atomic)


def all_jobs() -> dict[str, Job]:
    found = (job for module in modules("jobs") for job in vars(module).values() if isinstance(job, Job))
    return {f"{job.function.__module__}.{job.function.__name__}": job for job in found}


def run_due_jobs() -> None:
    due_at = dict(JobSchedule.objects.values_list("job", "due_at"))
    for name, job in all_jobs().items():
        now = timezone.now()
        if name not in due_at:
            JobSchedule.objects.get_or_create(job=name, defaults={"due_at": now})
        elif due_at[name] > now:
            continue
        schedule = JobSchedule.objects.filter(job=name)
        # Only one worker wins this update. If the job fails or its worker dies, it is due again soon.
        if not schedule.filter(due_at__lte=now).update(due_at=now + min(job.interval, RETRY_AFTER)):
            continue
        try:
            job()
        except Exception:
            logger.exception("The job %s failed", name)
        else:
            schedule.update(due_at=now + job.interval)
