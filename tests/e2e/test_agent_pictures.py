"""The built-in agent sees images: of MCP tools, of files, and those that its prompt, its inputs or a failed check name."""
import base64
import json
import shutil
import unittest
import urllib.request
from collections.abc import Iterator
from typing import Any

from harness import ROOT, Sandbox, Server, ez, git, make_repository
from llm_provider import Provider, messages_stream
from pictures import GIF, png, sha256, store

FINISH = ("finish", {"summary": "done"})
SECRET = "Zq7planted9Xw4Kv"
CALLER = {"runner": "cli", "models": ["scripted-1"], "cli": {"events": "text", "mcp": "{url}", "env": {"URL": "{mcp}"}, "command": [
    "bash", "-ec", 'curl -fsS -H "Content-Type: application/json" -d "$CALL" "${URL%%,*}"', "{prompt_file}"]}}
Json = dict[str, Any]


def blocks(value: Any) -> Iterator[Json]:
    for block in value if isinstance(value, list) else []:
        yield block
        yield from blocks(block.get("content"))


def images(*messages: Json) -> list[bytes]:
    return [base64.b64decode(block["source"]["data"]) for block in blocks(list(messages)) if block.get("type") == "image"]


class AgentPicturesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.shown = self.box.root / "shown"
        self.shown.mkdir()
        shutil.copy(ROOT / "tests/mcp/camera_server.py", self.shown)
        self.camera = {"camera": {"command": ["python3", str(self.shown / "camera_server.py")]}}
        self.script: list[tuple[str, Json]] = []
        self.provider = Provider(self.script)
        self.addCleanup(self.provider.close)

    def up(self, *options: str, **limits: int) -> None:
        self.box.data.mkdir(exist_ok=True)
        tester = {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000, **limits}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"tester": tester, "caller": CALLER}}))
        self.server = Server(self.box.data, agents=1, wrapper=["env", "EZ_TEST_KEY=k"], extra=[
            "--models", self.provider.configure(self.box.root), "--agent-types", "exec,tester,caller", "--show", str(self.shown), *options]).start()
        self.addCleanup(self.server.stop)

    def shot(self, *pictures: bytes, **more: Any) -> tuple[str, Json]:
        for picture in pictures:
            (self.shown / sha256(picture)).write_bytes(picture)
        return "mcp__camera__shot", {"files": [str(self.shown / sha256(picture)) for picture in pictures], **more}

    def play(self, *script: tuple[str, Json], before: tuple[Json, ...] = (), top: Json | None = None, **keys: Any) -> list[list[Json]]:
        """The messages of each request."""
        self.script[:] = [*script, FINISH]
        task = {"id": "look", "agent": {"type": "tester"}, "prompt": "Look.", "retry": {"max_attempts": 1}, "on_failure": "fail", **keys}
        self.server.register(json.dumps({"name": "look", "tasks": [*before, task], **(top or {})}))
        self.run_id = self.server.start_run("look")
        view = self.server.wait_for_run(self.run_id)
        self.log = ez("logs", self.run_id, "look", data=self.box.data).stdout
        self.assertEqual(view["state"], "succeeded", self.log)
        return [request["messages"] for request in self.provider.requests]

    def transcript(self) -> str:
        [artifact] = [one for one in self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/look")["artifacts"] if one["name"] == "transcript.jsonl"]
        token = (self.box.data / "token").read_text().strip()
        with urllib.request.urlopen(urllib.request.Request(f"{self.server.url}/v1/artifacts/{artifact['sha256']}", headers={"Authorization": f"Bearer {token}"})) as answer:
            return answer.read().decode()

    def test_files_by_their_content_and_those_that_are_named(self) -> None:
        repository = make_repository(self.box.root / "app")
        files = {"logo.dat": png(1), "anim": GIF, "notes.png": b"GIF89a is a format.\n", "tall.png": png(2, 1, 8001), "heavy.png": png(3, comment=b"x" * 3_800_000),
                 "sketch.png": png(4)}
        for name, data in files.items():
            (repository / name).write_bytes(data)
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "files")
        self.up()
        wish, text, gone = store(self.server, png(5)), store(self.server, b"no image"), "0" * 64
        draws = {"id": "draw", "workspace": "read", "run": 'cp sketch.png logo.dat "$EZ_ARTIFACTS"; cp anim "$EZ_ARTIFACTS/unnamed.gif"'}
        asked = self.play(
            *(("read_file", {"path": path}) for path in ("logo.dat", "anim", "notes.png", "tall.png", "heavy.png", "/ez/dependencies/draw/unnamed.gif")),
            ("run_command", {"command": "ln -s /workspace/logo.dat /ez/artifacts/link"}), ("read_file", {"path": "/ez/artifacts/link"}),
            ("read_file", {"path": "/ez/files/../transcript.jsonl"}), ("run_command", {"command": "rm /ez/artifacts/link"}),
            FINISH, ("write_file", {"path": "fixed", "content": "yes"}),
            before=(draws,), dependencies=["draw"], prompt="Make it like (/ez/dependencies/draw/sketch.png), not like /ez/files/absent.png.",
            verify="test -e fixed || { echo See /ez/dependencies/draw/logo.dat.; false; }",
            top={"repository": str(repository), "inputs": {"wish": {"type": "string", "default": " ".join(f"/ez/pictures/{one}.png" for one in (wish, text, gone))}}})
        self.assertEqual([images(messages[-1]) for messages in asked], [[png(4), png(5)], [png(1)], [GIF], [], [], [], [GIF], [], [], [], [], [png(1)], []])
        told = self.provider.told()
        self.assertIn('"media_type": "image/gif"', told[1])
        for at, words in ((2, "GIF89a is a format"), (3, "1 x 8001 pixels"), (4, "more than 3750000 bytes"), (7, "no such file"), (8, "may not hold")):
            self.assertIn(words, told[at])
        for one in (text, gone):
            self.assertIn(f"{one}.png is left out", self.log)

    def test_images_of_tools_are_bounded_and_the_oldest_leave_first(self) -> None:
        self.up()
        small = [png(shade, 1280, 720) for shade in range(9)]
        heavy = [png(shade, comment=b"x" * 2_500_000) for shade in range(5)]
        many = [png(shade) for shade in range(10)]
        asked = self.play(*(self.shot(one) for one in small[:8]), self.shot(small[8], resource=True), self.shot(*many), self.shot(b"<svg/>", png(0, 8001, 1)),
                          *(self.shot(one) for one in heavy), mcp=self.camera, top={"budget": {"cost_usd": 1}})
        self.assertEqual(images(*asked[8]), small[:8])
        self.assertEqual(images(*asked[9]), small[5:])
        self.assertIn("taken out to save room", json.dumps(asked[9][2]))
        self.assertEqual(images(*asked[10]), many[:8])
        self.assertIn("a result may have 8 images", json.dumps(asked[10][-1]))
        self.assertRegex(json.dumps(asked[11][-1]), "no PNG, JPEG, GIF or WebP.*8001 x 1 pixels")
        self.assertEqual(images(*asked[-1]), heavy[1:])
        transcript = self.transcript()
        self.assertLess(len(transcript), 50_000)
        self.assertIn(sha256(heavy[0]), transcript)
        estimates = [line["estimated_tokens"] for line in map(json.loads, transcript.splitlines()) if line["type"] == "request"]
        self.assertTrue(1196 < estimates[1] < 1600, estimates)  # 46 x 26 squares of 28 pixels
        self.assertLess(max(estimates), 20_000)

    def test_in_a_small_context_images_leave_before_text(self) -> None:
        self.provider = Provider(self.script, lambda turn, *call: messages_stream(turn, *call).replace('"input_tokens": 100', f'"input_tokens": {100 + 9000 * turn}'))
        self.addCleanup(self.provider.close)
        self.up(context_tokens=17_000)
        large = [png(shade, 2000, 2000) for shade in range(2)]
        asked = self.play(self.shot(large[0], text="long " * 200), self.shot(large[1]), mcp=self.camera)
        self.assertEqual(images(*asked[-1]), large[1:])
        self.assertIn("long " * 200, json.dumps(asked[-1]))

    def test_what_may_show_a_secret_is_withheld(self) -> None:
        self.up()
        self.server.call("POST", "/v1/secrets/key", {"value": SECRET})
        asked = self.play(self.shot(png(1, comment=SECRET.encode()), png(2)), self.shot(png(3), text=f"The page says {SECRET}."), mcp=self.camera, secrets=["key"])
        self.assertEqual(images(*asked[-1]), [png(2)])
        for told in self.provider.told():
            self.assertIn("it may show a secret", told)

    def test_a_cassette_has_no_images_and_replays_with_other_ones(self) -> None:
        cassette, page = self.box.root / "calls.jsonl", self.shown / "page.png"
        for mode, picture in (("record", png(1, comment=b"x" * 500_000)), ("strict", png(2, 64, 41))):
            page.write_bytes(picture)
            self.up("--cassette", str(cassette), "--cassette-mode", mode)
            self.assertEqual(len(self.play(("mcp__camera__shot", {"files": [str(page)]}), mcp=self.camera)), 2)
            self.assertIn(sha256(picture), self.transcript())
            self.server.stop()
        self.assertLess(cassette.stat().st_size, 50_000)

    def test_a_session_goes_on_with_its_images(self) -> None:
        self.up(checks=0)
        asked = self.play(self.shot(png(1)), FINISH, ("write_file", {"path": "fixed", "content": "yes"}), mcp=self.camera, verify="test -e fixed",
                          retry={"max_attempts": 2, "backoff": "10ms"}, top={"repository": str(make_repository(self.box.root / "app"))})
        self.assertIn("goes on with its session", self.log)
        self.assertEqual(images(*asked[-1]), [png(1)])

    def test_a_command_line_agent_gets_the_images_of_its_tools(self) -> None:
        self.up()
        call = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "shot", "arguments": self.shot(GIF)[1]}})
        self.play(agent={"type": "caller"}, prompt="Call.", env={"CALL": call}, mcp=self.camera)
        self.assertIn(json.dumps({"data": base64.b64encode(GIF).decode(), "mimeType": "image/gif", "type": "image"}, separators=(",", ":")), self.log)


if __name__ == "__main__":
    unittest.main()
