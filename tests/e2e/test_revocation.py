"""What came from an account or an API key ends with it: credentials, open requests, schedules and triggers."""
import http.client
import json
import sqlite3
import subprocess
import threading
import unittest
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from clusters import ClusterCase
from harness import EZ, PATIENCE, Problem, ez, wait_until
from llm_provider import SECRET, Provider, messages_stream
from people import PASSWORD, Client, TeamTest, invite
from secure_server import SecureCase

WAITS = json.dumps({"name": "waits", "tasks": [{"id": "work", "run": "true", "timeout": {"heartbeat": "10m"}}]})
YEARLY = {"workflow": "waits", "cron": "0 0 1 1 *"}
ORDERS = {"workflow": "waits", "topic": "orders"}
QUESTION = {"model": "scripted-1", "max_tokens": 20, "stream": True, "messages": [{"role": "user", "content": "Hello"}]}


def begin(case: unittest.TestCase, url: str, token: str, path: str, body: dict | None = None, unsent: int = 0) -> http.client.HTTPConnection:
    """A request whose answer has not been read. `unsent`: so many bytes of its body never come."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=PATIENCE)
    case.addCleanup(connection.close)
    text = json.dumps(body) if body is not None else ""
    connection.request("GET" if body is None else "POST", path, text, {
        "Authorization": "Bearer " + token, "Accept": "text/event-stream", "Content-Type": "application/json",
        "Content-Length": str(len(text) + unsent)})
    return connection


def stream(case: unittest.TestCase, url: str, token: str, path: str) -> http.client.HTTPResponse:
    answer = begin(case, url, token, path).getresponse()
    case.assertEqual(answer.status, 200, path)
    return answer


def rest_of(answer: http.client.HTTPResponse) -> bytes:
    """Until the server ends it. Heartbeats keep the socket's own timeout from ever coming."""
    pieces: list[bytes] = []
    wait_until(lambda: pieces.append(answer.read1()) or not pieces[-1], "the end of the stream", pause_s=0)
    return b"".join(pieces)


def token_of(client: Client) -> str:
    return client.headers["Authorization"].split()[1]


class Revocation(TeamTest):
    def setUp(self) -> None:
        super().setUp()
        self.answering = threading.Event()
        self.answering.set()
        self.provider = Provider([("finish", {})], lambda *turn: self.answering.wait(PATIENCE) and messages_stream(*turn))
        self.addCleanup(self.provider.close)
        self.addCleanup(self.answering.set)
        self.server.wrapper = ["env", "EZ_TEST_KEY=" + SECRET]
        self.server.extra = ["--models", self.provider.configure(self.box.root)]
        self.server.start()
        self.server.register(WAITS)
        self.server.call("POST", "/v1/accounts", {"name": "ci", "kind": "service", "roles": ["admin"]})

    def ez(self, *arguments: str) -> str:
        return self.output(ez(*arguments, data=self.box.data))

    def key(self, maker: Client | None = None) -> Client:
        return Client(self.server, (maker or self.server).call("POST", "/v1/keys", {"account": "ci"})["key"])

    def leave_things(self, maker: Client, name: str) -> dict:
        maker.post(f"/v1/schedules/{name}", **YEARLY)
        maker.post(f"/v1/triggers/{name}", **ORDERS)
        provider = next(iter(self.server.call("GET", "/v1/providers")["items"]))["name"]
        return maker.post("/v1/gateway-keys", provider=provider)

    def state_of(self, name: str, gateway_key: dict) -> tuple[bool, bool, int]:
        """Whether its schedule and its trigger are paused, and what the gateway says to its key."""
        return (self.server.call("GET", f"/v1/schedules/{name}")["state"] == "paused", self.server.call("GET", f"/v1/triggers/{name}")["paused"],
                begin(self, self.server.url, gateway_key["key"], "/v1/messages", QUESTION).getresponse().status)

    def test_all_that_came_from_a_removed_person_is_named_and_ends(self) -> None:
        ada, bob = invite(self.server, "ada", "admin"), invite(self.server, "bob", "admin")
        child = self.key(ada)
        grandchild = self.key(child)
        hers, of_her_key, his = self.leave_things(ada, "hers"), self.leave_things(grandchild, "far"), self.leave_things(bob, "his")
        invitation = ada.post("/v1/accounts", name="eve", roles=["admin"])["invitation"]
        self.assertEqual(self.state_of("hers", hers), (False, False, 200))
        said = self.ez("account", "remove", "ada")
        for text in (hers["id"], of_her_key["id"], token_of(child)[:16] + " of ci", token_of(grandchild)[:16], "schedules paused: far, hers",
                     "triggers paused: far, hers", "invitations revoked: eve"):
            self.assertIn(text, said)
        self.assertNotIn(his["id"], said)
        for _ in range(2):
            self.assertEqual([self.state_of("hers", hers), self.state_of("far", of_her_key), self.state_of("his", his)],
                             [(True, True, 401), (True, True, 401), (False, False, 200)])
            for client in (ada, child, grandchild):
                self.refused("UNAUTHENTICATED", client.me)
            self.refused("SIGN_IN_FAILED", self.stranger.post, "/v1/signin/invitation", invitation=invitation, password=PASSWORD)
            self.server.kill()
            self.server.start()
        self.assertIn("user:ada was removed", self.ez("trigger", "show", "hers"))
        self.assertIn("user:ada was removed", self.ez("schedule", "show", "hers"))

        bob.post("/v1/schedules/hers/resume")
        self.ez("trigger", "resume", "hers")
        invite(self.server, "ada", "admin")
        self.server.stop()
        self.server.start()
        self.assertEqual(self.state_of("hers", hers), (False, False, 401))
        ended = json.loads(self.ez("account", "remove", "bob", "--json"))["ended"]
        self.assertEqual([one["name"] for one in ended["schedules"]], ["hers", "his"])

    def test_a_revoked_key_takes_only_what_came_from_it(self) -> None:
        leaked, other = self.key(), self.key()
        child = self.key(leaked)
        made, kept = self.leave_things(leaked, "made"), self.leave_things(other, "kept")
        leaked.post("/v1/schedules/moved", **YEARLY)
        other.post("/v1/schedules/moved", **YEARLY)
        self.server.kill()
        self.server.start()
        ended = json.loads(self.ez("key", "revoke", token_of(leaked), "--json"))["ended"]
        named = [{"name": "made", "namespace": "default"}]
        self.assertEqual((ended["schedules"], ended["triggers"]), (named, named))
        self.assertEqual([one["id"] for one in ended["api_keys"] + ended["gateway_keys"]], [token_of(child)[:16], made["id"]])
        self.assertEqual([self.state_of("made", made), self.state_of("kept", kept)], [(True, True, 401), (False, False, 200)])
        self.refused("UNAUTHENTICATED", child.me)
        self.assertEqual([one["id"] for one in other.call("GET", "/v1/keys")["items"]], [token_of(other)[:16]])
        self.refused("CREDENTIAL_NOT_FOUND", other.post, f"/v1/keys/{token_of(leaked)[:16]}/rotate")

        other.post(f"/v1/keys/{token_of(other)[:16]}/rotate", overlap_s=0)  # an expiry ends nothing else
        self.server.stop()
        self.server.start()
        self.assertEqual(self.state_of("kept", kept), (False, False, 200))

    def test_disabling_suspends_api_keys_and_ends_the_rest(self) -> None:
        ada = invite(self.server, "ada", "admin")
        child, hers = self.key(ada), self.leave_things(ada, "hers")
        self.assertIn("schedules paused: hers", self.ez("account", "set", "ada", "--disable"))
        self.assertIn("user:ada is disabled", self.refused("UNAUTHENTICATED", child.me))
        self.assertIn("suspended", self.ez("key", "list"))
        self.ez("account", "set", "ada", "--enable")
        self.assertEqual((child.me()["principal"], self.state_of("hers", hers)), ("service:ci", (True, True, 401)))

    def test_a_crash_in_the_middle_of_a_removal_is_made_up_for_at_the_start(self) -> None:
        hers = self.leave_things(invite(self.server, "ada", "admin"), "hers")
        self.server.kill()
        database = sqlite3.connect(self.box.data / "identity.db")
        database.executescript("DELETE FROM accounts WHERE id = 'ada'; DELETE FROM sessions;")
        database.close()
        self.server.start()
        self.assertEqual(self.state_of("hers", hers), (True, True, 401))

    def test_open_requests_of_every_kind_end(self) -> None:
        key, url = self.key(), self.server.url
        token, gateway_key = token_of(key), self.leave_things(key, "made")["key"]
        run = self.server.start_run("waits")
        agent = key.post("/v1/agents", name="by-hand", type="exec")["agent"]
        [item] = key.post("/v1/work", agent=agent, want=1, wait_ms=30_000)["tasks"]
        log = f"/v1/runs/{run}/tasks/work/attempts/1/logs"
        self.server.call("POST", f"{log}?fence={item['fence']}&offset=0", raw=b"first line\n")
        self.answering.clear()
        waiting = [begin(self, url, token, "/v1/queues/later/take", {"wait_ms": 60_000}),
                   begin(self, url, token, "/v1/work", {"agent": agent, "want": 1, "wait_ms": 30_000}),
                   begin(self, url, token, "/v1/runs", {"workflow": "waits"}, unsent=1),
                   begin(self, url, token, "/v1/messages", QUESTION)]
        of_gateway_key = begin(self, url, gateway_key, "/v1/messages", QUESTION)
        streams = [stream(self, url, token, path) for path in ("/v1/events", f"/v1/runs/{run}/events", log, "/v1/queues/later/events")]
        stays = stream(self, url, token_of(self.key()), "/v1/queues/later/events")
        follower = subprocess.Popen([EZ, "logs", "-f", run, "work", "--server", url], env={**self.laptop.env, "EZ_TOKEN": token},
                                    text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(follower.kill)
        self.assertIn("first line", follower.stdout.readline())
        wait_until(lambda: self.provider.requests, "the call of the model")

        self.ez("key", "revoke", token)
        self.server.call("POST", "/v1/queues/later/messages", {"messages": [{"payload": "afterwards"}]})
        self.assertEqual([connection.getresponse().status for connection in waiting[:3]], [401] * 3)
        for connection in (waiting[3], of_gateway_key):
            self.assertIn(connection.getresponse().status, (401, 403))
        for answer in streams:
            self.assertNotIn(b"afterwards", rest_of(answer))
        self.assertIn("UNAUTHENTICATED", follower.communicate(timeout=PATIENCE)[1])
        wait_until(lambda: b"afterwards" in stays.readline(), "the message in the stream of another key")
        self.assertEqual(len(self.server.call("POST", "/v1/queues/later/take", {"wait_ms": 20_000})["deliveries"]), 1)

    def test_a_stream_ends_with_its_session_or_its_role(self) -> None:
        run = self.server.start_run("waits")
        ada, bob = invite(self.server, "ada", "viewer"), invite(self.server, "bob", "viewer@default")
        hers, his = (stream(self, self.server.url, token_of(person), f"/v1/runs/{run}/events") for person in (ada, bob))
        for opened in (hers, his):
            wait_until(lambda opened=opened: b"snapshot" in opened.readline(), "the start of the stream")
        ada.post("/v1/me/signout")
        self.assertNotIn(b"snapshot", rest_of(hers))
        self.ez("account", "set", "bob", "--role", "viewer@other")
        self.assertNotIn(b"snapshot", rest_of(his))

        self.serve("signin: {session: 3s}")
        brief = [token_of(invite(self.server, "eve", "viewer")), self.server.call("POST", "/v1/keys", {"account": "ci", "ttl_s": 3})["key"]]
        with ThreadPoolExecutor() as pool:
            for seen in pool.map(rest_of, [stream(self, self.server.url, token, f"/v1/runs/{run}/events") for token in brief]):
                self.assertIn(b"snapshot", seen)


class JoinTokens(SecureCase):
    def test_an_unused_join_token_ends_with_who_made_it(self) -> None:
        server = self.serve()
        self.ez("account", "add", "ops", "--service", "--role", "admin")
        as_ops = {"Authorization": "Bearer " + self.ez("key", "create", "ops")}
        used, unused = (server.call("POST", "/v1/tls/workers", {"name": name}, as_ops)["token"] for name in ("far", "spare"))
        self.work("--join", used)
        wait_until(lambda: server.call("GET", "/v1/agents")["items"], "the worker")
        ended = json.loads(self.ez("account", "remove", "ops", "--json"))["ended"]
        self.assertEqual((ended["join_tokens"], ended["kept_workers"]), (["spare"], ["far"]))
        self.refused("UNAUTHENTICATED", "agent", "--server", server.url, "--name", "spare", "--join", unused)
        self.assertIn("said over TLS", self.play())


class InACluster(ClusterCase):
    def test_the_next_leader_knows_what_came_from_a_key(self) -> None:
        self.cluster.start(2)
        first, [second] = self.cluster.leader(), self.cluster.followers()
        first.call("POST", "/v1/workflows", {"source": WAITS})
        first.call("POST", "/v1/accounts", {"name": "ci", "kind": "service", "roles": ["admin"]})
        key = first.call("POST", "/v1/keys", {"account": "ci"})["key"]
        as_ci = {"Authorization": "Bearer " + key}
        child = first.call("POST", "/v1/keys", {"account": "ci"}, as_ci)["key"]
        first.call("POST", "/v1/schedules/made", YEARLY, as_ci)
        first.call("POST", "/v1/triggers/made", ORDERS, as_ci)
        first.ez("cluster", "step-down")
        self.assertIs(self.cluster.leader(), second)
        relayed = stream(self, first.url, child, "/v1/events")
        said = first.ez("key", "revoke", key)
        for text in ("schedules paused: made", "triggers paused: made", child[:16]):
            self.assertIn(text, said)
        rest_of(relayed)
        with self.assertRaisesRegex(Problem, "UNAUTHENTICATED"):
            first.call("GET", "/v1/runs", None, {"Authorization": "Bearer " + child})


if __name__ == "__main__":
    unittest.main()
