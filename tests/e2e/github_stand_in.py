"""The part of GitHub's REST API that concerns requests, checks and issues, with a token or as an app."""
import base64
import fnmatch
import hmac
import json
import subprocess
import time
from pathlib import Path
from typing import Any
from urllib.parse import quote

import github_openapi
from forge_stand_in import USERS, Answer, Item, Job, Json, Note, Pipeline, StandIn, route, stamp

NO_CHECKS = Answer(403, {"message": "Resource not accessible by personal access token"})


def user(login: str) -> Json:
    return {"login": login, "id": USERS.get(login, 9), "type": "Bot" if login.endswith("[bot]") else "User"}


def comment(note: Note) -> Json:
    return {"id": note.id, "user": user(note.author), "body": note.text, "created_at": note.created_at}


def place(note: Note) -> Json:
    first, last = map(abs, note.lines)
    return {"path": note.path, "line": last, "start_line": None if first == last else first, "side": "LEFT" if note.lines[1] < 0 else "RIGHT",
            "diff_hunk": f"@@ -1,{last} +1,{last} @@" + "".join(f"\n text {number}" for number in range(1, last + 1))}


def outcome(result: str) -> Json:
    return {"status": "in_progress" if result == "running" else "completed", "conclusion": {"running": None, "timeout": "cancelled"}.get(result, result)}


def annotations(job: Job) -> list[Json]:
    said = {"timeout": "The job has exceeded the maximum execution time of 10m0s", "cancelled": "The run was canceled by @ada."}.get(job.result)
    return [{"path": path, "start_line": 3, "annotation_level": "failure", "message": message}
            for path, message in ((".github", said), ("one.txt", job.annotation)) if message]


def check_run(run: Pipeline, job: Job) -> Json:
    return {"id": job.id, "name": job.name, **outcome(job.result), "app": {"slug": run.app}, "check_suite": {"id": run.id + 9000},
            "output": {"summary": None, "text": None, "annotations_count": len(annotations(job))}}


class GitHub(StandIn):
    kind, name, api, id_root = "github", "team/app", "/api/v3", "/repositories"
    fine_grained = False  # such a token cannot read checks, or the images of issues
    has_issues = True

    def __init__(self, folder: Path, certificates: Path | None = None) -> None:
        github_openapi.operations()
        self.rules: dict[str, list[Json]] = {}  # of one ruleset, by a pattern of branches
        self.bypass = "never"
        super().__init__(folder, certificates)

    def root_of(self, name: str) -> str:
        return f"/repos/{name}"

    def moved(self, method: str, location: str) -> Answer:
        return Answer(301 if method == "GET" else 307, {"message": "Moved Permanently"}, {"Location": location})

    def check_request(self, call: str, query: dict[str, str], body: bytes) -> None:
        method, path = call.split(" ")
        if not path.startswith(("/storage/", "/user-attachments/", "/api/graphql")):
            found = github_openapi.deviations(method, path.replace("~", self.root, 1), query, json.loads(body or "null"))
            assert not found, found

    def facts(self, of_fork: bool) -> Json:
        is_user = not self.account.endswith("[bot]")
        return {"id": 1 + of_fork, "full_name": self.fork_name if of_fork else self.name, "fork": of_fork, "has_issues": self.has_issues,
                "permissions": {"pull": is_user, "push": is_user, "admin": False}, **({"parent": self.facts(False)} if of_fork else {})}

    def queue_ref(self, request: Item, commit: str) -> str:
        return f"refs/heads/gh-readonly-queue/{request.base}/pr-{request.number}-{commit}"

    def event(self, secret: str, kind: str, about: Any) -> tuple[dict[str, str], bytes]:
        name, members = {
            "request": lambda: ("pull_request", {"pull_request": {"number": about.number}}),
            "issue": lambda: ("issues", {"issue": {"number": about.number}}),
            "comment": lambda: ("issue_comment", {"issue": {"number": about.number, **({"pull_request": {}} if about.branch else {})}}),
            "queue": lambda: ("merge_group", {"merge_group": {"head_sha": self.queue[about.number], "head_ref": self.queue_ref(about, self.queue[about.number])}}),
            "ci": lambda: ("check_run", {"check_run": {"head_sha": about, "pull_requests": []}}),
            "push": lambda: ("push", {"ref": f"refs/heads/{about}", "after": self.tip(about)}),
            "repository": lambda: ("repository", {"action": "renamed"})}[kind]()
        body = json.dumps({**members, "repository": self.facts(False)}).encode()
        return {"X-GitHub-Event": name, "X-Hub-Signature-256": "sha256=" + hmac.digest(secret.encode(), body, "sha256").hex()}, body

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
            return super().admits(call, headers) and not self.lags()
        token = headers["Authorization"].removeprefix("Bearer ")
        head, claims, signature = (base64.urlsafe_b64decode(part + "==") for part in token.split("."))
        claims = json.loads(claims)
        assert json.loads(head)["alg"] == "RS256" and claims["iss"] == "77" and claims["iat"] < time.time() < claims["exp"] <= time.time() + 600
        return signature == subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.folder / "app.pem"],
                                           input=token.rpartition(".")[0].encode(), capture_output=True).stdout

    def shown(self, one: Item) -> Json:
        return {"number": one.number, "html_url": f"{self.address}/pull/{one.number}", "user": user(one.author), "body": one.body,
                "state": "open" if one.state == "open" else "closed", "merged_at": self.updated_at(one) if one.state == "merged" else None,
                "title": one.title, "draft": one.draft, "updated_at": self.updated_at(one), "base": {"ref": one.base, "repo": self.facts(False)},
                "created_at": one.created_at, "merge_commit_sha": one.merged_as,
                "head": {"ref": one.branch, "sha": self.head(one), "repo": self.facts(one.from_fork)}}

    def shown_issue(self, one: Item) -> Json:
        return {"number": one.number, "html_url": f"{self.address}/issues/{one.number}", "user": user(one.author), "title": one.title,
                "body": one.body, "labels": [{"name": name} for name in one.labels], "updated_at": self.updated_at(one), "state": one.state,
                "assignees": [user(login) for login in one.assignees], "comments": len(one.notes)}

    def label(self, branch: str, in_fork: bool) -> str:
        return f"{self.facts(in_fork)['full_name'].partition('/')[0]}:{branch}"

    @route("GET /user")
    def own_user(self) -> Json | Answer:
        return Answer(403, {"message": "Resource not accessible by integration"}) if self.account.endswith("[bot]") else user(self.account)

    @route("POST /api/graphql", "query! variables")
    def graphql(self, given: Json) -> Answer:
        if "viewer" in given["query"]:
            return Answer(200, {"data": {"viewer": {"login": self.account}}})
        threads = [{"isResolved": note.resolved, "comments": {"nodes": [{"fullDatabaseId": str(note.id)}]}}
                   for note in self.item(given["variables"]["number"]).notes if note.path and not note.parent]
        end = (start := int(given["variables"].get("after", 0))) + self.page_size
        page = {"nodes": threads[start:end], "pageInfo": {"hasNextPage": end < len(threads), "endCursor": str(end)}}
        return Answer(200, {"data": {"repository": {"pullRequest": {"reviewThreads": page}}}})

    @route("GET /app")
    def app(self) -> Json:
        return {"slug": "helper"}

    @route("GET ~/installation")
    def installation(self) -> Json:
        return {"id": 5}

    @route("POST /app/installations/5/access_tokens", "repositories repository_ids")
    def access_token(self, given: Json) -> Json:
        assert given in ({"repositories": [self.name.partition("/")[2]]}, {"repository_ids": [1]})
        return {"token": self.token, "expires_at": stamp(3600)}

    @route("GET ~/branches/{}")
    def branch(self, name: str) -> Json | Answer | None:
        if commit := self.tip(name, self.current.in_fork):
            return {"name": name, "commit": {"sha": commit}}
        return self.moved("GET", f"{self.url}{self.api}{self.root}/branches/{quote(self.old_branches[name], safe='')}") if name in self.old_branches else None

    @route("GET ~/git/matching-refs/heads/gh-readonly-queue")
    def queue_refs(self) -> list:
        return [{"ref": self.queue_ref(self.item(str(number)), commit), "object": {"sha": commit}} for number, commit in self.queue.items()]

    @route("GET ~/collaborators/{}/permission")
    def permission(self, login: str) -> Json:
        return {"permission": "none" if login.endswith("[bot]") else "read" if login == "mallory" else "write"}

    @route("GET ~/pulls", "state head direction")
    def pulls(self, given: Json) -> list:
        return [self.shown(one) for one in self.requests[::1 if given.get("direction") == "asc" else -1] if not self.current.in_fork and
                given.get("head") in (None, self.label(one.branch, one.from_fork)) and given.get("state", "open") in ("all", one.state)]

    @route("POST ~/pulls", "title! head! base! body draft maintainer_can_modify")
    def create_pull(self, given: Json) -> Json | Answer:
        assert not self.current.in_fork, "a pull request inside of the fork"
        branch = given["head"].rpartition(":")[2]
        one = self.propose(given["title"], given["body"], branch, given["base"], given["draft"], given["head"] == self.label(branch, True))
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
        return [comment(note) for note in self.item(number).notes if not note.path and not note.verdict]

    @route("POST ~/issues/{}/comments", "body!")
    def create_comment(self, number: str, given: Json) -> Json:
        return comment(self.say(self.item(number), self.account, given["body"]))

    @route("GET ~/pulls/{}/reviews")
    def reviews(self, number: str) -> list:
        states = {"": "COMMENTED", "changes": "CHANGES_REQUESTED", "approved": "APPROVED"}
        return [{**comment(note), "body": "" if note.path else note.text, "state": "PENDING" if note.dormant else states[note.verdict]}
                for note in self.item(number).notes if note.path or note.verdict]

    @route("GET ~/pulls/{}/comments")
    def line_comments(self, number: str) -> list:
        return [{**comment(note), **place(note), "pull_request_review_id": note.id,
                 **({"in_reply_to_id": note.parent} if note.parent else {})} for note in self.item(number).notes if note.path]

    @route("PATCH ~/issues/comments/{}", "body!")
    def update_comment(self, number: str, given: Json) -> Json:
        return comment(self.edit(number, given["body"]))

    @route("POST ~/pulls/{}/comments", "body! commit_id! path! line! side")
    def create_line_comment(self, number: str, given: Json) -> Json:
        one, line = self.item(number), -given["line"] if given.get("side") == "LEFT" else given["line"]
        assert given["commit_id"] == self.head(one) and (given["path"], line) in {(path, new or -old) for _, path, old, new in self.diff_lines(one)}
        return comment(self.say(one, self.account, given["body"], given["path"], lines=(line, line)))

    @route("POST ~/pulls/{}/comments/{}/replies", "body!")
    def reply(self, number: str, parent: str, given: Json) -> Json | Answer:
        if any(note.dormant and note.author == self.account for note in self.item(number).notes):
            return Answer(422, {"message": "Validation Failed", "errors": [{"message": "user_id can only have one pending review per pull request"}]})
        first = next(note for note in self.item(number).notes if note.id == int(parent) and note.path and not note.parent)
        return comment(self.say(self.item(number), self.account, given["body"], first.path, first.id))

    @route("GET ~/commits/{}/status")
    def status(self, commit: str) -> tuple:
        return "statuses", [{"context": name, "state": {True: "success", False: "failure", None: "pending"}[passed]}
                            for name, passed in self.statuses_of(commit).items()]

    @route("POST ~/statuses/{}", "state! context description target_url")
    def create_status(self, commit: str, given: Json) -> Json:
        assert given["state"] in ("error", "failure", "pending", "success") and len(given["description"]) <= 140
        self.statuses.append((commit, given["context"], None if given["state"] == "pending" else given["state"] == "success"))
        return given

    @route("GET ~/commits/{}/check-runs")
    def check_runs(self, commit: str) -> tuple:
        runs = [run for run in self.all_pipelines() if run.commit == commit]
        return NO_CHECKS if self.fine_grained else ("check_runs", [check_run(run, job) for run in runs for job in run.jobs])

    @route("GET ~/check-runs/{}/annotations")
    def check_annotations(self, job: str) -> list | Answer:
        return NO_CHECKS if self.fine_grained else annotations(self.job(job))

    @route("GET ~/actions/runs", "head_sha")
    def workflow_runs(self, given: Json) -> tuple:
        return "workflow_runs", [{"id": run.id, "check_suite_id": run.id + 9000, "name": run.workflow, "workflow_id": sum(run.workflow.encode()),
                                  "path": f".github/workflows/{run.workflow}.yml", "event": "pull_request", **outcome("startup_failure" if run.error else run.result)}
                                 for run in self.all_pipelines() if given.get("head_sha") in (None, run.commit) and run.app == "github-actions"]

    @route("GET ~/actions/runs/{}/jobs")
    def workflow_jobs(self, run: str) -> tuple:
        return "jobs", [{"id": job.id, "run_id": int(run), "name": job.name, **outcome(job.result)} for job in self.pipeline(run).jobs]

    @route("GET ~/actions/jobs/{}/logs")
    def job_log(self, job: str) -> Answer:
        return Answer(302, headers={"Location": f"{self.url}/storage/{job}"})

    @route("GET /storage/{}")
    def stored_log(self, job: str) -> Answer:
        return Answer(200, (self.job(job).log + "\n##[error]exit code 1\n" + "cleaning up\n" * 1000).encode())

    @route("GET /user-attachments/assets/{}")
    def attachment(self, name: str) -> Answer | None:
        return Answer(302, headers={"Location": f"{self.url}/storage/files/{name}"}) if name in self.uploads and not self.fine_grained else None

    @route("POST /markdown", "text! mode! context!")
    def markdown(self, given: Json) -> Answer:
        link = given["text"].partition("(")[2].rstrip(")")
        if (name := link.rpartition("/")[2]) in self.uploads and given["context"] == self.name:
            link = f"{self.url}/storage/signed/{name}?jwt=signed&amp;v=1"
        return Answer(200, f'<p><a href="{link}"><img src="{link}" alt="image"></a></p>'.encode())

    @route("GET /storage/signed/{}", "jwt! v!")
    def signed_attachment(self, name: str, _: Json) -> Answer:
        return Answer(200, self.uploads[name])

    @route("GET ~/rules/branches/{}")
    def rules_of_branch(self, branch: str) -> list[Json]:
        return [{**rule, "ruleset_id": 7} for pattern, rules in self.rules.items() if fnmatch.fnmatch(branch, pattern) for rule in rules]

    @route("GET ~/rulesets/7")
    def ruleset(self) -> Json:
        return {"id": 7, "name": "house", "current_user_can_bypass": self.bypass}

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
        return [self.shown_issue(one) for one in reversed(self.issues) if given.get("state", "open") in ("all", one.state) and
                (given.get("labels") in one.labels or given.get("assignee") in one.assignees)]

    @route("GET ~/issues/{}")
    def issue(self, number: str) -> Json | None:
        return next((self.shown_issue(one) for one in self.issues if one.number == int(number)), None)

    @route("GET ~/issues/{}/events")
    def issue_events(self, number: str) -> list:
        return [{"id": event["id"], "created_at": event["created_at"], **(
            {"event": "labeled", "actor": user(event["by"]), "label": {"name": event["label"]}} if event["label"] else
            {"event": "assigned", "actor": user(event["assignee"]), "assignee": user(event["assignee"]), "assigner": user(event["by"])})}
            for event in self.item(number).events]
