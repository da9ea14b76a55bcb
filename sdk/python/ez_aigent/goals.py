import math
import time
import uuid
from collections.abc import Sequence
from typing import Any, TypedDict, Unpack, cast

from .errors import EzError
from .generated import types as T
from .generated.api import Api
from .transport import Transport, segment

FINAL_STATES = ("succeeded", "failed", "cancelled")


class GoalOptions(TypedDict, total=False):
    files: dict[str, str]
    agent: str
    agents: list[str]
    suite: str
    cost_budget: float
    deadline: str
    yes: bool
    pull_request: bool
    idempotency_key: str


class Proposal(T.GoalChange):
    """An entry of a goal's `changes`, with its run."""

    run: str


class Goals:
    """Runs that plan and work until their requirements hold."""

    def __init__(self, transport: Transport, api: Api) -> None:
        self._transport, self._api = transport, api

    def start(self, description: str, repository: str, **options: Unpack[GoalOptions]) -> T.StartGoalAnswer:
        """`repository` is a path on the server, or an address. Unless `yes` is set, the first plan waits for approval."""
        headers = {"Idempotency-Key": options.pop("idempotency_key", "") or str(uuid.uuid4())}
        body = {"description": description, "repository": repository, **options}
        return cast(T.StartGoalAnswer, self._transport.call("POST", "/v1/goals", body, query={}, repeatable=True, headers=headers))

    def get(self, run: str) -> T.Goal:
        return self._api.get_goal(run)

    def result(self, run: str, *, timeout: float = math.inf) -> T.Goal:
        """The goal at its end, met or not."""
        for _ in self._transport.events(f"/v1/runs/{segment(run)}/events", {}, time.monotonic() + timeout):
            pass
        return self.get(run)

    def retry(self, run: str, *, cost_budget: float | None = None, deadline: str | None = None) -> T.Started:
        """Goes on with a stopped goal in a new run, which keeps its plan and its agents' work. The limits are those of the new run."""
        body: T.RetryRunBody = {"idempotency_key": str(uuid.uuid4())}
        if cost_budget is not None:
            body["cost_budget"] = cost_budget
        if deadline is not None:
            body["deadline"] = deadline
        return cast(T.Started, self._api.retry_run(run, body, repeatable=True))

    def change(self, run: str, text: str, *, yes: bool = False) -> T.ChangeGoalAnswer:
        """Asks the planner for a change. A goal that is over goes on in a new run, which the answer names."""
        return self._api.change_goal(run, {"text": text, "yes": yes})

    def proposal(self, run: str, change: int | None = None, *, timeout: float = math.inf) -> Proposal:
        """Waits until the planner is done with a change; by default with the latest, which at first is the goal itself.

        It is then `proposed`, or else `accepted`, `rejected` or `failed`. WRONG_STATE: the run ended before a decision.
        """
        for event in self._transport.events(f"/v1/runs/{segment(run)}/events", {}, time.monotonic() + timeout):
            if event.name == "task" and not event.data["task"].startswith("plan-"):
                continue
            goal = self.get(run)
            change = max(1, len(goal["changes"])) if change is None else change
            if not 1 <= change <= len(goal["changes"]):
                raise EzError({"code": "INVALID_ARGUMENT", "detail": f"{run} has no change {change}",
                               "hint": "A goal that starts from a complete plan has none to approve."})
            entry = goal["changes"][change - 1]
            if goal["run"]["state"] in FINAL_STATES and entry["state"] in ("pending", "proposed"):
                break
            if entry["state"] != "pending":
                return {**entry, "run": run}
        raise EzError({"code": "WRONG_STATE", "detail": f"{run} ended before change {change} was decided",
                       "hint": "Ask for the change again; a new run then goes on with the goal."})

    def approve(self, proposal: Proposal) -> None:
        self._api.approve_task(proposal["run"], _approval_of(proposal))

    def reject(self, proposal: Proposal, comment: str = "") -> None:
        """With a comment, the planner proposes another plan: wait for it with `proposal`."""
        self._api.reject_task(proposal["run"], _approval_of(proposal), {"comment": comment})

    def edit(self, run: str, edits: Sequence[T.PlanEdit], *, reason: str = "", preview: bool = False) -> T.EditGoalAnswer:
        """Changes the plan without the planner: all edits or none. A goal that is over goes on in a new run."""
        return self._api.edit_goal(run, {"edits": cast(list[dict[str, Any]], list(edits)), "reason": reason, "preview": preview})

    def waive(self, run: str, requirement: str, reason: str) -> T.EditGoalAnswer:
        """Lets the goal succeed without that requirement."""
        return self.edit(run, [{"edit": "waive_requirement", "id": requirement, "reason": reason}], reason=reason)


def _approval_of(proposal: Proposal) -> str:
    if proposal["state"] == "proposed" and proposal["task"]:
        return proposal["task"]
    raise EzError({"code": "WRONG_STATE", "detail": f"change {proposal['number']} of {proposal['run']} is {proposal['state']}, not proposed",
                   "hint": proposal["note"]})
