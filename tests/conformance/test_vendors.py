"""Conversations over several turns with stand-ins that refuse what their vendors refuse (vendors.py): of the built-in agent,
of a client of each dialect that gives back what it got, and across a change of vendor."""
import base64
import json
import sys
import unittest
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "e2e"))
sys.path.insert(0, str(HERE))
import pairs  # noqa: E402
from harness import Sandbox, Server, ez, git, make_repository  # noqa: E402
from pictures import png, store  # noqa: E402
from vendors import ALL, Vendors  # noqa: E402

WORKFLOW = """
name: with-%s
repository: ${{ inputs.repo }}
inputs: {repo: {type: git}}
tasks:
  - id: write
    agent: {type: on-%s}
    prompt: Write greeting.txt with the word hello in it.
    verify: grep -qx hello greeting.txt
    retry: {max_attempts: 1}
    on_failure: fail
"""
# By how many results the conversation has. The check fails once.
SCRIPT = {
    0: ("I look first.", [("run_command", {"command": "ls"}), ("run_command", {"command": "git log --oneline"})]),
    2: ("", [("write_file", {"path": "greeting.txt", "content": "good day\n"})]),
    3: ("", [("finish", {"summary": "written"})]),
    4: ("The check wants another word.", [("edit_file", {"path": "greeting.txt", "old_text": "good day", "new_text": "hello"})]),
    5: ("", [("finish", {"summary": "mended"})]),
}


class BuiltInAgentTest(unittest.TestCase):
    def test_it_does_its_work_with_every_vendor(self):
        box = Sandbox()
        self.addCleanup(box.close)
        vendors = Vendors(lambda results: SCRIPT[results])
        self.addCleanup(vendors.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n" + "".join(
            f"  on-{kind.name}: {{runner: llm, models: [{kind.name}/{kind.model}], limits: {{max_turns: 12}}}}\n" for kind in ALL))
        (box.data / "models.yaml").write_text(vendors.models_yaml())
        server = Server(box.data, agents=2, extra=["--log-level", "debug", "--agent-types",
                                                   ",".join(["exec", *(f"on-{kind.name}" for kind in ALL)])]).start()
        self.addCleanup(server.stop)
        runs = {}
        for kind in ALL:
            repository = make_repository(box.root / kind.name)
            server.register(WORKFLOW % (kind.name, kind.name))
            runs[kind.name] = (repository, server.start_run(f"with-{kind.name}", {"repo": str(repository)}))
        for kind in ALL:
            repository, run = runs[kind.name]
            with self.subTest(vendor=kind.name):
                view = server.wait_for_run(run, 120)
                log = ez("logs", run, "write", data=box.data).stdout
                self.assertEqual(view["state"], "succeeded", log[-3000:])
                self.assertEqual(git(repository, "show", f"{view['branch']}:greeting.txt"), "hello\n")
                self.assertIn("the check's result goes back to the model", log)
                self.assertEqual(len(vendors.all[kind.name].seen), len(SCRIPT), "requests were refused")
                pairs.check("`llm` (built in)", kind.name, kind.model, pairs.left_out(server.log, kind.name))


class ImagesTest(unittest.TestCase):
    def test_every_vendor_gets_images_where_it_takes_them_or_a_text(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        script = {0: ["one.png", "two.png"], 2: ["cut.png"], 3: []}
        vendors = Vendors(lambda results: ("", [("read_file", {"path": path}) for path in script[results]] or [("finish", {"summary": "seen"})]))
        self.addCleanup(vendors.close)
        repository = make_repository(box.root / "app")
        for name, data in (("one.png", png(1)), ("two.png", png(2)), ("cut.png", png(3)[:-20])):
            (repository / name).write_bytes(data)
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "images")
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n" + "".join(f"  on-{kind.name}: {{runner: llm, models: [{kind.name}/{kind.model}]}}\n" for kind in ALL))
        (box.data / "models.yaml").write_text(vendors.models_yaml())
        server = Server(box.data, agents=2, extra=["--agent-types", ",".join(f"on-{kind.name}" for kind in ALL)]).start()
        self.addCleanup(server.stop)
        server.register(json.dumps({
            "name": "look", "repository": str(repository), "inputs": {"wish": {"type": "string", "default": f"/ez/pictures/{store(server, png(0))}.png"}},
            "tasks": [{"id": kind.name, "agent": {"type": f"on-{kind.name}"}, "prompt": "Look.", "workspace": "read", "retry": {"max_attempts": 1},
                       "on_failure": "continue"} for kind in ALL]}))
        tasks = {task["id"]: task for task in server.wait_for_run(server.start_run("look"), 120)["tasks"]}
        for name, vendor in vendors.all.items():
            with self.subTest(vendor=name):
                self.assertEqual(tasks[name]["state"], "succeeded", tasks[name]["error"])
                self.assertEqual(len(vendor.seen), len(script) + 1, "one request is refused: the first with an image, or the one with the damaged image")
                last = json.dumps(vendor.seen[-1])
                if getattr(vendor, "against_images", None):
                    self.assertEqual(last.count("this model cannot see images"), 4)
                else:
                    self.assertEqual(vendor.images(vendor.seen[-1]), [png(0), png(1), png(2)])
                    self.assertEqual(last.count("the provider has refused the request with it"), 1)

    def test_clients_of_every_dialect_and_what_the_gateway_remembers(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        vendors = Vendors(lambda _: ("Seen.", []))
        self.addCleanup(vendors.close)
        box.data.mkdir()
        (box.data / "models.yaml").write_text(vendors.models_yaml().replace("  mistral: {", "  mistral: {traits: {images: false}, "))
        server = Server(box.data).start()
        self.addCleanup(server.stop)
        data = base64.b64encode(png(1, 1280, 720)).decode()
        url = "data:image/png;base64," + data

        def requests(model: str, text: str) -> dict[str, dict]:
            return {"/v1/messages": {"model": model, "max_tokens": 100, "messages": [{"role": "user", "content": [
                        {"type": "text", "text": text}, {"type": "image", "source": {"type": "base64", "media_type": "image/png", "data": data}}]}]},
                    "/v1/chat/completions": {"model": model, "messages": [{"role": "user", "content": [
                        {"type": "text", "text": text}, {"type": "image_url", "image_url": {"url": url}}]}]},
                    "/v1/responses": {"model": model, "input": [{"role": "user", "content": [
                        {"type": "input_text", "text": text}, {"type": "input_image", "image_url": url}]}]},
                    f"/v1beta/models/{quote(model, safe='')}:generateContent": {"contents": [{"role": "user", "parts": [
                        {"text": text}, {"inlineData": {"mimeType": "image/png", "data": data}}]}]}}

        for name, text, sees, refusals in (("anthropic", "Look.", True, 0), ("gemini", "Look.", True, 0), ("mistral", "Look.", False, 0), ("deepseek", "Look.", False, 1),
                                           ("local", "It says: image input is not supported.", False, 4)):
            vendor = vendors.all[name]
            for path, body in requests(f"{name}/{vendor.model}", text).items():
                with self.subTest(vendor=name, path=path):
                    client = Client(server.url, (box.data / "token").read_text().strip())
                    client.post(path, body)
                    self.assertEqual(vendor.images(vendor.seen[-1]), [png(1, 1280, 720)] if sees else [])
                    self.assertEqual("images" in client.dropped, not sees)
            self.assertEqual(len(vendor.seen), 4 + refusals, name)
        counted = client.post("/v1/messages/count_tokens", requests("gemini/gemini-3.8-flash", "Look.")["/v1/messages"])
        self.assertTrue(1196 < counted["input_tokens"] < 1250, counted)


class Client:
    """A client of some dialect that gives back what it got, as it got it."""

    def __init__(self, url: str, token: str):
        self.url, self.token, self.turns, self.dropped = url, token, [], set()

    def post(self, path: str, body: dict) -> dict:
        request = urllib.request.Request(self.url + path, json.dumps(body).encode(),
                                         {"Authorization": "Bearer " + self.token, "Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                self.dropped |= set(filter(None, answer.headers.get("ez-dropped", "").split(", ")))
                return json.loads(answer.read())
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{path}: {error.code} {error.read().decode()[:500]}") from None


class Messages(Client):
    def ask(self, model: str, text: str) -> list:
        if text and self.turns:  # behind the results, in the same turn
            self.turns[-1]["content"].append({"type": "text", "text": text})
        elif text:
            self.turns.append({"role": "user", "content": text})
        answer = self.post("/v1/messages", {
            "model": model, "max_tokens": 1000, "temperature": 0.2, "system": "Be brief.", "messages": self.turns,
            "tools": [{"name": "look", "input_schema": {"type": "object"}}]})
        self.turns.append({"role": "assistant", "content": answer["content"]})
        return [(block["id"], block["input"]) for block in answer["content"] if block["type"] == "tool_use"]

    def results(self, calls: list):
        self.turns.append({"role": "user", "content": [{"type": "tool_result", "tool_use_id": ident, "content": "seen"} for ident, _ in calls]})


class Chat(Client):
    def ask(self, model: str, text: str) -> list:
        if text:
            self.turns.append({"role": "user", "content": text})
        answer = self.post("/v1/chat/completions", {
            "model": model, "messages": [{"role": "system", "content": "Be brief."}, *self.turns], "temperature": 0.2, "store": False,
            "tools": [{"type": "function", "function": {"name": "look", "parameters": {"type": "object"}}}]})
        message = answer["choices"][0]["message"]
        self.turns.append(message)
        calls = message.get("tool_calls") or []
        assert answer["choices"][0]["finish_reason"] == ("tool_calls" if calls else "stop"), answer
        return [(call["id"], json.loads(call["function"]["arguments"])) for call in calls]

    def results(self, calls: list):
        self.turns += [{"role": "tool", "tool_call_id": ident, "content": "seen"} for ident, _ in calls]


class Responses(Client):
    def ask(self, model: str, text: str) -> list:
        if text:
            self.turns.append({"role": "user", "content": text})
        answer = self.post("/v1/responses", {
            "model": model, "instructions": "Be brief.", "store": False, "include": ["reasoning.encrypted_content"],
            "prompt_cache_key": "k", "tools": [{"type": "function", "name": "look", "parameters": {"type": "object"}}],
            "input": [{"role": "developer", "content": "The sandbox is closed."}, *self.turns]})
        self.turns += answer["output"]
        return [(item["call_id"], json.loads(item["arguments"])) for item in answer["output"] if item["type"] == "function_call"]

    def results(self, calls: list):
        self.turns += [{"type": "function_call_output", "call_id": ident, "output": "seen"} for ident, _ in calls]


class Gemini(Client):
    def ask(self, model: str, text: str) -> list:
        if text:
            self.turns.append({"role": "user", "parts": [{"text": text}]})
        answer = self.post(f"/v1beta/models/{self.names[model]}:generateContent", {
            "contents": self.turns, "systemInstruction": {"parts": [{"text": "Be brief."}]}, "generationConfig": {"temperature": 0.2},
            "tools": [{"functionDeclarations": [{"name": "look", "parameters": {"type": "OBJECT", "properties": {}}}]}]})
        content = answer["candidates"][0]["content"]
        self.turns.append(content)
        return [(part["functionCall"]["id"], part["functionCall"]["args"]) for part in content["parts"] if "functionCall" in part]

    def results(self, calls: list):
        self.turns.append({"role": "user", "parts": [
            {"functionResponse": {"id": ident, "name": "look", "response": {"output": "seen"}}} for ident, _ in calls]})


CLIENTS = [Messages, Chat, Responses, Gemini]


class ClientsTest(unittest.TestCase):
    """Two calls at once, then one, then the person goes on."""

    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.vendors = Vendors(lambda results: ("", [("look", {"at": place}) for place in range(2 if results == 0 else 1)]))
        cls.addClassCleanup(cls.vendors.close)
        cls.box.data.mkdir()
        names = {f"{kind.name}/{kind.model}": f"on-{kind.name}" for kind in ALL}
        (cls.box.data / "models.yaml").write_text(cls.vendors.models_yaml() + "models:\n" + "".join(
            f"  {own}: {{targets: [{target}]}}\n" for target, own in names.items()))
        Gemini.names = names
        cls.server = Server(cls.box.data).start()
        cls.addClassCleanup(cls.server.stop)
        cls.token = (cls.box.data / "token").read_text().strip()

    def turn(self, client: Client, model: str, text: str):
        calls = client.ask(model, text)
        self.assertTrue(calls)
        client.results(calls)

    def test_every_dialect_with_every_vendor(self):
        for kind in ALL:
            for client_kind in CLIENTS:
                with self.subTest(vendor=kind.name, client=client_kind.__name__):
                    client, model = client_kind(self.server.url, self.token), f"{kind.name}/{kind.model}"
                    self.turn(client, model, "Look around.")
                    self.turn(client, model, "")
                    self.turn(client, model, "And now?")

    def test_a_conversation_moves_from_vendor_to_vendor_and_back(self):
        models = [f"{kind.name}/{kind.model}" for kind in ALL]
        for client_kind in CLIENTS:
            for place, model in enumerate(models):
                with self.subTest(client=client_kind.__name__, home=model):
                    client = client_kind(self.server.url, self.token)
                    self.turn(client, model, "Look around.")
                    for other in models[place + 1:] + models[:place]:
                        self.turn(client, other, "")
                    self.turn(client, model, "And now?")


if __name__ == "__main__":
    unittest.main()
