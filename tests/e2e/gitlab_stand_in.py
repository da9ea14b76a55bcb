"""The part of GitLab's REST API that concerns merge requests, statuses and issues."""
import re

from forge_stand_in import USERS, Answer, Item, Json, Note, StandIn, route


def user(login: str) -> Json:
    return {"username": login, "id": USERS[login]}


def shown_note(note: Note) -> Json:
    place = {"type": "DiffNote", "position": {"new_path": note.path, "new_line": 1}, "resolved": note.dormant} if note.path else {"type": None}
    return {"id": note.id, "author": user(note.author), "body": note.text, "system": False, **place}


def without_commands(text: str) -> str:
    assert not re.search(r"^/\w", text, re.MULTILINE), "a quick action"
    return text


class GitLab(StandIn):
    kind, name, api, root = "gitlab", "team/tools/app", "/api/v4", "/projects/team%2Ftools%2Fapp"

    def shown(self, one: Item) -> Json:
        return {"id": one.number + 5000, "iid": one.number, "web_url": f"{self.address}/-/merge_requests/{one.number}",
                "author": user(one.author), "description": one.body, "state": "opened" if one.state == "open" else one.state,
                "source_branch": one.branch, "target_branch": one.base, "sha": self.tip(one.branch), "has_conflicts": self.conflicts(one),
                "draft": one.draft, "source_project_id": 1, "target_project_id": 1, "reviewers": [user(login) for login in one.reviewers]}

    @route("GET /user")
    def own_user(self) -> Json:
        return user("bot")

    @route("GET /users", "username")
    def users(self, given: Json) -> list:
        return [user(login) for login in USERS if login == given["username"]]

    @route("GET ~/repository/branches/{}")
    def branch(self, name: str) -> Json | None:
        return {"commit": {"id": self.tip(name)}} if self.tip(name) else None

    @route("GET ~/members/all/{}")
    def member(self, number: str) -> Json | None:
        return None if int(number) == USERS["mallory"] else {"access_level": 30}

    @route("POST ~/uploads", "file!")
    def upload(self, given: Json) -> Json:
        name, data = given["file"]
        place = f"{next(self.ids):032x}/{name}"
        self.uploads[place] = data
        return {"url": f"/uploads/{place}", "full_path": f"/-/project/1/uploads/{place}"}

    @route("GET ~/uploads/{}/{}")
    def uploaded(self, secret: str, name: str) -> Answer | None:
        return Answer(200, self.uploads[f"{secret}/{name}"]) if f"{secret}/{name}" in self.uploads else None

    @route("GET ~/merge_requests", "source_branch")
    def merge_requests(self, given: Json) -> list:
        return [self.shown(one) for one in self.requests if one.branch == given["source_branch"]]

    @route("POST ~/merge_requests", "source_branch! target_branch! title! description")
    def create(self, given: Json) -> Json | Answer:
        one = self.propose(given["title"].removeprefix("Draft: "), without_commands(given["description"]), given["source_branch"],
                           given["target_branch"], given["title"].startswith("Draft: "))
        return self.shown(one) if one else Answer(409, {"message": ["there is an open one for this source branch"]})

    @route("GET ~/merge_requests/{}")
    def merge_request(self, number: str) -> Json:
        return self.shown(self.item(number))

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
                for first in notes if not first.parent]

    @route("POST ~/merge_requests/{}/discussions/{}/notes", "body!")
    def reply(self, number: str, thread: str, given: Json) -> Json:
        return shown_note(self.say(self.item(number), "bot", without_commands(given["body"]), parent=int(thread, 16)))

    @route("POST ~/(?:merge_requests|issues)/{}/notes", "body!")
    def create_note(self, number: str, given: Json) -> Json:
        return shown_note(self.say(self.item(number), "bot", without_commands(given["body"])))

    @route("GET ~/repository/commits/{}/statuses")
    def status(self, commit: str) -> list:
        return ([{"id": 1, "name": "optional", "status": "failed", "allow_failure": True}] +
                [{"id": 2, "name": name, "status": "success" if passed else "failed"} for at, name, passed in self.statuses if at == commit] +
                [{"id": int(job), "name": "ci", "status": "failed"} for job, (at, _) in self.jobs.items() if at == commit])

    @route("POST ~/statuses/{}", "state! name description target_url")
    def create_status(self, commit: str, given: Json) -> Json:
        assert given["state"] in ("pending", "running", "success", "failed", "canceled")
        self.statuses.append((commit, given["name"], given["state"] == "success"))
        return given

    @route("GET ~/jobs/{}/trace")
    def trace(self, job: str) -> Answer:
        return Answer(200, f"\x1b[31;1m{self.jobs[job][1]}\x1b[0;m".encode())

    @route("GET ~/issues", "state confidential labels assignee_username")
    def list_issues(self, given: Json) -> list:
        assert given["state"] == "opened"
        return [{"iid": one.number, "web_url": f"{self.address}/-/issues/{one.number}", "author": user(one.author), "title": one.title,
                 "description": one.body, "labels": one.labels, "updated_at": one.events[-1]["created_at"]} for one in reversed(self.issues)
                if given.get("labels") in one.labels or given.get("assignee_username") == one.events[-1]["assignee"]]

    @route("GET ~/issues/{}/resource_label_events")
    def label_events(self, number: str) -> list:
        return [{"id": event["id"], "created_at": event["created_at"], "user": user(event["by"]), "action": "add",
                 "label": {"name": event["label"]}} for event in self.item(number).events if event["label"]]

    @route("GET ~/issues/{}/notes")
    def issue_notes(self, number: str) -> list:
        return [shown_note(note) for note in reversed(self.item(number).notes)] + [
            {"id": event["id"], "created_at": event["created_at"], "author": user(event["by"]), "system": True,
             "body": f"assigned to @{event['assignee']}"} for event in self.item(number).events if event["assignee"]]
