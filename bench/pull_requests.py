#!/usr/bin/env python3
"""The API calls that many open pull requests cost, against the stand-in for GitHub. EZ_BINARY names the ez.

An idle hour is played as its number of polls, with a shorter interval. Events are counted on a server that does not poll.
`counted` leaves out the answers 304, as GitHub's hourly limit does.
"""
import argparse
import json
import sys
import time
from pathlib import Path
from typing import Callable

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from forge_case import ForgeCase, work  # noqa: E402
from forge_stand_in import Item, Job  # noqa: E402
from github_stand_in import GitHub  # noqa: E402
from harness import wait_until  # noqa: E402

SECRET = "secret-of-the-webhook"
POLLS_AN_HOUR = 120  # at the default interval without webhooks
PATIENCE_S = 1800
QUIET_S = 3


class Team(ForgeCase):
    def open_requests(self, count: int) -> None:
        (self.box.data / "hook").write_text(SECRET)
        forge = self.stand_in(GitHub)
        forge.page_size = 100
        self.up(forge, poll="1h", webhook_secret_file="hook")
        self.register([work("one", "echo $EZ_RUN $RANDOM > one.txt")])
        for _ in range(count):
            self.server.start_run("change")
        wait_until(lambda: len(forge.requests) == count, "the pull requests", PATIENCE_S)
        self.settle(lambda: len(forge.calls))

    def settle(self, count: Callable[[], int]) -> None:
        for _ in range(PATIENCE_S // QUIET_S):
            before = count()
            time.sleep(QUIET_S)
            if count() == before:
                return
        sys.exit("the calls do not end")

    def api_calls(self) -> int:
        return sum(".git/" not in call for call, _ in self.forge.calls)

    def event(self, kind: str, request: Item) -> int:
        """One that needs no work: a remark, green CI, or a new title."""
        self.forge.calls.clear()
        if kind == "comment":
            self.forge.say(request, "ada", "Looks good.")
        elif kind == "ci":
            self.forge.run_ci(self.forge.head(request), Job("tests", "success"))
        else:
            request.title += "!"
        self.forge.webhook(f"{self.server.url}/v1/forges/main/webhook", SECRET, kind, self.forge.head(request) if kind == "ci" else request)
        wait_until(self.api_calls, "a look at the pull request")
        self.settle(self.api_calls)
        return self.api_calls()

    def restart_and_idle(self, poll_ms: int) -> dict[str, int]:
        self.server.stop()
        self.forge.calls.clear()
        self.up(self.forge, poll=f"{poll_ms}ms")
        figures = {}
        for hour in ("hour_after_restart", "second_hour", "idle_hour"):
            time.sleep(POLLS_AN_HOUR * poll_ms / 1000)
            figures |= {f"{hour}_calls": self.api_calls(), f"{hour}_counted": self.forge.counted_calls()}
            self.forge.calls.clear()
        return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--requests", type=int, default=200)
    parser.add_argument("--poll-ms", type=int, default=400)
    options = parser.parse_args()
    team = Team()
    try:
        team.setUp()
        team.open_requests(options.requests)
        figures = {"opening_counted_each": round(team.forge.counted_calls() / options.requests, 1)}
        for kind, request in zip(("comment", "ci", "request"), team.forge.requests[:3], strict=True):
            figures[f"{kind}_event_calls"] = team.event(kind, request)
        print(json.dumps(figures | team.restart_and_idle(options.poll_ms)))
        team.assertEqual(team.forge.mistakes, [])
    finally:
        team.doCleanups()


if __name__ == "__main__":
    main()
