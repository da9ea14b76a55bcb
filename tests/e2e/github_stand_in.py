"""The part of GitHub's REST API that concerns requests, checks and issues, with a token or as an app."""
import base64
import json
import subprocess
import time
from pathlib import Path
from typing import Any

from forge_stand_in import USERS, Answer, Item, Json, Note, StandIn, route, stamp


def user(login: str) -> Json:
    return {"login": login, "id": USERS.get(login, 9)}


def comment(note: Note) -> Json:
    return {"id": note.id, "user": user(note.author), "body": note.text}


class GitHub(StandIn):
    kind, name, api, root = "github", "team/app", "/api/v3", "/repos/team/app"

    def install_app(self) -> Path:
        self.account = "helper[bot]"
        subprocess.run(["openssl", "genrsa", "-traditional", "-out", self.folder / "app.pem", "2048"], check=True, capture_output=True)
        return self.folder / "app.pem"

    def admits(self, call: str, headers: Any) -> bool:
        if "/storage/" in call:
            assert "Authorization" not in headers
            return True
        assert headers["User-Agent"] and headers["X-GitHub-Api-Version"] == "2022-11-28"
        if " /app" not in call and not call.endswith("/installation"):
            return super().admits(call, headers)
        token = headers["Authorization"].removeprefix("Bearer ")
        head, claims, signature = (base64.urlsafe_b64decode(part + "==") for part in token.split("."))
        claims = json.loads(claims)
        assert json.loads(head)["alg"] == "RS256" and claims["iss"] == "77" and claims["iat"] < time.time() < claims["exp"] <= time.time() + 600
        return signature == subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.folder / "app.pem"],
                                           input=token.rpartition(".")[0].encode(), capture_output=True).stdout

    def shown(self, one: Item) -> Json:
        return {"number": one.number, "html_url": f"{self.address}/pull/{one.number}", "user": user(one.author), "body": one.body,
                "state": "open" if one.state == "open" else "closed", "merged_at": stamp() if one.state == "merged" else None,
                "head": {"ref": one.branch, "sha": self.tip(one.branch), "repo": {"id": 1}}, "base": {"ref": one.base, "repo": {"id": 1}}}

    @route("GET /user")
    def own_user(self) -> Json:
        assert self.account == "bot", "an app is no user"
        return user("bot")

    @route("GET /app")
    def app(self) -> Json:
        return {"slug": "helper"}

    @route("GET ~/installation")
    def installation(self) -> Json:
        return {"id": 5}

    @route("POST /app/installations/5/access_tokens", "repositories")
    def access_token(self, given: Json) -> Json:
        assert given["repositories"] == ["app"]
        return {"token": self.token, "expires_at": stamp(3600)}

    @route("GET ~/branches/{}")
    def branch(self, name: str) -> Json | None:
        return {"commit": {"sha": self.tip(name)}} if self.tip(name) else None

    @route("GET ~/collaborators/{}/permission")
    def permission(self, login: str) -> Json:
        return {"permission": "read" if login == "mallory" else "write"}

    @route("GET ~/pulls", "state head")
    def pulls(self, given: Json) -> list:
        return [self.shown(one) for one in self.requests if f"team:{one.branch}" == given["head"] and given.get("state", "open") in ("all", one.state)]

    @route("POST ~/pulls", "title! head! base! body draft")
    def create_pull(self, given: Json) -> Json | Answer:
        one = self.propose(given["title"], given["body"], given["head"], given["base"], given["draft"])
        return self.shown(one) if one else Answer(422, {"message": "Validation Failed"})

    @route("GET ~/pulls/{}")
    def pull(self, number: str) -> Json:
        return {**self.shown(self.item(number)), "mergeable": not self.conflicts(self.item(number))}

    @route("PATCH ~/pulls/{}", "title body")
    def update_pull(self, number: str, given: Json) -> Json:
        self.item(number).body = given["body"]
        self.item(number).title = given.get("title", self.item(number).title)
        return self.shown(self.item(number))

    @route("POST ~/issues/{}/labels", "labels!")
    def add_labels(self, number: str, given: Json) -> Answer:
        self.item(number).labels = sorted({*self.item(number).labels, *given["labels"]})
        return Answer(200, [{"name": name} for name in self.item(number).labels])

    @route("POST ~/pulls/{}/requested_reviewers", "reviewers team_reviewers")
    def request_reviewers(self, number: str, given: Json) -> Json | Answer:
        if given["reviewers"] != ["ada"]:
            return Answer(422, {"message": "not a collaborator"})
        self.item(number).reviewers = ["ada"]
        return self.shown(self.item(number))

    @route("GET ~/issues/{}/comments")
    def comments(self, number: str) -> list:
        return [comment(note) for note in self.item(number).notes if not note.path]

    @route("POST ~/issues/{}/comments", "body!")
    def create_comment(self, number: str, given: Json) -> Json:
        return comment(self.say(self.item(number), self.account, given["body"]))

    @route("GET ~/pulls/{}/reviews")
    def reviews(self, number: str) -> list:
        return [{**comment(note), "body": "", "state": "PENDING" if note.dormant else "COMMENTED"} for note in self.item(number).notes if note.path]

    @route("GET ~/pulls/{}/comments")
    def line_comments(self, number: str) -> list:
        return [{**comment(note), "path": note.path, "line": 1, "pull_request_review_id": note.id,
                 **({"in_reply_to_id": note.parent} if note.parent else {})} for note in self.item(number).notes if note.path]

    @route("POST ~/pulls/{}/comments/{}/replies", "body!")
    def reply(self, number: str, parent: str, given: Json) -> Json:
        first = next(note for note in self.item(number).notes if note.id == int(parent) and note.path and not note.parent)
        return comment(self.say(self.item(number), self.account, given["body"], first.path, first.id))

    @route("GET ~/commits/{}/status")
    def status(self, commit: str) -> tuple:
        return "statuses", [{"context": name, "state": "success" if passed else "failure"} for at, name, passed in self.statuses if at == commit]

    @route("POST ~/statuses/{}", "state! context description target_url")
    def create_status(self, commit: str, given: Json) -> Json:
        assert given["state"] in ("error", "failure", "pending", "success") and len(given["description"]) <= 140
        self.statuses.append((commit, given["context"], given["state"] == "success"))
        return given

    @route("GET ~/commits/{}/check-runs")
    def check_runs(self, commit: str) -> tuple:
        return "check_runs", [{"id": int(job), "name": "ci", "conclusion": "failure", "app": {"slug": "github-actions"},
                               "output": {"summary": None, "text": None}} for job, (at, _) in self.jobs.items() if at == commit]

    @route("GET ~/actions/jobs/{}/logs")
    def job_log(self, job: str) -> Answer:
        return Answer(302, headers={"Location": f"{self.url}/storage/{job}"})

    @route("GET /storage/{}")
    def stored_log(self, job: str) -> Answer:
        return Answer(200, (self.jobs[job][1] + "\n##[error]exit code 1\n" + "cleaning up\n" * 1000).encode())

    @route("GET /user-attachments/assets/{}")
    def attachment(self, name: str) -> Answer | None:
        return Answer(302, headers={"Location": f"{self.url}/storage/files/{name}"}) if name in self.uploads else None

    @route("GET /storage/files/{}")
    def stored_attachment(self, name: str) -> Answer:
        return Answer(200, self.uploads[name])

    def git(self, *arguments: str, given: bytes = b"") -> bytes:
        return subprocess.run(["git", "-C", self.bare, "-c", "user.name=bot", "-c", "user.email=bot@example.test", *arguments],
                              input=given, capture_output=True, check=True).stdout

    @route("POST ~/git/blobs", "content! encoding")
    def create_blob(self, given: Json) -> Json:
        data = base64.b64decode(given["content"], validate=True) if given.get("encoding") == "base64" else given["content"].encode()
        return {"sha": self.git("hash-object", "-w", "--stdin", given=data).decode().strip()}

    @route("POST ~/git/trees", "tree! base_tree")
    def create_tree(self, given: Json) -> Json:
        listing = "".join(f"{one['mode']} {one['type']} {one['sha']}\t{one['path']}\n" for one in given["tree"])
        return {"sha": self.git("mktree", given=listing.encode()).decode().strip()}

    @route("POST ~/git/commits", "message! tree!")
    def create_commit(self, given: Json) -> Json:
        return {"sha": self.git("commit-tree", "-m", given["message"], given["tree"]).decode().strip()}

    @route("POST ~/git/refs", "ref! sha!")
    def create_reference(self, given: Json) -> Json:
        assert given["ref"].startswith("refs/") and given["ref"].count("/") >= 2
        self.git("update-ref", given["ref"], given["sha"], "")
        return given

    @route("GET ~/issues", "state labels assignee")
    def list_issues(self, given: Json) -> list:
        return [{"number": one.number, "html_url": f"{self.address}/issues/{one.number}", "user": user(one.author), "title": one.title,
                 "body": one.body, "labels": [{"name": name} for name in one.labels], "updated_at": one.events[-1]["created_at"]}
                for one in reversed(self.issues) if given.get("labels") in one.labels or given.get("assignee") == one.events[-1]["assignee"]]

    @route("GET ~/issues/{}/events")
    def issue_events(self, number: str) -> list:
        return [{"id": event["id"], "created_at": event["created_at"], **(
            {"event": "labeled", "actor": user(event["by"]), "label": {"name": event["label"]}} if event["label"] else
            {"event": "assigned", "actor": user(event["assignee"]), "assignee": user(event["assignee"]), "assigner": user(event["by"])})}
            for event in self.item(number).events]
