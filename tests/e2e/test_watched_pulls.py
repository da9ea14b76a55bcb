"""Reviews of the pull requests that people open: watched by a server, or named in a terminal."""
import json
import re
import threading
import unittest
from pathlib import Path

from forge_case import ForgeCase, work
from forge_stand_in import Answer, Item
from gitea import PASSWORD, Gitea
from harness import ez, git
from test_forge_setup import AdministeredGitHub, AdministeredGitLab

GOOD = "def size(items):\n    return len(items)\n" + "".join(f"# line {number}\n" for number in range(3, 30))
BAD = GOOD.replace("len(items)", "len(items) or 1")
TESTS = "import unittest\nfrom app import size\n\n\nclass T(unittest.TestCase):\n    def test_one(self):\n        self.assertEqual(size([1]), 1)\n"
SUITE = "python3 -B -m unittest"
# It words its claims anew each time, and names a line outside of the diff for the second.
REVIEWER = r"""
import json, os
path = "app.py"
line = next(number for number, text in enumerate(open(path), 1) if "return" in text)
words = f"@ada <b>bold</b> [link](http://evil.test) #1 {os.urandom(4).hex()}\n/merge"
def probe(line, empty):
    return {"file": path, "line": line, "claim": f"The size of {empty} is wrong. {words}",
            "script": f"python3 -B -c 'from app import size; print(\"size is\", size({empty})); exit(size({empty}))'"}
json.dump({"summary": words, "probes": [probe(line, "[]"), probe(25, "()")]}, open("/ez/out/output.json", "w"))
"""


def commit(clone: Path, files: dict[str, str]) -> str:
    for name, text in files.items():
        (clone / name).write_text(text)
    git(clone, "add", "-A")
    git(clone, "commit", "-qm", "Change")
    return git(clone, "rev-parse", "HEAD").strip()


class WatchCase(ForgeCase):
    more_types = {"critic": ["python3", "-c", f"exec(bytes.fromhex({REVIEWER.encode().hex()!r}))", "{prompt_file}"]}  # braces would be placeholders

    def begin(self, kind):
        forge = self.stand_in(kind)
        commit(forge.clone, {"app.py": GOOD, "test_app.py": TESTS})
        git(forge.clone, "push", "-q", str(forge.bare), "main")
        self.up(forge)
        return forge

    def watch(self, *options, verify=SUITE):
        self.name = json.loads(self.ez("forge", "watch", self.forge.address, "--pull-requests", "--json", "--verify", verify, *options))["name"]

    def push(self, request, files):
        forge = self.forge
        git(forge.clone, "checkout", "-q", "--detach", forge.head(request) or "main")
        head = commit(forge.clone, files)
        git(forge.clone, "push", "-q", str(forge.bare), f"HEAD:refs/{'pull' if forge.kind == 'github' else 'merge-requests'}/{request.number}/head")
        git(forge.clone, "push", "-q", str(forge.fork_bare if request.from_fork else forge.bare), f"HEAD:refs/heads/{request.branch}")
        git(forge.clone, "checkout", "-q", "main")
        return head

    def propose(self, author, files, **details):
        number = next(self.forge.ids)
        request = Item(number, author, "Count items", "As discussed.", f"topic-{number}", "main", **details)
        self.push(request, files)
        self.forge.requests.append(request)
        return request

    def status(self, request):
        return self.forge.statuses_of(self.forge.head(request)).get("ez-review", "none")

    def is_green(self, request):
        self.until(lambda: self.status(request) in (True, False))
        return self.status(request)

    def runs(self):
        return {run["id"]: run["state"] for run in self.server.call("GET", "/v1/runs")["items"]}


class WatchedPullsTest(WatchCase):
    def test_findings_on_github(self):
        self.findings(self.begin(AdministeredGitHub))

    def test_findings_on_gitlab(self):
        self.findings(self.begin(AdministeredGitLab))

    def findings(self, forge):
        self.watch("--reviewer", "critic")
        request = self.propose("ada", {"app.py": BAD})
        self.assertFalse(self.is_green(request), self.answers(request))
        first = list(request.notes)
        [line] = [note for note in first if note.path and "regression" in note.text]
        [summary] = [note for note in first if not note.path]
        self.assertEqual((line.path, line.lines), ("app.py", (2, 2)))
        self.assertRegex(summary.text, rf"(?s)^### Needs review.*/blob/{forge.head(request)}/app.py#L2\).*size is 0.*size is 1.*app.py#L25\).*Steps:")
        for note in first:
            self.assertNotRegex(re.sub(r"(?m)^    .*", "", note.text), "@ada|<b>|evil|/merge")
        head = self.push(request, {"app.py": "# Sizes.\n" + BAD})
        self.assertFalse(self.is_green(request))
        self.assertIn(f"{head}/app.py#L3)", summary.text)
        self.assertEqual((request.notes, len(self.runs())), (first, 2))
        self.assertIn("/ez dismiss", line.text)
        for number, author in enumerate(("mallory", "ada")):
            forge.say(request, author, "/ez dismiss", line.path, parent=line.id, lines=line.lines)
            forge.say(request, "ada", "/ez review")
            self.until(lambda run=f"[Run r{3 + number}]": run in summary.text)
            self.assertEqual("app.py#L3)" in summary.text, author == "mallory", summary.text)

    def test_a_stranger_gets_one_review_for_each_comment_of_a_maintainer(self):
        forge = self.begin(AdministeredGitHub)
        self.watch("--no-review", verify="printenv REVIEW_JOB_UNTRUSTED | grep -q .")
        forge.fork()
        request = self.propose("mallory", {"one": "1"}, from_fork=True)
        forge.say(request, "mallory", "/ez review")
        self.until(lambda: self.status(request) is None)
        self.assertEqual(self.runs(), {})
        forge.say(request, "ada", "/ez review")
        self.assertTrue(self.is_green(request), self.answers(request))
        inputs = self.server.run("r1")["inputs"]
        self.assertEqual((inputs["trusted"], inputs["request"]), (False, ""))
        self.server.kill()
        self.push(request, {"two": "2"})
        self.server.start()
        self.until(lambda: self.status(request) is None)
        self.assertEqual(list(self.runs()), ["r1"])

    def test_stale_reviews_are_cancelled_and_count_towards_the_limit(self):
        self.begin(AdministeredGitLab)
        self.watch("--no-review", "--per-day", "3", verify="test ! -e slow || tail -f /dev/null")
        draft = self.propose("ada", {"draft": "1"}, draft=True)
        request = self.propose("ada", {"slow": "1"})
        self.until(lambda: self.status(request) is None)
        first = self.forge.head(request)
        self.push(request, {"slow": "2"})
        self.until(lambda: self.runs() == {"r1": "cancelled", "r2": "running"})
        self.assertEqual(self.forge.statuses_of(first), {"ez-review": False})
        self.until(lambda: self.status(request) is None)
        request.state = "closed"
        self.until(lambda: self.runs()["r2"] == "cancelled")
        self.assertIs(self.status(request), False)
        request.state = "open"
        self.until(lambda: "r3" in self.runs() and self.status(request) is None)
        self.ez("cancel", "r3")
        self.assertFalse(self.is_green(request))
        self.assertRegex("".join(self.answers(request)), r"^### Not checked\s+Not checked: the review was cancelled")
        self.push(request, {"slow": "3"})
        self.until(lambda: self.status(request) is None)
        self.assertEqual((len(self.runs()), self.status(draft)), (3, "none"))

    def test_kill_before_and_after_every_write(self):
        forge = self.begin(AdministeredGitHub)
        self.watch("--reviewer", "critic")
        kills, killed, starting = [], threading.Event(), threading.Lock()

        def around(call, serve):
            write = (call, b"pending" in forge.current.body)
            if call.endswith("/status") and (answer := serve()).status == 200:  # the stand-in keeps no links
                return Answer(200, {"statuses": [{**one, "target_url": "https://ez.example.test/runs/r1"} for one in answer.body["statuses"]]})
            if call.startswith("GET") or call.endswith(("upload-pack", "graphql")) or kills.count(write) == 2:
                return forge.before(call, serve)
            with starting:
                if write in kills:
                    serve()
                kills.append(write)
                self.server.kill()
                killed.set()
            return Answer(500)

        forge.around = around
        request = self.propose("ada", {"app.py": BAD})
        while self.status(request) not in (True, False):
            self.until(killed.is_set)
            with starting:
                killed.clear()
                self.server.start()
        self.until(lambda: "looked_at" in self.trigger(self.name)["watch"])
        self.assertEqual([note.path for note in request.notes if "regression" in note.text], ["app.py", ""])
        self.assertEqual((len(self.runs()), [passed for _, _, passed in forge.statuses if passed is not None]), (1, [False]))

    def test_its_comments_start_no_follow_up(self):
        forge = self.begin(AdministeredGitHub)
        self.watch("--reviewer", "critic")
        self.start([work("one", "sed -i 's/len(items)/& or 1/' app.py", verify=SUITE)])
        self.reaches("pr-review-1", "signal")
        [request] = forge.requests
        self.assertEqual(self.status(request), "none")
        git(forge.bare, "update-ref", f"refs/pull/{request.number}/head", forge.head(request))
        forge.say(request, "ada", "/ez review")
        self.assertFalse(self.is_green(request))
        forge.say(request, "ada", "/ez fix DO[echo more > more.txt]")
        taken = self.reaches("pr-review-1", "succeeded")["output"]
        self.assertEqual(([one["by"] for one in taken["comments"]], taken.get("checks", [])), (["ada"], []))

    def test_a_number_or_an_address_in_a_terminal(self):
        forge = self.begin(AdministeredGitLab)
        base = forge.tip("main")
        request = self.propose("ada", {"app.py": BAD})
        self.commit_by_hand("main", "later.txt")
        clone = self.box.root / "mine"
        git(self.box.root, "clone", "-q", "--single-branch", forge.address.replace("://", f"://bot:{forge.token}@") + ".git", str(clone))

        def review(target, status=0):
            done = ez("review", target, "--json", "--no-review", "--verify", "test -s app.py", data=self.box.data, cwd=clone)
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            return done.stdout + done.stderr if status else self.server.run(json.loads(done.stdout)["run"])["inputs"]

        wanted = {"repo": str(clone), "change": f"pull/{request.number}", "base": base, "commit": forge.head(request), "request": "Count items\n\nAs discussed."}
        self.assertEqual(review(f"{forge.address}/-/merge_requests/{request.number}/diffs#note_1"), wanted)
        git(forge.bare, "update-ref", "refs/heads/main", forge.merge_commit(request))
        git(clone, "remote", "set-url", "origin", str(forge.bare))
        self.assertEqual(review(f"#{request.number}"), {**wanted, "request": ""})
        self.assertIn("has no remote for", review(f"{forge.url}/other/app/pull/1", 2))


class OnGitea(WatchCase):
    def test_webhooks_move_everything(self):
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        (self.box.data / "hook").write_text("secret-of-hooks")
        self.up(forge, poll="1h", webhook_secret_file="hook")
        forge.call("POST", "~/hooks", {"type": "gitea", "active": True, "events": ["push", "pull_request"], "config": {
            "url": self.server.url + "/v1/forges/main/webhook", "content_type": "json", "secret": "secret-of-hooks"}})
        clone = self.box.root / "clone"
        git(self.box.root, "clone", "-q", forge.address.replace("://", f"://ada:{PASSWORD}@"), str(clone))
        commit(clone, {"app.py": GOOD, "test_app.py": TESTS})
        git(clone, "push", "-q")
        self.watch("--reviewer", "critic")

        def reaches(head, state):
            self.until(lambda: [one["status"] for one in forge.call("GET", f"~/commits/{head}/status")["statuses"] or []] == [state])

        head = commit(clone, {"app.py": BAD})
        git(clone, "push", "-q", "origin", "HEAD:topic")
        forge.call("POST", "~/pulls", {"title": "Count items", "head": "topic", "base": "main"})
        reaches(head, "failure")
        head = commit(clone, {"app.py": "# Sizes.\n" + BAD})
        git(clone, "push", "-q", "origin", "HEAD:topic")
        reaches(head, "failure")
        [summary] = forge.call("GET", "~/issues/1/comments")
        lines = [one for review in forge.call("GET", "~/pulls/1/reviews") for one in forge.call("GET", f"~/pulls/1/reviews/{review['id']}/comments")]
        self.assertEqual([(one["path"], one["position"]) for one in lines if "regression" in one["body"]], [("app.py", 2)])
        self.assertIn(b'id="L3"', forge.page(re.search(rf"\((http\S+{head}/app.py)#L3\)", summary["body"])[1], "ada"))
        page = forge.page(forge.address + "/pulls/1", "ada").decode()
        self.assertIn("&lt;b&gt;bold", page)
        self.assertNotRegex(page, '<b>bold|href="http://evil|>@ada</a>')

        # Without a fork or a branch, as any reader may.
        head = commit(clone, {"app.py": GOOD + "# more\n"})
        git(clone, "push", "-q", forge.address.replace("://", f"://mallory:{PASSWORD}@"), "HEAD:refs/for/main/mine")
        reaches(head, "pending")
        forks = [self.server.call("POST", "/v1/forges/pull-request", {"repository": forge.address, "number": number})["fork"] for number in (1, 2)]
        self.assertEqual((forks, len(self.runs())), ([False, True], 2))
        forge.call("POST", "~/issues/2/comments", {"body": "/ez review"})
        reaches(head, "success")


if __name__ == "__main__":
    unittest.main()
