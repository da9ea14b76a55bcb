"""The step of action.yml. It and the SDK run here with the runner's `python3`, so they have to stay portable: 3.11 and later."""
import json
import os
import signal
import sys
from pathlib import Path

from ez_aigent import Client, EzError


def set_output(name: str, line: str) -> None:
    with open(os.environ["GITHUB_OUTPUT"], "a", encoding="utf-8") as outputs:
        print(f"{name}={line}", file=outputs)


def fail(message: str) -> int:
    """On one line: a line of its own in a task's error could be a command to the runner."""
    print("::error::" + message.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"))
    return 1


def follow(ez: Client, run: str, until_merge: bool) -> int:
    """A review can take longer than a job may. Once it has begun, the run no longer depends on the job."""
    in_review = False
    try:
        print(f"following {run}")
        for event in ez.follow(run):
            if event.name == "task":
                in_review |= event.data["task"].startswith("pr-review-") and event.data["state"] == "signal"
                print(f"{event.data['task']}: {event.data['state']}")
            elif event.name == "snapshot":
                in_review |= ez.api.get_pull_requests(run)["state"] == "following"
            if in_review and not until_merge:
                break
    except KeyboardInterrupt:
        if in_review:
            return fail(f"this job was cancelled; {run} still follows its pull request")
        ez.api.cancel_run(run, {"comment": "its job was cancelled"}, repeatable=True)
        return fail(f"{run} was cancelled with this job")
    view = ez.api.get_run(run)
    set_output("state", view["state"])
    set_output("branch", view.get("branch") or "")
    set_output("outputs", json.dumps(view.get("outputs") or {}))
    if addresses := [request["url"] for request in ez.api.get_pull_requests(run)["requests"] if request.get("url")]:
        set_output("pull-request", "".join(addresses[0].split()))
    if in_review and not view["finished_at"]:
        print(f"{run} waits for review")
        return 0
    error = view.get("error")
    return 0 if view["state"] == "succeeded" else fail(f"{run} {view['state']}" + (f": {error['message']}" if error else ""))


def version_of(ez: Client, source: str) -> tuple[str, int, str]:
    """Name, version and namespace. A key that may not register gets the version that equals the file."""
    try:
        registered = ez.register(source)
        return registered["name"], registered["version"], registered["namespace"]
    except EzError as refusal:
        if refusal.code != "PERMISSION_DENIED":
            raise
        try:
            found = ez.api.resolve_workflow({"source": source}, repeatable=True)
        except EzError as error:
            if error.code == "WORKFLOW_NOT_FOUND":
                raise refusal from error
            raise
        return found["name"], found["version"], found["namespace"]


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        inputs = json.loads(os.environ["INPUT_INPUTS"] or "{}")
    except ValueError as error:
        return fail(f"inputs: no JSON: {error}")
    if not isinstance(inputs, dict):
        return fail("inputs: must be a JSON object")
    workflow, version = os.environ["INPUT_WORKFLOW"], 0
    try:
        ez = Client()
        if workflow.endswith((".yaml", ".yml", ".json")):
            workflow, version, namespace = version_of(ez, Path(workflow).read_text(encoding="utf-8-sig"))
            ez = Client(namespace=namespace)
        run = ez.start(workflow, inputs, version=version)
        set_output("run", run)
        return 0 if os.environ["INPUT_WAIT"] == "false" else follow(ez, run, os.environ["INPUT_WAIT"] == "merge")
    except (EzError, OSError) as error:
        return fail(str(error))


if __name__ == "__main__":
    sys.exit(main())
