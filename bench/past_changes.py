#!/usr/bin/env python3
"""What `ez report` reads from the history of real repositories, each served by the stand-in for GitHub. EZ_BINARY names the ez.

`revert_subjects` is an independent count: the commits of the same period whose subject starts with "Revert".
The stand-in knows none of the old pull requests, so squash merges have no time.
"""
import argparse
import json
import re
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from forge_case import ForgeCase, script  # noqa: E402
from forge_stand_in import Answer, Json  # noqa: E402
from github_stand_in import GitHub  # noqa: E402
from harness import git  # noqa: E402


class History(ForgeCase):
    def measure(self, clone: Path, revision: str) -> Json:
        forge = self.stand_in(GitHub)
        git(forge.bare, "fetch", "-q", "--no-tags", "--update-shallow", str(clone), f"+{git(clone, 'rev-parse', revision).strip()}:refs/heads/main")
        self.up(forge)
        self.start([script("one")], repository=forge.address + ".git", environment="none")
        self.succeeds()
        [request] = forge.requests
        forge.around = lambda call, serve: Answer(404, {}) if re.fullmatch(rf"GET ~/pulls/(?!{request.number}$)\d+", call) else serve()
        forge.calls.clear()
        request.state, began = "closed", time.monotonic()
        past = self.until(lambda: self.server.call("GET", "/v1/outcomes")["items"][0]["before_ez"])
        past |= {"seconds": round(time.monotonic() - began, 1), "api_calls": forge.counted_calls()}
        subjects = git(forge.bare, "log", "--format=%s", f"--since={past['from']}", "main")
        return past | {"revert_subjects": len(re.findall(r"(?im)^revert", subjects))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", nargs="+", type=Path)
    parser.add_argument("--revision", default="HEAD", help="where the history ends")
    options = parser.parse_args()
    for clone in options.clones:
        history = History()
        try:
            history.setUp()
            print(json.dumps({"clone": str(clone), **history.measure(clone.resolve(), options.revision)}), flush=True)
        finally:
            history.doCleanups()


if __name__ == "__main__":
    main()
