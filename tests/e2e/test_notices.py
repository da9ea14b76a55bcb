"""People are told what waits, and answer by a link."""
import email
import json
import re
import sys
import unittest
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from harness import ROOT, Sandbox, Server, make_repository, wait_until
from observed import library
from sinks import Sink

sys.path.append(str(ROOT / "tests/servers"))
from processes import free_port  # noqa: E402


class NoticeTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box, self.sink = Sandbox(), Sink()
        self.addCleanup(self.box.close)
        self.addCleanup(self.sink.close)
        self.box.data.mkdir()
        self.mails: list[Any] = []

    def up(self, settings: dict[str, Any], agents: int = 0) -> None:
        (self.box.data / "notices.yaml").write_text(json.dumps(settings))
        self.server = Server(self.box.data, agents=agents).start()
        self.addCleanup(self.server.stop)

    def start(self, *tasks: dict[str, Any], **keys: Any) -> str:
        self.server.register(json.dumps({"name": "ship", "tasks": tasks, **keys}))
        return self.server.start_run("ship")

    def told(self, path: str, count: int) -> dict[str, Any]:
        return wait_until(lambda: self.sink.documents(path)[count - 1:], f"notice {count} at {path}")[0]

    def click(self, link: str, **form: str) -> tuple[int, str]:
        try:
            with urllib.request.urlopen(self.server.url + link[link.index("/v1/"):], urllib.parse.urlencode(form).encode() or None) as page:
                return page.status, page.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    async def handle_DATA(self, _server: object, _session: object, envelope: Any) -> str:  # the name that aiosmtpd asks for
        self.mails.append(email.message_from_bytes(envelope.content))
        return "250 OK"

    def test_an_approval_with_its_diff_and_price_is_answered_by_link(self) -> None:
        mail = library("aiosmtpd.controller").Controller(self, "127.0.0.1", port := free_port(), ready_timeout=60, server_hostname="localhost")
        mail.start()
        self.addCleanup(mail.stop)
        self.up({"channels": {
            "chat": {"type": "slack", "url": self.sink.url + "/chat", "answer_as": ["maintainer"]},
            "hook": {"type": "webhook", "url": self.sink.url + "/hook", "answer_as": ["operator"]},
            "others": {"type": "slack", "url": self.sink.url + "/others", "owners": ["bob"]},
            "mail": {"type": "email", "url": f"smtp://127.0.0.1:{port}", "from": "ez@example.test", "to": ["team@example.test"]}}}, agents=1)
        self.start({"id": "write", "run": "echo '<!channel>' > new.txt"},
                   {"id": "go", "dependencies": ["write"], "approval": {"role": "maintainer", "message": "Ship it?"}},
                   repository=str(make_repository(self.box.root / "app")), budget={"cost_usd": 3})
        text = self.told("/chat", 1)["text"]
        for part in ("Ship it?", "new.txt +1 -0", "+&lt;!channel&gt;", "of $3.00"):
            self.assertIn(part, text)
        [letter] = wait_until(lambda: self.mails, "the mail")
        self.assertEqual(letter["Subject"], "r1 of ship: go waits for an approval")
        self.assertIn(self.server.url + "/runs/r1", letter.get_payload(decode=True).decode())
        link, weak = re.search(r"http\S+", text)[0], self.told("/hook", 1)["link"]
        self.server.kill()
        self.server.start()
        self.assertIn("+&lt;!channel&gt;", self.click(link)[1])
        self.assertEqual([self.click(one, action=action, text="looks good")[0] for one, action in (
            (link + "x", "approve"), (weak, "approve"), (link, "retry"), (link, "approve"), (link, "reject"))], [401, 403, 400, 200, 409])
        task = self.server.wait_for_run("r1")["tasks"][1]
        self.assertEqual((task["state"], task["decided_by"], task["comment"]), ("succeeded", "link:chat", "looks good"))
        self.assertEqual(self.sink.bodies("/others"), [])
        self.assertNotIn(link.rpartition(".")[2], self.server.log.read_text())

    def test_a_budget_that_is_too_small_and_a_question(self) -> None:
        self.up({"channels": {"hook": {"type": "webhook", "url": self.sink.url + "/hook", "answer_as": ["maintainer"]}}})
        self.start({"id": "ask", "agent": {"type": "asker"}, "prompt": "Go.", "budget": {"cost_usd": 2}}, budget={"cost_usd": 1})
        self.assertIn("waits for a larger budget", self.told("/hook", 1)["text"])
        self.server.call("POST", "/v1/runs/r1/budget", {"add_microusd": 5_000_000})
        agent = self.server.call("POST", "/v1/agents", {"name": "asker", "type": "asker"})["agent"]
        want = {"agent": agent, "want": 1, "wait_ms": 20_000}
        [item] = self.server.call("POST", "/v1/work", want)["tasks"]
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [{
            **{key: item[key] for key in ("run", "task", "attempt", "fence")}, "outcome": "failed",
            "error": {"code": "AGENT_ASKED", "message": "it asks"}, "question": {"text": "Which colour?", "choices": ["red", "blue"]}}]})
        notice = self.told("/hook", 2)
        self.assertEqual((notice["kind"], notice["message"]), ("question", "Which colour?\n- red\n- blue"))
        self.assertEqual(self.click(notice["link"], action="answer", text="rather green")[0], 200)
        self.assertIn("rather green", json.dumps(self.server.call("POST", "/v1/work", want)))

    def test_a_notice_outlives_a_dead_channel_and_a_crash(self) -> None:
        self.sink.answer = lambda: (503, b"")
        self.up({"channels": {"chat": {"type": "slack", "url": self.sink.url + "/chat"}},
                 "templates": {"approval": "${{ run }} wartet", "failed": "${{ run }}: ${{ message }}"}})
        for _ in range(2):
            self.start({"id": "go", "approval": {"role": "maintainer"}})
        self.server.call("POST", "/v1/runs/r2/tasks/go/reject", {})
        wait_until(lambda: "will try again" in self.server.tail(), "a failure")
        self.server.kill()
        self.sink.answer = lambda: (200, b"")
        self.server.start()
        self.told("/chat", 2)
        for count in (3, 4):
            run = self.server.start_run("ship")
            wait_until(lambda run=run: {"text": f"{run} wartet"} in self.sink.documents("/chat"), f"notice {count}")
            self.server.kill()
            self.server.start()
        texts = [one["text"] for one in self.sink.documents("/chat")]
        self.assertEqual((texts.count("r1 wartet"), texts.count("r2: task go: rejected by token:local")), (1, 1), texts)


if __name__ == "__main__":
    unittest.main()
