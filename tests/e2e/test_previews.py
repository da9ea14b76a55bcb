"""Previews over the real binary: what is shown, who gets in, what the product learns, and how previews end."""
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlencode

from clusters import ClusterCase
from far_worker import FarWorker, need_namespaces
from forge_case import ForgeCase, script
from github_stand_in import GitHub
from harness import ROOT, Problem, Server, Worker, ez, git, paths_in, wait_until
from people import PASSWORD, invite
from preview_case import PRODUCT, PreviewCase, Viewer, make_shop, shop_workflow
from secure_server import SecureServer

HTML = {"Accept": "text/html"}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def echoed(wire: socket.socket, sent: bytes) -> bytes:
    """Both directions are full at once."""
    sender = threading.Thread(target=wire.sendall, args=(sent,))
    sender.start()
    got = bytearray()
    while len(got) < len(sent) and (piece := wire.recv(1 << 20)):
        got += piece
    sender.join()
    return bytes(got)


def processes_with(word: str) -> list[int]:
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if word.encode() in (process / "cmdline").read_bytes():
                found.append(int(process.name))
        except OSError:
            continue
    return found


class Showing(PreviewCase):
    def test_a_run_and_its_tasks_are_shown_and_stay_out_of_lists(self) -> None:
        self.serve()
        run = self.play("First", "Second")
        branches = git(self.shop, "for-each-ref")
        whole, first = self.view(run), self.view(run, "first", "--no-wait")
        self.assertEqual(self.states(), {run: "running", "first": "stopped"})
        self.assertIn("Second", whole.text())
        self.assertIn("First", first.text("/?say=a+line+of+the+product"))
        self.assertEqual(self.view(run).text("/started"), whole.text("/started"))
        listed = {one["task"]: one for one in json.loads(self.ez("preview", "list", "--json"))["items"]}
        wait_until(lambda: "a line of the product" in self.ez("logs", listed["first"]["preview_run"]), "the product's log")
        self.assertIn(first.address.netloc, self.ez("preview", "list"))

        self.assertIn(first.address.netloc, self.ez("preview", "stop", run, "first"))
        self.assertEqual((first.status(), whole.status()), (403, 200))
        self.ez("preview", "stop", run)
        self.wait_until_none_runs()
        self.assertEqual([one["id"] for one in self.server.call("GET", "/v1/runs")["items"]], [run])
        self.assertEqual([one["name"] for one in self.server.call("GET", "/v1/workflows")["items"]], ["shop"])
        self.assertNotIn("ez-preview", self.ez("report"))
        self.assertEqual(git(self.shop, "for-each-ref"), branches)

        for arguments, words in ((["nine"], "is no run"), (["r99"], "RUN_NOT_FOUND"), ([run, "third"], "has no task third"),
                                 ([listed["first"]["preview_run"]], "has no repository")):
            done = ez("preview", *arguments, data=self.data)
            self.assertEqual((done.returncode > 0, words in done.stderr), (True, True), done.stderr)
        with self.assertRaisesRegex(Problem, "the server's own"):
            self.server.register("name: ez-preview\ntasks: [{id: one, run: 'true'}]")
        with self.assertRaisesRegex(Problem, "started by the server alone"):
            self.server.start_run("ez-preview", {"repository": str(self.shop), "run": run, "workflow": "shop", "started_by": "x"})

    def test_bodies_streams_and_websockets_pass_and_bad_answers_do_not(self) -> None:
        self.serve()
        viewer = self.view(self.play("First"))
        large = os.urandom(24 << 20)
        self.assertEqual(viewer.ask("/echo", method="POST", body=large[:100_000])[1], large[:100_000])
        self.assertEqual(viewer.ask("/echo", method="PUT", body=iter([b"in ", b"chunks"]))[1], b"in chunks")
        with viewer.websocket() as wire:
            self.assertTrue(echoed(wire, large) == large)
        with ThreadPoolExecutor(24) as pool:
            self.assertEqual(set(pool.map(viewer.status, ["/"] * 200)), {200})

        connection = viewer.connect()
        self.addCleanup(connection.close)

        def ask(path: str, method: str = "GET", **headers: str) -> tuple[int, bytes]:
            connection.request(method, path, headers={"Cookie": viewer.cookie, **headers})
            answer = connection.getresponse()
            return answer.status, answer.read()

        def raw(text: str) -> str:
            return "/raw?" + urlencode({"text": text})

        self.assertEqual(ask("/", "HEAD"), (200, b""))
        self.assertEqual(ask(raw("HTTP/1.0 200 OK\r\n\r\nuntil it closes")), (200, b"until it closes"))
        self.assertEqual(ask(raw("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\noneHTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n")), (200, b"one"))
        self.assertEqual(ask("/healthz")[0], 404)
        self.assertEqual(ask("/healthz", Host="localhost")[0], 200)  # a proxy uses one connection for all hosts
        connection.request("GET", "/stream", headers={"Cookie": viewer.cookie})
        self.assertEqual(connection.getresponse().read(6), b"first\n")
        for text in ("no HTTP\r\n\r\n", "", "HTTP/1.1 101 Switching\r\nUpgrade: h2c\r\n\r\n"):
            self.assertEqual(viewer.status(raw(text)), 502, text)
        self.assertIn("First", viewer.text())

    def test_a_product_with_a_list_of_hosts_gets_one_that_it_allows(self) -> None:
        self.serve()
        viewer = self.view(self.play("First", product={"run": f"ALLOWED_HOST=127.0.0.1 {PRODUCT['run']}", "ready": "/"}))
        [origin] = [one["url"].rstrip("/") for one in self.server.call("GET", "/v1/previews")["items"]]
        seen = json.loads(viewer.text("/headers", {"Origin": origin, "Referer": f"{origin}/form"}))
        self.assertEqual([seen.get(name) for name in ("host", "origin", "referer", "x-forwarded-host")],
                         ["127.0.0.1:8080", "http://127.0.0.1:8080", "http://127.0.0.1:8080/form", None])
        for given, wanted in (("http://127.0.0.1:8080/next?a", f"{origin}/next?a"), ("http://127.0.0.1:80801/", "http://127.0.0.1:80801/")):
            self.assertEqual(viewer.ask("/set?" + urlencode({"Location": given}))[0].getheader("Location"), wanted)

    def test_a_frontend_reaches_its_backend(self) -> None:
        self.serve()
        page = "require('http').createServer((_, to) => to.setHeader('content-type', 'text/html').end('http://localhost:8080/v1'))"
        run = shlex.join(["ez-join", "--backend-port", "8080", "--backend-path", "/bytes", "--backend", PRODUCT["run"],
                          "--frontend", f'node -e "{page}.listen($PORT)"'])
        viewer = self.view(self.play("First", product={"run": run}))
        self.assertEqual(viewer.text(), f"http://{viewer.address.netloc}/.backend/v1")
        self.assertIn("First", viewer.text("/.backend/"))
        self.assertEqual(viewer.ask("/.backend/set?Location=/next")[0].getheader("Location"), "/.backend/next")
        with viewer.websocket() as wire:
            self.assertEqual(echoed(wire, b"both ways"), b"both ways")

    def test_a_missing_product_is_named_before_anything_is_prepared(self) -> None:
        self.serve()
        run = self.play("First", environment={"setup": "true"})
        self.ez("env", "rm", "--all")
        self.assertIn("nothing says how the product starts", ez("preview", run, data=self.data).stderr)
        self.assertEqual(paths_in(self.data, "environments/**/commit"), [])

    def test_a_failure_is_shown_as_text_until_the_preview_is_opened_again(self) -> None:
        self.serve()
        broken = self.play("First", product={"run": "echo 'no <script>database</script>'; exit 3"})
        done = ez("preview", broken, data=self.data)
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertRegex(done.stderr, r"(?s)PRODUCT_FAILED.*ended with status 3.*\n    no <script>database")
        viewer = self.view(broken, "--no-wait")
        page = wait_until(lambda: (got := viewer.ask("/", HTML))[0].status == 502 and got[1], "the reason")
        self.assertIn(b"no &lt;script&gt;database", page)

        run = self.play("First")
        viewer = self.view(run)
        self.assertEqual(viewer.status("/crash"), 502)
        wait_until(lambda: b"out of <b>luck</b>" in viewer.ask("/")[1], "the last words")
        self.assertEqual(self.states()[run], "failed")
        self.assertIn("First", self.view(run).text())
        self.assertIn("product", ez("preview", self.play("First", environment={}), data=self.data).stderr)


class Access(PreviewCase):
    def test_only_those_who_may_read_the_run_get_in(self) -> None:
        self.serve()
        run, other = self.play("First", namespace="web"), self.play("Other")
        member, outsider = invite(self.server, "ann", "viewer@web"), invite(self.server, "bob", "maintainer@default")
        with self.assertRaisesRegex(Problem, "RUN_NOT_FOUND"):
            outsider.post(f"/v1/runs/{run}/previews")
        address = member.post(f"/v1/runs/{run}/previews?namespace=web")["ticket_url"]
        theirs = Viewer(outsider.post(f"/v1/runs/{other}/previews")["ticket_url"])
        self.assertEqual([one["run"] for one in outsider.call("GET", "/v1/previews")["items"]], [other])

        stranger = Viewer(address)
        self.assertEqual(stranger.status(f"/.ez/enter?{theirs.address.query}"), 403)
        for headers in ({}, outsider.headers, member.headers, {"Cookie": theirs.enter().cookie}):
            self.assertEqual(stranger.status("/", headers), 403)
        unknown = stranger.ask("/", {"Host": f"{run}-{'0' * 12}.localhost"})
        self.assertEqual((unknown[0].status, unknown[1]), (403, stranger.ask("/")[1]))
        self.assertEqual(self.states()[run], "stopped")

        viewer = Viewer(address).enter()
        self.assertRegex(viewer.set_cookie, r"^ez_preview=\w+; Path=/; HttpOnly; SameSite=Lax$")
        self.assertIn("First", viewer.text("/", {"Cookie": f"{theirs.cookie}; {viewer.cookie}"}))
        with self.assertRaisesRegex(AssertionError, "403"):
            Viewer(address).enter()
        for headers in ({"Origin": f"http://{theirs.address.netloc}"}, {"Sec-Fetch-Site": "same-site", "Sec-Fetch-Dest": "iframe"}):
            self.assertEqual(viewer.status("/", headers), 403)
        with self.assertRaisesRegex(Problem, "PERMISSION_DENIED"):
            member.post(f"/v1/runs/{run}/previews/stop?namespace=web")

        with viewer.websocket() as wire:
            self.ez("account", "logout", "ann")
            self.assertEqual(wire.recv(1), b"")
        self.assertEqual(viewer.status(), 403)

    def test_the_product_gets_nothing_of_ez_and_cannot_set_its_cookies(self) -> None:
        self.serve()
        self.server.call("POST", "/v1/secrets/deploy", {"value": "a-secret-of-the-task"})
        viewer = self.view(self.play(tasks=[{"id": "first", "run": "printf First > title.txt", "secrets": ["deploy"],
                                             "sandbox": {"network": True, "shared_ports": True}}]))
        token = (self.data / "token").read_text().strip()
        self.assertNotRegex(viewer.text("/knows"), "a-secret-of-the-task|ezl_")
        got = viewer.text("/headers", {"Cookie": f"ez_session_7878=one; own=1; {viewer.cookie}; __Host-ez_session=two",
                                       "Authorization": "Bearer " + token, "X-Api-Key": token, "X-Ez-Console": "x"})
        self.assertNotRegex(got, f"{token}|ez_|x-ez")
        self.assertEqual(json.loads(got)["cookie"], "own=1")
        self.assertIn("Bearer of-the-product", viewer.text("/headers", {"Authorization": "Bearer of-the-product"}))
        self.assertEqual(viewer.status("/v1/runs", {"Authorization": "Bearer " + token}), 404)

        cookies = ["ez_preview=x", "=ez_preview=x", "__host-ez_session=x", "ez_session_1=x; Path=/v1", "own=1; domain = localhost; HttpOnly"]
        answer, _ = viewer.ask("/set?" + urlencode([*(("Set-Cookie", one) for one in cookies), ("Clear-Site-Data", '"cookies"')]))
        self.assertEqual(answer.headers.get_all("Set-Cookie"), ["own=1; HttpOnly"])
        self.assertNotIn("Clear-Site-Data", answer.headers)

    def test_a_rule_about_the_workflow_covers_the_log_of_its_preview(self) -> None:
        self.serve(policy={"rules": [{"name": "no-shop", "deny": ["run.read"],
                                      "when": "principal.id == 'user:ann' && resource.workflow == 'shop'"}]})
        own_run = json.loads(self.ez("preview", self.play("First"), "--json"))["preview_run"]
        self.assertEqual(invite(self.server, "bob", "viewer").call("GET", f"/v1/runs/{own_run}")["id"], own_run)
        with self.assertRaisesRegex(Problem, "RUN_NOT_FOUND"):
            invite(self.server, "ann", "viewer").call("GET", f"/v1/runs/{own_run}")
        with self.assertRaisesRegex(Problem, "started by the server alone"):
            self.server.start_run("ez-preview")

    def test_wrong_settings_and_a_server_without_a_domain_say_what_to_do(self) -> None:
        for url in ("https://previews.example.com", "https://*.example.com/path", "*.example.com", "https://*."):
            (self.data / "security.yaml").write_text(json.dumps({"previews": {"url": url}}))
            self.assertIn("such as https://*.previews", ez("up", "--listen", "127.0.0.1:0", data=self.data).stderr)
        self.serve(extra=("--host", "ez.example.com"))
        with self.assertRaisesRegex(Problem, "no domain for previews"):
            self.server.call("POST", f"/v1/runs/{self.play('First')}/previews", {}, {"Host": "ez.example.com"})


@unittest.skipUnless(shutil.which("chromium"), "chromium is not installed")
class InBrowser(PreviewCase):
    def browse(self, console: str, **previews: str) -> None:
        sys.path.insert(0, str(ROOT / "tests/console"))
        from tools import node_packages
        port = free_port()
        self.serve(listen=f"127.0.0.1:{port}", previews={name: f"{value}:{port}" for name, value in previews.items()})
        run = self.play("First", "Second", namespace="web")
        invite(self.server, "ann", "maintainer@web")
        invite(self.server, "bob", "maintainer@default")
        world = {"url": f"http://{console}:{port}", "run": run, "password": PASSWORD, "packages": str(node_packages()),
                 "chromium": shutil.which("chromium")}
        done = subprocess.run(["node", str(Path(__file__).with_name("preview_browser.mjs"))], text=True, capture_output=True,
                              env={**os.environ, "EZ_CONSOLE": json.dumps(world)}, timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual([one["id"] for one in self.server.call("GET", "/v1/runs?namespace=*")["items"]], [run])

    def test_a_page_gets_nothing_of_the_console_or_of_another_preview(self) -> None:
        self.browse("localhost")

    def test_also_when_all_of_them_are_one_site(self) -> None:
        self.browse("ez.team.localhost", url="http://*.team.localhost")


class Bounds(PreviewCase):
    def test_it_stops_when_idle_starts_again_and_expires(self) -> None:
        self.serve(previews={"idle": "1s", "lifetime": "12s", "running": 1})
        run = self.play("First")
        viewer = self.view(run)
        started = viewer.text("/started")
        self.assertIn("CONCURRENCY_FULL", ez("preview", run, "first", data=self.data).stderr)
        self.wait_until_none_runs()
        self.assertNotEqual(viewer.text("/started"), started)
        wait_until(lambda: viewer.status() == 403, "the end of the preview")
        self.wait_until_none_runs()

    def test_memory_is_bounded(self) -> None:
        self.serve(previews={"memory_mb": 128})
        greedy = {"run": "python3 -c 'taken = b\"x\" * (400 << 20)' && exec node product.js"}
        self.assertRegex(ez("preview", self.play("First", product=greedy), data=self.data).stderr, "(?i)PRODUCT_FAILED(?s:.*)memory")

    def test_a_job_gets_the_memory_that_previews_may_have(self) -> None:
        self.serve(previews={"memory_mb": 2100})
        greedy = {"run": "python3 -c 'import signal; taken = b\"x\" * (2200 << 20); signal.pause()'"}
        run = self.play("First", environment={"from": "repository", "product": greedy})
        self.assertIn("allowed are 2100", ez("preview", run, data=self.data).stderr)

    def test_requests_are_bounded(self) -> None:
        self.serve(agents=0)
        worker = Worker(self.server, "one", 2, self.box.root / "workspaces").start()
        self.addCleanup(worker.stop)
        run = self.play("First")
        worker.stop()
        viewer = self.view(run, "--no-wait")
        self.assertIn(b"waits for a free worker", viewer.ask("/", HTML)[1])
        with ThreadPoolExecutor(129) as pool:
            asked = [pool.submit(viewer.status) for _ in range(129)]
            wait_until(lambda: any(one.done() for one in asked), "a refusal")
            worker.start()
            self.assertEqual(sorted(one.result() for one in asked), [200] * 128 + [503])

    def test_previews_leave_half_of_a_worker_to_tasks(self) -> None:
        self.serve(agents=2)
        run = self.play("First")
        self.view(run, "first")
        used = self.view(run)
        started = used.text("/started")
        self.server.register("name: work\ntasks: [{id: each, for_each: '${{ [1, 2, 3] }}', run: 'true'}]")
        self.assertEqual(self.server.wait_for_run(self.server.start_run("work"))["state"], "succeeded")
        self.assertEqual(self.states(), {"first": "stopped", run: "running"})
        self.assertEqual(used.text("/started"), started)

    def test_a_preview_in_use_lets_a_task_have_the_only_slot(self) -> None:
        self.serve(agents=1)
        viewer = self.view(self.play("First"))
        self.server.register("name: work\npriority: low\ntasks: [{id: one, run: 'true'}]")
        work = self.server.start_run("work")
        wait_until(lambda: viewer.status() and self.server.call("GET", f"/v1/runs/{work}")["state"] == "succeeded", "the task")
        self.assertEqual(viewer.status(), 200)
        self.assertLessEqual(len(self.server.call("GET", "/v1/runs?workflow=ez-preview")["items"]), 2)

    def test_strangers_have_the_limit_of_their_address_and_viewers_do_not(self) -> None:
        self.serve(limits={"requests_per_address": 1, "exempt": ["token:local"]})
        run = self.play("First")
        viewer, stranger = self.view(run), Viewer(self.ez("preview", run))
        self.assertEqual({stranger.status() for _ in range(40)}, {403, 429})
        self.assertEqual({viewer.status() for _ in range(40)}, {200})


class Kills(PreviewCase):
    def test_kill_9_of_server_and_worker_leaves_no_process_port_or_folder(self) -> None:
        mark = f"preview-{os.urandom(8).hex()}"
        self.serve(agents=0, listen=f"127.0.0.1:{free_port()}")
        worker = Worker(self.server, "one", 2, self.box.root / "workspaces").start()
        self.addCleanup(worker.stop)
        service = {"run": f"exec node -e 'setInterval(() => 0, 1e6)' {mark}"}
        run = self.play("First", environment={"product": {"run": f"touch {mark}; {PRODUCT['run']} {mark}"}, "services": {"own": service}})
        for victims in ([self.server, worker], [worker], [self.server]):
            viewer = self.view(run)
            self.assertTrue(processes_with(mark) and paths_in(self.box.root, f"**/{mark}"))
            with viewer.websocket() as wire:
                for victim in victims:
                    victim.kill()
                self.assertEqual(wire.recv(1), b"")
            if self.server in victims:
                self.assertRaises(ConnectionRefusedError, viewer.dial)
            if worker in victims:
                wait_until(lambda: not processes_with(mark), "the end of the product and its service")
            for victim in victims:
                victim.start()
            wait_until(lambda: not processes_with(mark) and not any(mark in files for _, _, files in os.walk(self.box.root)), "the clean-up")
            self.wait_until_none_runs()
            self.assertEqual(viewer.status(), 403 if self.server in victims else 200)


class InPullRequests(ForgeCase):
    def test_a_server_without_a_domain_for_previews_gives_no_link(self) -> None:
        self.up(self.stand_in(GitHub))
        self.start([{"id": "one", "run": "echo 'web: serve' > Procfile"}])
        self.succeeds()
        self.assertNotIn("preview", self.forge.requests[0].body)

    def test_each_of_a_stack_links_to_its_tree_if_that_has_a_product(self) -> None:
        (self.box.data / "security.yaml").write_text("previews: {url: 'https://*.previews.test'}")
        self.up(self.stand_in(GitHub))
        self.start([script("one"), {"id": "two", "run": "echo 'web: serve' > Procfile", "dependencies": ["one"]},
                    script("three", dependencies=["two"])], publish=None)
        self.succeeds()
        self.ez("pr", "r1", "--stacked")
        self.assertEqual([re.findall(r"\[Open a preview\]\(https://ez.example.test(.*?)\)", one.body) for one in self.forge.requests],
                         [[], ["/runs/r1/preview/two?namespace=default"], ["/runs/r1/preview?namespace=default"]])


class Elsewhere(PreviewCase):
    def test_a_worker_that_the_server_cannot_reach_shows_it(self) -> None:
        need_namespaces()
        self.serve(agents=0)
        far = FarWorker(self.server, self.box.root / "far")
        self.addCleanup(far.close)
        viewer = self.view(self.play("First"))
        self.assertIn("First", viewer.text())
        with viewer.websocket() as wire:
            self.assertEqual(echoed(wire, b"far away"), b"far away")

    def test_unmerged_work_in_a_mirror_is_shown_by_a_server_that_the_command_starts(self) -> None:
        self.serve()
        tasks = [{"id": "red", "run": "printf Unmerged > title.txt", "verify": "false", "retry": {"max_attempts": 1}, "on_failure": "fail"}]
        self.server.register(shop_workflow(f"file://{self.shop}#main", tasks=tasks))
        run = self.server.start_run("shop")
        self.assertEqual(self.server.wait_for_run(run)["state"], "failed")
        with self.view(run).websocket() as wire:
            self.assertEqual((self.server.stop(), wire.recv(1)), (0, b""))
        self.addCleanup(ez, "down", data=self.data)
        self.assertIn("Unmerged", self.view(run, "red").text())
        self.assertIn("Before", self.view(run).text())

    def test_over_tls_with_a_worker_that_has_joined(self) -> None:
        self.serve(agents=0, kind=SecureServer, extra=("--tls", "auto"))
        token = self.ez("tls", "invite", "far")
        worker = subprocess.Popen([self.server.binary, "agent", "--data", self.box.root / "far", "--server", self.server.url, "--join", token],
                                  stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.send_signal, signal.SIGTERM)
        viewer = Viewer(self.ez("preview", self.play("First")), self.server.trust()).enter()
        self.assertRegex(viewer.set_cookie, "^__Host-ez_preview=.*; Secure$")
        connection = viewer.connect()
        self.addCleanup(connection.close)
        for body in (b"one", os.urandom(300_000)):
            connection.request("POST", "/echo-whole", body, {"Cookie": viewer.cookie})
            self.assertTrue(connection.getresponse().read() == body)
        self.assertEqual(json.loads(viewer.text("/headers"))["x-forwarded-proto"], "https")
        for cookie, origin in (("own=1", f"https://{viewer.address.netloc}"), ("csrftoken=1", None)):
            connection.request("POST", "/headers", b"", {"Cookie": f"{viewer.cookie}; {cookie}", "Origin": f"https://{viewer.address.netloc}"})
            seen = json.load(connection.getresponse())
            self.assertEqual((seen["x-forwarded-proto"], seen.get("origin")), ("https", origin))
        with viewer.websocket() as wire:
            wire.sendall(b"secure")
            self.assertEqual(wire.recv(6), b"secure")

    def test_it_has_a_database_of_its_own(self) -> None:
        if not list(Path("/usr/lib/postgresql").glob("*/bin/postgres")):
            self.skipTest("PostgreSQL is not installed")
        self.serve()
        seed = "psql -qc 'create table visits(n int); insert into visits values (1)'"
        product = {"seed": seed, "run": "psql -Atc 'select count(*) from visits' > title.txt; " + PRODUCT["run"]}
        run = self.play("First", environment={"services": {"postgres": {}}, "product": product})
        for viewer in (self.view(run), self.view(run, "first")):
            self.assertIn("<h1>1\n</h1>", viewer.text())


@unittest.skipUnless(shutil.which("node"), "node is not installed")
class InCluster(ClusterCase):
    def test_viewer_and_worker_come_through_a_follower(self) -> None:
        self.cluster.start(2)
        follower: Server = self.cluster.followers()[0]
        worker = Worker(follower, "one", 2, self.cluster.root / "workspaces").start()
        self.addCleanup(worker.stop)
        run = follower.start_run(shop_workflow(make_shop(self.cluster.root / "shop"), "First"))
        self.assertEqual(follower.wait_for_run(run)["state"], "succeeded")
        viewer = Viewer(follower.call("POST", f"/v1/runs/{run}/previews", {})["ticket_url"]).enter()
        self.assertIn("First", viewer.text())
        self.assertEqual([viewer.status(path) for path in ("/healthz", "/runs", "/v1/cluster")], [404] * 3)
        with viewer.websocket() as wire:
            large = os.urandom(8 << 20)
            self.assertTrue(echoed(wire, large) == large)


if __name__ == "__main__":
    unittest.main()
