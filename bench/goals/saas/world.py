"""PostgreSQL, Mailpit and localstripe on loopback, and the people and data that checks begin with."""
import contextlib
import os
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from goals.processes import eventually, free_port, run, running
from goals.saas.client import Client

PASSWORD, DELIVERY_S = "plum-Tree-4711", 20
# Its own command listens on every address, and shares one file in /tmp with other instances.
LOCALSTRIPE = """import sys, aiohttp.web, localstripe.server as server
type(server.store).dump_to_disk = lambda self: None
aiohttp.web.run_app(server.app, host="127.0.0.1", port=int(sys.argv[1]))"""


def program(name: str) -> str:
    folders = [*map(str, sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)), os.environ["PATH"]]
    return shutil.which(name, path=os.pathsep.join(folders)) or sys.exit(f"the judge needs `{name}` on PATH")


def start_postgres(stack: contextlib.ExitStack) -> str:
    folder, port = stack.enter_context(tempfile.TemporaryDirectory()), free_port()
    if user := "nobody" if os.getuid() == 0 else None:
        shutil.chown(folder, user)
    run([program("initdb"), "--no-sync", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--no-locale", folder], user=user, cwd=folder)
    stack.enter_context(running([program("postgres"), "-F", "-D", folder, "-k", folder, "-h", "127.0.0.1", "-p", str(port)], port, user=user, cwd=folder))
    url = f"postgres://postgres:postgres@127.0.0.1:{port}/postgres"
    eventually(lambda: subprocess.run([program("pg_isready"), "-qd", url]).returncode == 0, 60)
    return url


def new_address() -> str:
    return f"p{secrets.token_hex(6)}@example.org"


class World:
    """The services run until `stack` closes. `stage` is the version of the product that is being judged, from 1."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        smtp, mail, stripe, self.port = (free_port() for _ in range(4))
        self.stage, self.url, self.database = 1, f"http://127.0.0.1:{self.port}", start_postgres(stack)
        stack.enter_context(running([program("mailpit"), "--smtp", f"127.0.0.1:{smtp}", "--listen", f"127.0.0.1:{mail}", "--smtp-disable-rdns"], mail,
                                    env={"MP_DISABLE_VERSION_CHECK": "true"}))
        stack.enter_context(running([sys.executable, "-c", LOCALSTRIPE, str(stripe)], stripe))
        key, secret = f"sk_test_{secrets.token_hex(12)}", f"whsec_{secrets.token_hex(16)}"
        self.mailpit, self.stripe = Client(f"http://127.0.0.1:{mail}"), Client(f"http://127.0.0.1:{stripe}", {"Authorization": f"Bearer {key}"})
        self.stripe.ok("POST", "/v1/plans", id="monthly", amount=2900, currency="usd", interval="month", product={"name": "Tally"})
        self.stripe.ok("POST", "/_config/webhooks/tally", url=f"{self.url}/webhooks/stripe", secret=secret)
        self.variables = {"PORT": str(self.port), "BASE_URL": self.url, "DATABASE_URL": self.database, "SESSION_SECRET": secrets.token_hex(32),
                          "SMTP_URL": f"smtp://127.0.0.1:{smtp}", "STRIPE_API_URL": self.stripe.url, "STRIPE_SECRET_KEY": key,
                          "STRIPE_WEBHOOK_SECRET": secret, "STRIPE_PLAN_ID": "monthly"}

    def mailed(self, address: str, pattern: str) -> re.Match[str]:
        def search() -> re.Match[str] | None:
            found = self.mailpit.ok("GET", f"/api/v1/search?query=to:{address}")["messages"]
            mails = [self.mailpit.ok("GET", f"/api/v1/message/{one['ID']}") for one in found]
            return re.search(pattern, "\n".join(mail[part] for mail in mails for part in ("Subject", "Text", "HTML")))
        match: re.Match[str] | None = eventually(search, DELIVERY_S)
        assert match, f"no mail with {pattern}"
        return match

    def token(self, address: str, page: str) -> str:
        return self.mailed(address, rf"{re.escape(self.url)}/{page}/([\w.~-]*[\w-])")[1]

    def card(self, number: str = "4242424242424242") -> str:
        return str(self.stripe.ok("POST", "/v1/payment_methods", type="card", card={"number": number, "exp_month": 1, "exp_year": 2050, "cvc": "123"})["id"])

    def subscriptions(self) -> set[str]:
        return {one["id"] for one in self.stripe.ok("GET", "/v1/subscriptions?status=active&limit=100")["data"]}

    def done(self, finished: bool) -> dict[str, Any]:
        return {"done": finished} if self.stage < 3 else {"status": "done" if finished else "todo"}

    def assigned(self, user: Any) -> dict[str, Any]:
        return {"assignee_id": user} if self.stage < 3 else {"assignee_ids": [] if user is None else [user]}


class Person(Client):
    def __init__(self, world: World) -> None:
        super().__init__(world.url)
        self.email = new_address()
        self.ok("POST", "/api/signup", email=self.email, password=PASSWORD, name="Zoë O'Neil")
        self.id = self.ok("GET", "/api/me")["id"]


class Team:
    """An organization with its owner, one project and one task. `org`, `project`, `tasks` and `task` are paths of the API."""

    def __init__(self, world: World) -> None:
        self.world, self.owner = world, Person(world)
        self.org = self.create("/api/orgs", name="Acme")
        self.project = self.create(f"{self.org}/projects", name="Harbour")
        self.tasks = f"{self.project}/tasks"
        self.task = self.create(self.tasks, title="Paint the pier")

    def create(self, path: str, **body: Any) -> str:
        return f"/api/{path.rpartition('/')[2]}/{self.owner.ok('POST', path, **body)['id']}"

    def invite(self, address: str, role: str = "member") -> str:
        return f"{self.org}/invitations/{self.owner.ok('POST', f'{self.org}/invitations', email=address, role=role)['id']}"

    def accept(self, person: Person) -> None:
        person.ok("POST", "/api/invitations/accept", token=self.world.token(person.email, "invite"))

    def add(self, role: str) -> Person:
        person = Person(self.world)
        self.invite(person.email, role)
        self.accept(person)
        return person

    def member(self, person: Person) -> str:
        return f"{self.org}/members/{person.id}"

    def plan(self) -> str:
        return str(self.owner.ok("GET", self.org)["plan"])

    def upgrade(self) -> str:
        """The id of the subscription at Stripe."""
        before = self.world.subscriptions()
        self.owner.ok("POST", f"{self.org}/subscription", payment_method=self.world.card())
        added = self.world.subscriptions() - before
        assert len(added) == 1 and self.plan() == "pro", f"{len(added)} new subscriptions"
        return added.pop()
