import logging
from typing import Any

import sentry_sdk


class SentryHandler(logging.Handler):
    """Sends logged errors to Sentry. Without its integrations, a report has no request, cookie or form value."""

    def __init__(self, dsn: str) -> None:
        super().__init__(logging.ERROR)
        sentry_sdk.init(dsn, default_integrations=False, before_send=_without_variables)

    def emit(self, record: logging.LogRecord) -> None:
        if record.exc_info and record.exc_info[1]:
            sentry_sdk.capture_exception(record.exc_info[1])
        else:
            sentry_sdk.capture_message(record.getMessage(), "error")


def _without_variables(event: Any, hint: Any) -> Any:
    for part in ("exception", "threads"):
        for value in event.get(part, {}).get("values", []):
            for frame in value.get("stacktrace", {}).get("frames", []):
                frame.pop("vars", None)
    return event
