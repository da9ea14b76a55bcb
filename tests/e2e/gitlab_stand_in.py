"""The part of GitLab's REST API that concerns merge requests, pipelines and issues."""
import base64
import hmac
import json
import re
import subprocess
import time
from typing import Any
from urllib.parse import quote

from forge_stand_in import USERS, Answer, Item, Job, Json, Note, Pipeline, StandIn, route
from harness import git

STATES = {"success": "success", "failure": "failed", "timeout": "failed", "cancelled": "canceled", "running": "running"}


def user(login: str) -> Json:
    return {"username": login, "id": USERS.get(login, 9)}


def shown_note(note: Note) -> Json:
    first, last = ({"old_line" if line < 0 else "new_line": abs(line)} for line in note.lines)
    position = {"new_path": note.path, **last, "line_range": {"start": first, "end": last}}
    place = {"type": "DiffNote", "position": position, "resolved": note.dormant or note.resolved} if note.path else {"type": None}
    return {"id": note.id, "author": user(note.author), "body": note.text, "system": False, "created_at": note.created_at, **place}


def shown_pipeline(one: Pipeline, request: int = 0) -> Json:
    return {"id": one.id, "project_id": one.project, "sha": one.merge_commit or one.commit, "status": STATES[one.result],
            "source": "parent_pipeline" if one.is_child else "merge_request_event", "web_url": f"https://gitlab.example.test/-/pipelines/{one.id}",
            "ref": f"refs/merge-requests/{request}/{'merge' if one.merge_commit else 'head'}"}


def shown_job(job: Job) -> Json:
    return {"id": job.id, "name": job.name, "status": STATES[job.result], "allow_failure": False}


def without_commands(text: str) -> str:
    assert not re.search(r"^/\w", text, re.MULTILINE), "a quick action"
    return text


class GitLab(StandIn):
    kind, name, api, id_root = "gitlab", "team/tools/app", "/api/v4", "/projects"

    def root_of(self, name: str) -> str:
        return "/projects/" + quote(name, safe="")

    def moved(self, method: str, location: str) -> Answer:
        return Answer(301, headers={"Location": location}) if method == "GET" else Answer(405, {"message": "Non GET methods are not allowed for moved projects"})

    def facts(self, of_fork: bool) -> Json:
        return {"id": 1 + of_fork, "path_with_namespace": self.fork_name if of_fork else self.name,
                "permissions": {"project_access": {"access_level": 30}, "group_access": None}, **({"forked_from_project": self.facts(False)} if of_fork else {})}

    def queue_ref(self, request: Item, commit: str) -> str:
        return f"refs/merge-requests/{request.number}/train"

    def event(self, secret: str, kind: str, about: Any) -> tuple[dict[str, str], bytes]:
        name, members = {
            "request": lambda: ("merge_request", {"object_attributes": {"iid": about.number}}),
            "issue": lambda: ("issue", {"object_attributes": {"iid": about.number}}),
            "comment": lambda: ("note", {"merge_request" if about.branch else "issue": {"iid": about.number}}),
            "queue": lambda: ("pipeline", {"object_attributes": {"sha": self.queue[about.number]}, "merge_request": {"iid": about.number}}),
            "ci": lambda: ("pipeline", {"object_attributes": {"sha": about}}),
            "push": lambda: ("push", {"ref": f"refs/heads/{about}", "after": self.tip(about)}),
            "repository": lambda: (None, {"event_name": "project_rename"})}[kind]()
        body = json.dumps({"object_kind": name, **members, "project": self.facts(False)}).encode()
        return self.signature(secret, body, int(time.time())) if secret.startswith("whsec_") else {"X-Gitlab-Token": secret}, body

    def signature(self, secret: str, body: bytes, at: int) -> dict[str, str]:
        digest = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), f"one.{at}.".encode() + body, "sha256")
        return {"webhook-id": "one", "webhook-timestamp": str(at), "webhook-signature": "v1," + base64.b64encode(digest).decode()}

    def shown_issue(self, one: Item) -> Json:
        return {"iid": one.number, "web_url": f"{self.address}/-/issues/{one.number}", "author": user(one.author), "title": one.title,
                "description": one.body, "labels": one.labels, "updated_at": self.updated_at(one), "user_notes_count": len(one.notes),
                "state": "opened" if one.state == "open" else one.state, "assignees": [user(login) for login in one.assignees]}

    def shown(self, one: Item) -> Json:
        return {"id": one.number + 5000, "iid": one.number, "web_url": f"{self.address}/-/merge_requests/{one.number}",
                "author": user(one.author), "description": one.body, "state": "opened" if one.state == "open" else one.state,
                "source_branch": one.branch, "target_branch": one.base, "sha": self.head(one), "has_conflicts": self.conflicts(one),
                "title": "Draft: " * one.draft + one.title, "updated_at": self.updated_at(one),
                "created_at": one.created_at, "merge_commit_sha": None, "squash_commit_sha": one.merged_as,
                "draft": one.draft, "source_project_id": 1 + one.from_fork, "target_project_id": 1, "reviewers": [user(login) for login in one.reviewers]}

    def diff_refs(self, one: Item) -> Json:
        start, head = self.tip(one.base), self.head(one)
        base = subprocess.run(["git", "-C", self.bare, "merge-base", start, head], capture_output=True, text=True).stdout.strip()
        return {"base_sha": base, "start_sha": start, "head_sha": head}

    @route("GET /user")
    def own_user(self) -> Json:
        return user("bot")

    @route("GET /users", "username")
    def users(self, given: Json) -> list:
        return [user(login) for login in USERS if login == given["username"]]

    @route("GET ~/repository/branches/{}")
    def branch(self, name: str) -> Json | None:
        return {"name": name, "commit": {"id": commit}} if (commit := self.tip(name, self.current.in_fork)) else None

    @route("GET ~/members/all/{}")
    def member(self, number: str) -> Json | None:
        return None if int(number) == USERS["mallory"] or int(number) not in USERS.values() else {"access_level": 30}

    @route("POST ~/uploads", "file!")
    def upload(self, given: Json) -> Json:
        name, data = given["file"]
        place = f"{next(self.ids):032x}/{name}"
        self.uploads[place] = data
        return {"url": f"/uploads/{place}", "full_path": f"/-/project/1/uploads/{place}"}

    @route("GET ~/uploads/{}/{}")
    def uploaded(self, secret: str, name: str) -> Answer | None:
        return Answer(200, self.uploads[f"{secret}/{name}"]) if f"{secret}/{name}" in self.uploads else None

    @route("GET ~/merge_requests", "source_branch state sort")
    def merge_requests(self, given: Json) -> list:
        return [self.shown(one) for one in self.requests[::1 if given.get("sort") == "asc" else -1] if not self.current.in_fork and
                given.get("source_branch") in (None, one.branch) and (given.get("state") != "opened" or one.state == "open")]

    @route("GET ~/merge_trains", "scope")
    def merge_trains(self, _given: Json) -> list:
        return [{"merge_request": {"iid": number}, "pipeline": {"sha": commit}} for number, commit in self.queue.items()]

    @route("POST ~/merge_requests", "source_branch! target_branch! title! description target_project_id")
    def create(self, given: Json) -> Json | Answer:
        assert given.get("target_project_id", 1 + self.current.in_fork) == 1, "a merge request inside of the fork"
        if self.lags():
            return Answer(400, {"message": {"source_branch": ["does not exist"]}})
        one = self.propose(given["title"].removeprefix("Draft: "), without_commands(given["description"]), given["source_branch"],
                           given["target_branch"], given["title"].startswith("Draft: "), self.current.in_fork)
        return self.shown(one) if one else Answer(409, {"message": ["there is an open one for this source branch"]})

    @route("GET ~/merge_requests/{}")
    def merge_request(self, number: str) -> Json:
        return {**self.shown(self.item(number)), "diff_refs": self.diff_refs(self.item(number))}

    @route("POST ~/merge_requests/{}/discussions", "body! position!")
    def create_thread(self, number: str, given: Json) -> Json:
        one, place = self.item(number), given["position"]
        assert place["position_type"] == "text" and self.diff_refs(one).items() <= place.items()
        assert (place["old_path"], place["new_path"], place.get("old_line"), place.get("new_line")) in self.diff_lines(one)
        line = place.get("new_line") or -place["old_line"]
        note = self.say(one, self.account, without_commands(given["body"]), place["new_path"], lines=(line, line))
        return {"id": f"{note.id:040x}", "notes": [shown_note(note)]}

    @route("PUT ~/merge_requests/{}/notes/{}", "body!")
    def update_note(self, _request: str, number: str, given: Json) -> Json:
        return shown_note(self.edit(number, without_commands(given["body"])))

    @route("PUT ~/merge_requests/{}", "title description add_labels reviewer_ids")
    def update(self, number: str, given: Json) -> Json:
        one = self.item(number)
        one.body = without_commands(given.get("description", one.body))
        one.labels = sorted({*one.labels, *given.get("add_labels", "").split(",")} - {""})
        if "title" in given:
            one.title, one.draft = given["title"].removeprefix("Draft: "), given["title"].startswith("Draft: ")
        if "reviewer_ids" in given:
            one.reviewers = [login for login in USERS if USERS[login] in given["reviewer_ids"]]
        return self.shown(one)

    @route("GET ~/merge_requests/{}/discussions")
    def discussions(self, number: str) -> list:
        notes = self.item(number).notes
        return [{"id": f"{first.id:040x}", "notes": [shown_note(note) for note in notes if first.id in (note.id, note.parent)]}
                for first in notes if not first.parent] + [
            {"id": f"f{note.id:039x}", "notes": [{**shown_note(note), "id": note.id + 9000, "system": True, "body": "requested changes"}]}
            for note in notes if note.verdict == "changes"]

    @route("GET ~/merge_requests/{}/reviewers")
    def reviewers(self, number: str) -> list:
        verdicts = {note.author: note.verdict for note in self.item(number).notes if note.verdict}
        return [{"user": user(login), "state": "requested_changes" if verdict == "changes" else verdict} for login, verdict in verdicts.items()]

    @route("POST ~/merge_requests/{}/discussions/{}/notes", "body!")
    def reply(self, number: str, thread: str, given: Json) -> Json:
        return shown_note(self.say(self.item(number), "bot", without_commands(given["body"]), parent=int(thread, 16)))

    @route("POST ~/(?:merge_requests|issues)/{}/notes", "body!")
    def create_note(self, number: str, given: Json) -> Json:
        return shown_note(self.say(self.item(number), "bot", without_commands(given["body"])))

    @route("GET ~/repository/commits/{}/statuses")
    def status(self, commit: str) -> list:
        return ([{"id": 1, "name": "optional", "status": "failed", "allow_failure": True}] +
                [{"id": 2, "name": name, "status": {True: "success", False: "failed", None: "pending"}[passed]} for name, passed in self.statuses_of(commit).items()] +
                [{**shown_job(job), "pipeline_id": one.id} for one in self.all_pipelines() for job in one.jobs
                 if (one.merge_commit or one.commit) == commit and not one.is_child])

    @route("GET ~/repository/commits/{}")
    def commit(self, commit: str) -> Json:
        return {"id": commit, "parent_ids": git(self.bare, "rev-parse", f"{commit}^@").split()}

    @route("GET ~/merge_requests/{}/pipelines")
    def request_pipelines(self, number: str) -> list:
        """The newest is the one that GitLab makes for external statuses."""
        head, pipelines = self.head(self.item(number)), self.all_pipelines()
        commits = git(self.bare, "rev-list", head).split() if head and pipelines else []
        external = [{"id": 10**9, "project_id": 1, "sha": head, "status": "success", "source": "external"}] if self.statuses_of(head) else []
        return external + [shown_pipeline(one, int(number)) for one in pipelines if one.commit in commits and not one.is_child]

    @route("GET ~/pipelines/{}")
    def one_pipeline(self, number: str) -> Json:
        return {**shown_pipeline(self.pipeline(number)), "yaml_errors": self.pipeline(number).error or None}

    @route("GET ~/pipelines/{}/jobs")
    def pipeline_jobs(self, number: str) -> list:
        reasons = {"failure": "script_failure", "timeout": "job_execution_timeout"}
        return [{**shown_job(job), "failure_reason": reasons.get(job.result)} for job in self.pipeline(number).jobs if not job.child]

    @route("GET ~/pipelines/{}/bridges")
    def trigger_jobs(self, number: str) -> list:
        return [{**shown_job(job), "downstream_pipeline": shown_pipeline(job.child)} for job in self.pipeline(number).jobs if job.child]

    @route("POST ~/statuses/{}", "state! name description target_url pipeline_id")
    def create_status(self, commit: str, given: Json) -> Json:
        assert given["state"] in ("pending", "running", "success", "failed", "canceled")
        self.statuses.append((commit, given["name"], None if given["state"] == "pending" else given["state"] == "success"))
        return given

    @route("GET ~/jobs/{}/trace")
    def trace(self, number: str) -> Answer | None:
        job = self.job(number)
        return Answer(200, f"\x1b[31;1m{job.log}\x1b[0;m".encode()) if job and not job.child else None

    @route("GET ~/issues", "state confidential labels assignee_username")
    def list_issues(self, given: Json) -> list:
        assert given["state"] == "opened"
        return [self.shown_issue(one) for one in reversed(self.issues) if one.state == "open" and
                (given.get("labels") in one.labels or given.get("assignee_username") in one.assignees)]

    @route("GET ~/issues/{}")
    def issue(self, number: str) -> Json | None:
        return next((self.shown_issue(one) for one in self.issues if one.number == int(number)), None)

    @route("GET ~/issues/{}/resource_label_events")
    def label_events(self, number: str) -> list:
        return [{"id": event["id"], "created_at": event["created_at"], "user": user(event["by"]), "action": "add",
                 "label": {"name": event["label"]}} for event in self.item(number).events if event["label"]]

    @route("GET ~/issues/{}/notes")
    def issue_notes(self, number: str) -> list:
        return [shown_note(note) for note in reversed(self.item(number).notes)] + [
            {"id": event["id"], "created_at": event["created_at"], "author": user(event["by"]), "system": True,
             "body": f"assigned to @{event['assignee']}"} for event in self.item(number).events if event["assignee"]]
