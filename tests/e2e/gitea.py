"""A real Gitea with the private repository ada/app, which the account `bot` administers and `mallory` may read."""
import base64
import getpass
import html
import json
import re
import subprocess
import sys
import urllib.error
import urllib.request
from datetime import datetime, timezone
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urljoin

from conda import conda_prefix
from harness import ROOT

sys.path.append(str(ROOT / "tests/servers"))
from processes import Process, answers, free_port, wait_until  # noqa: E402

PASSWORD = "password-of-tests"
SETTINGS = """RUN_USER = {user}
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
ROOT_URL = http://127.0.0.1:{port}/
DISABLE_SSH = true
LFS_START_SERVER = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_TIMEOUT = 30000
SQLITE_JOURNAL_MODE = WAL
[security]
INSTALL_LOCK = true
PASSWORD_HASH_ALGO = pbkdf2_v1
[indexer]
ISSUE_INDEXER_TYPE = db
[webhook]
ALLOWED_HOST_LIST = loopback
DELIVER_TIMEOUT = 60
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
"""


class Gitea:
    kind = "gitea"

    def __init__(self, folder: Path) -> None:
        self.command = [str(conda_prefix("gitea=1.25.5") / "bin/gitea"), "-w", str(folder), "-c", str(folder / "app.ini")]
        folder.mkdir()
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.address = self.clone = self.url + "/ada/app"
        (folder / "app.ini").write_text(SETTINGS.format(user=getpass.getuser(), port=self.port))
        self.process = Process([*self.command, "web"], folder / "gitea.log", {"HOME": str(folder), "USER": getpass.getuser()})

    def start(self) -> None:
        self.process.start()
        wait_until(lambda: self.process.check() or answers(self.port), "Gitea")
        subprocess.run([*self.command, "admin", "user", "create", "--admin", "--username", "ada", "--password", PASSWORD,
                        "--email", "ada@example.test"], check=True, capture_output=True, env=self.process.env)
        self.call("POST", "/user/repos", {"name": "app", "auto_init": True, "private": True, "default_branch": "main"})
        for name, right in (("bot", "admin"), ("mallory", "read")):
            self.call("POST", "/admin/users", {"username": name, "email": f"{name}@example.test", "password": PASSWORD, "must_change_password": False})
            self.call("PUT", f"~/collaborators/{name}", {"permission": right})
        self.token = self.call("POST", "/users/bot/tokens", {"name": "ez", "scopes": ["write:repository", "write:issue", "read:user"]}, "bot")["sha1"]

    def fail_job(self, line: str) -> None:
        """Takes the next job of Gitea Actions by the protocol of its runners, and fails it with that log."""
        headers = {"Content-Type": "application/json"}

        def ask(name: str, body: Any) -> Any:
            request = urllib.request.Request(f"{self.url}/api/actions/runner.v1.RunnerService/{name}", json.dumps(body).encode(), headers)
            with urllib.request.urlopen(request, timeout=90) as answer:
                return json.load(answer)

        token = self.call("POST", "~/actions/runners/registration-token")["token"]
        runner = ask("Register", {"name": "runner", "token": token, "labels": ["here"]})["runner"]
        headers |= {"x-runner-uuid": runner["uuid"], "x-runner-token": runner["token"]}
        task: dict[str, Any] = {}
        wait_until(lambda: task.update(ask("FetchTask", {}).get("task", {})) or bool(task), "a job")
        now = datetime.now(timezone.utc).isoformat()
        ask("UpdateLog", {"taskId": task["id"], "rows": [{"time": now, "content": line}], "noMore": True})
        ask("UpdateTask", {"state": {"id": task["id"], "result": "RESULT_FAILURE", "stoppedAt": now}})

    def attach(self, issue: int, name: str, data: bytes, user: str = "ada") -> str:
        """The id of the attachment."""
        form = f'--end\r\nContent-Disposition: form-data; name="attachment"; filename="{name}"\r\n\r\n'.encode() + data + b"\r\n--end--\r\n"
        request = urllib.request.Request(f"{self.url}/api/v1/repos/ada/app/issues/{issue}/assets", form, {
            "Content-Type": "multipart/form-data; boundary=end", "Authorization": "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()})
        with urllib.request.urlopen(request, timeout=90) as answer:
            return json.load(answer)["uuid"]

    def browser(self, user: str) -> urllib.request.OpenerDirector:
        """One in which that user has signed in."""
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
        with browser.open(self.url + "/user/login", timeout=90) as form:
            token = re.findall(r'name="_csrf" value="([^"]*)"', form.read().decode())[0]
        browser.open(self.url + "/user/login", urlencode({"_csrf": token, "user_name": user, "password": PASSWORD}).encode(), timeout=90).close()
        return browser

    def page(self, address: str, user: str) -> bytes:
        with self.browser(user).open(urljoin(self.url, address), timeout=90) as answer:
            return answer.read()

    def press_revert(self, commit: str) -> None:
        """Sends the form of the Revert button as Gitea fills it in."""
        browser, address = self.browser("ada"), f"{self.address}/_cherrypick/{commit}/main"
        with browser.open(address + "?cherry-pick-type=revert", timeout=90) as answer:
            page = answer.read().decode()
        form = dict(re.findall(r'name="(_csrf|last_commit|revert|commit_summary)"[^>]* value="([^"]*)"', page))
        form |= {"commit_choice": "direct", "commit_message": html.unescape(re.findall(r'name="commit_message"[^>]*>([^<]*)', page)[0])}
        browser.open(address, urlencode(form).encode(), timeout=90).close()

    def merge(self, number: int, way: str = "merge", **options: Any) -> None:
        """Waits while Gitea looks for conflicts. After a push it can begin with that when it has called the request mergeable already."""
        def is_accepted() -> bool:
            try:
                self.call("POST", f"~/pulls/{number}/merge", {"Do": way, **options})
            except AssertionError as refusal:
                if "Please try again later" not in str(refusal):
                    raise
                return False
            return True

        wait_until(is_accepted, "Gitea's search for conflicts", 90)

    def call(self, method: str, path: str, body: Any = None, user: str = "ada") -> Any:
        request = urllib.request.Request(
            self.url + "/api/v1" + path.replace("~", "/repos/ada/app"), body and json.dumps(body).encode(), method=method,
            headers={"Content-Type": "application/json", "Authorization": "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()})
        try:
            with urllib.request.urlopen(request, timeout=90) as answer:
                return json.loads(answer.read() or "null")
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{method} {path}: {error.code} {error.read()!r}") from None
