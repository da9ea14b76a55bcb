"""A small product with a page, and agents on a scripted model that build it and try it in real Chromium."""
import hashlib
import json
from pathlib import Path

import browser_tools
from goal_models import ModelGoalCase, shell
from harness import git, wait_until
from scripted_agents import writes
from talking import LONG

SERVER = """
const fs = require('fs');
const notes = [];
require('http').createServer(async (request, answer) => {
  console.log('served', request.method, request.url);
  let body = '';
  for await (const part of request) body += part;
  if (request.url === '/notes' && request.method === 'POST') {
    if (notes.includes(body)) answer.statusCode = 409;
    else notes.push(body);
    return answer.end();
  }
  if (request.url === '/notes') return answer.end(JSON.stringify(notes));
  answer.statusCode = { '/': 200, '/broken': 500 }[request.url] ?? 404;
  answer.setHeader('content-type', 'text/html');
  answer.end(request.url === '/' ? fs.readFileSync('page.html') : '');
}).listen(process.env.PORT);
"""
EMPTY = '<html lang="en"><title>Notes</title><h1>Notes</h1>'
FORM = EMPTY + """<label>Note <input></label><button id="add">Add</button><ul></ul><script>
add.onclick = async () => {
  const text = document.querySelector('input').value;
  if ((await fetch('/notes', { method: 'POST', body: text })).ok) document.querySelector('ul').append(Object.assign(document.createElement('li'), { textContent: 'Saved ' + text }));
};
</script>"""
DEAD_BUTTON = FORM.replace("add.onclick", "add.onblink")
ADDS = "Scenario adds. A visitor adds a note, and sees it in the list."
FILES = {"server.js": SERVER, "page.html": EMPTY, "package.json": json.dumps({"scripts": {"start": "node server.js"}})}


def page(text):
    return [shell(writes({"page.html": text}))]


BUILT = [("finish", {"summary": "Built."})]  # later tasks are told this, so it has no number of a turn


def word_of(scenario):
    return "q" + hashlib.sha256(scenario.encode()).hexdigest()[8:15]


def adding(button="Add", scenario=ADDS):
    note = f"it's `{word_of(scenario)}`"
    return [("browser_navigate", {"url": "/"}), ("browser_type", {"target": "input", "text": note}),
            ("browser_click", {"target": f"role=button[name='{button}']"}), ("browser_verify_text_visible", {"text": "Saved " + note})]


class AcceptanceCase(ModelGoalCase):
    def shown_folders(self):
        return [Path(path) for path in browser_tools.shown().split(",")]

    def verdict(self, word, reason="As seen."):
        output = {"verdict": word, "reason": reason}
        if self.agent == "builtin":
            return [("finish", {"output": output})]
        return [shell(f"echo '{json.dumps(output)}' > /ez/out/output.json")]

    def commit(self, files):
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "the product")

    def work(self, scripts, *tasks, files=FILES, chosen=False):
        """Plain tasks on the product; their views once none can go on."""
        self.commit(files)
        self.model.scripts = scripts
        if not hasattr(self, "server"):
            self.serve()
        usual = {"agent": {"type": self.agent}, "on_failure": "fail", "retry": {"max_attempts": 1}, "timeout": {"heartbeat": "2m"}}
        # Otherwise the agents of other vendors are tried first, for whom there is no key.
        tasks = [{**task, "accept": {"agent": self.agent, "scenarios": task["accept"]}} if "accept" in task and not chosen else task for task in tasks]
        name = f"a{next(self.numbers)}"
        self.server.register(json.dumps({"name": name, "repository": str(self.repository),
                                         "tasks": [{**usual, "prompt": f"Do {task['id']}.", **task} for task in tasks]}))
        self.run_id = self.server.start_run(name)
        wait_until(lambda: (run := self.server.run(self.run_id))["state"] in ("succeeded", "failed")
                   or any(task["state"] == "conflict" for task in run["tasks"]), "the end of the work", 2 * LONG)
        self.assertEqual(self.model.refused, [])
        return self.tasks()

    def assert_merged(self, task):
        if task["state"] != "succeeded":
            self.fail(f"{task['error']}\n{self.ez('logs', self.run_id, task['id'])}")

    def scripts_on_branch(self):
        paths = git(self.repository, "ls-tree", "-r", "--name-only", f"ez/{self.run_id}", ".ez/acceptance").split()
        return {path: self.merged(path) for path in paths}
