from django.core.management import call_command

from apps.core.worker import every


@every(days=1)
def forget_expired_sessions() -> None:
    call_command("clearsessions")
