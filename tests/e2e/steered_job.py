"""A job that can be held at each of its moments, and what every agent has to do with a message there."""
import json
import threading
from typing import Any

from at_terminal import AtTerminal
from harness import git, wait_until
from prompt_snapshots import assert_paragraph
from talking import LONG, Step

WISH = "also-make-two"


class SteeredJob(AtTerminal):
    def setUp(self) -> None:
        super().setUp()
        self.reviews: list[str] = []
        self.may_review = self.gate()
        self.may_review.set()
        answer = self.provider.review

        def review(offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
            self.reviews.append(text)
            self.may_review.wait(LONG)
            return answer(offered, results, text)

        setattr(self.provider, "review", review)  # noqa: B010
        self.hold = self.shared / "hold"
        self.held = f"while test -e {self.hold}; do sleep 0.05; done"
        self.provider.plan = self.obeys()

    def obeys(self, gate: threading.Event | None = None) -> list[Step]:
        return [Step("echo 'x = 1' > one.py"), Step(words="Add one", until=WISH, gate=gate), Step("echo 'x = 2' > two.py"), Step(words="Add two")]

    def serve(self) -> None:
        self.start()
        wait_until(lambda: self.agent in str(self.server.call("GET", "/v1/agents")), "the worker")

    def start_job(self, *options: str, verify: str = "") -> None:
        self.run_job("Make one", "--agent", self.agent, "--detach", "--verify", verify or f"if test -e one.py; then {self.held}; fi", *options)

    def reply(self, text: str = WISH, run: str = "r1", **more: Any) -> tuple[str, str]:
        answer = self.server.call("POST", f"/v1/runs/{run}/reply", {"text": text, **more})
        return answer["run"], answer["taken_as"]

    def reach(self, text: str, run: str = "r1") -> Any:
        """Gives the progress once it has that text."""
        def look() -> Any:
            view = self.server.run(run)
            self.assertTrue(view["job_progress"], view)
            return text in json.dumps(view["job_progress"]) and view["job_progress"]
        return wait_until(look, text, LONG, pause_s=0.05)

    def finish(self, run: str = "r1", files: str = "one.py two.py") -> Any:
        """Lets the job go on, and gives its author's output."""
        self.hold.unlink(missing_ok=True)
        self.may_review.set()
        view = self.server.wait_for_run(run)
        self.assertEqual(view["state"], "succeeded", view)
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", view["head"]).split(), files.split())
        self.assertNotIn("not_heard", str(view))
        return view["tasks"][-1]["output"]

    def subject(self, run: str = "r1") -> str:
        return git(self.repository, "log", "-1", "--no-merges", "--format=%s", f"HEAD..ez/{run}").strip()

    def play_message_during_review(self) -> None:
        self.serve()
        self.may_review.clear()
        self.start_job()
        wait_until(lambda: self.reviews, "the reviewer", LONG)
        self.assertEqual(self.reply(), ("r1", "message"))
        self.assertEqual(self.reach("reviewing")["unread_messages"], 1)
        self.assertRegex(self.finish()["summary"], "(?s)^Add one.*Add two")
        self.assertEqual(self.subject(), "Add one")
        self.assertRegex(self.reviews[-1], f"(?s)> {WISH}.*two.py")
        self.assertNotIn("says: " + WISH, str(self.reviews))
        assert_paragraph(self, "agent/reply-in-summary", "".join(paid.request for paid in self.provider.bill))

    def play_question_with_last_answer(self) -> None:
        self.serve()
        gate = self.gate()
        self.provider.plan = [*self.obeys(gate)[:2], Step(words="Ja, alle.")]
        self.start_job("--no-review")
        wait_until(lambda: 1 in self.steps(), "its summary", LONG)
        self.reply()
        gate.set()
        self.assertEqual(self.finish(files="one.py"), {"summary": "Add one", "reply": "Ja, alle."})
        self.assertEqual(self.subject(), "Add one")
