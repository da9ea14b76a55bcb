"""Prepared environments on the real binary: made once, shared by attempts and checks, named by `ez env`."""
import json
import pathlib
import unittest

from environment_case import EnvironmentCase
from harness import git

VERSIONS = {"setup": "echo INSTALLED; mkdir deps; cp versions deps/", "key": ["versions"]}
DATABASES = {"services": {
    "postgres": {"setup": "psql -c 'create table t as select 1 n'; echo SEEDED"},
    "redis": {"setup": "redis-cli set n 1"}}}
COUNT = "echo counted $(psql -qAtc 'update t set n = n + 1 returning n') $(redis-cli incr n)"


def fetch(host: str) -> str:
    """Through the proxy, although the host is on a loopback."""
    return f"curl -s --noproxy '' http://{host}/page"


class EnvironmentsTest(EnvironmentCase):
    def setUp(self) -> None:
        super().setUp()
        self.commit({"versions": "one\n", ".gitignore": "deps/\n"})

    def test_a_setup_runs_once_for_each_version_of_its_key(self) -> None:
        self.commit({".ez/environment.yaml": json.dumps(VERSIONS)})
        self.serve()
        logs = self.finished(
            {"id": "each", "for_each": "${{ ['a', 'b', 'c'] }}", "run": "cat deps/versions > made-${{ item }}",
             "verify": "grep -q one deps/versions && test -e made-${{ item }}"},
            {"id": "newer", "dependencies": ["each"], "supersedes": ["each"], "run": "echo two > versions"},
            {"id": "after", "dependencies": ["newer"], "workspace": "read", "run": "grep two deps/versions"})
        self.assertEqual(logs.count("INSTALLED\n"), 2, logs)
        listed = self.listed()
        self.assertEqual(len(listed), 2)
        key = listed[0]["key"]
        self.assertIn("mkdir deps", self.ez("env", "show", key[:6]).stdout)
        self.assertIn("1 removed", self.ez("env", "rm", key[:6]).stdout)
        self.assertEqual([entry["key"] for entry in self.listed()], [listed[1]["key"]])

    @unittest.skipUnless(pathlib.Path("/usr/bin/npm").exists(), "npm is not installed in /usr/bin")
    def test_lock_files_say_what_to_install(self) -> None:
        self.commit({
            ".gitignore": "node_modules/\n",
            "greeting/package.json": '{"name": "greeting", "version": "1.0.0"}\n',
            "greeting/index.js": 'module.exports = "hello";\n',
            "package.json": '{"name": "app", "version": "1.0.0", "dependencies": {"greeting": "file:greeting"}}\n',
            "package-lock.json": json.dumps({
                "name": "app", "version": "1.0.0", "lockfileVersion": 3, "requires": True, "packages": {
                    "": {"name": "app", "version": "1.0.0", "dependencies": {"greeting": "file:greeting"}},
                    "greeting": {"version": "1.0.0"},
                    "node_modules/greeting": {"resolved": "greeting", "link": True}}}),
        })
        self.serve()
        logs = self.finished({"id": "use", "run": "node -p 'require(\"greeting\")' > README.md",
                              "verify": "grep hello README.md"})
        self.assertIn("as package-lock.json asks", logs)
        self.assertEqual(logs.count("preparing an environment"), 1, logs)
        shown = self.ez("env", "try", str(self.repository), "--run", "node -p 'require(\"greeting\")'")
        self.assertIn("hello\n", shown.stdout, shown.stderr)

    def test_a_task_comes_before_its_workflow_and_that_before_the_repository(self) -> None:
        self.commit({".ez/environment.yaml": "setup: exit 1"})
        self.serve()
        self.finished(
            {"id": "all", "run": "grep one deps/versions"},
            {"id": "own", "environment": {"env": {"A": "b"}}, "run": 'test ! -e deps; test "$A" = b'},
            {"id": "without", "environment": "none", "run": "test ! -e deps"}, environment=VERSIONS)

    def test_a_task_that_adds_a_dependency_is_checked_with_it(self) -> None:
        self.serve()
        task = {"id": "add", "run": "echo two >> versions", "verify": "grep two deps/versions"}
        self.assertEqual(self.finished(task, environment=VERSIONS).count("INSTALLED\n"), 2)
        self.assertEqual(git(self.repository, "show", "ez/r1:versions"), "one\ntwo\n")
        self.finished(task | {"run": "echo three >> versions"}, environment=VERSIONS, state="failed")
        self.assertEqual(self.view["tasks"][0]["error"]["code"], "VERIFY_FAILED")

    def test_a_resolver_has_the_environment(self) -> None:
        self.serve()
        # The check passes beside the work alone, until the resolver has mended it.
        task = {"id": "a", "run": "echo work > README.md; touch ~/own", "verify": "test -e ~/own || grep mended README.md"}
        self.finished(task, resolver={"run": "cp deps/$NAME README.md"},
                      environment={"setup": "git init -q deps; echo mended > deps/text", "env": {"NAME": "text"}})
        self.assertEqual(git(self.repository, "show", "ez/r1:README.md"), "mended\n")

    def test_the_error_of_a_setup_holds_the_end_of_its_output(self) -> None:
        self.serve()
        self.finished({"id": "a", "run": "true"}, environment={"setup": "seq 9999; exit 3"}, state="failed")
        error = self.view["tasks"][0]["error"]
        self.assertEqual(error["code"], "ENVIRONMENT_FAILED")
        self.assertIn("9998\n9999", error["message"])
        self.assert_nothing_prepared()

    def test_setup_and_task_each_reach_the_hosts_of_their_own_list(self) -> None:
        one, two, inner = (self.web({"/page": text}) for text in (b"page one\n", b"page two\n", b"page three\n"))
        self.variables |= {"EZ_INTERNAL_HOSTS": f"{one},{two}", "OF_WORKER": "hidden"}
        self.serve()
        everything = "; ".join(map(fetch, (one, two, inner)))
        logs = self.finished(
            {"id": "a", "run": f"{everything}; ! curl -s http://{two}/page", "env": {"OF_TASK": "hidden"},
             "sandbox": {"network": [two, inner]}},
            environment={"setup": everything + "; env", "network": [one]})
        self.assertEqual([logs.count(f"page {n}") for n in ("one", "two", "three")], [1, 1, 0], logs)
        self.assertIn(f"is not in environment.network: add {two}", logs)
        self.assertIn(f"is not in sandbox.network: add {one}", logs)
        self.assertIn(f"EZ_INTERNAL_HOSTS={inner}", logs)
        self.assertNotIn("hidden", logs)
        alone = {"id": "a", "run": fetch(one), "workspace": "none", "sandbox": {"network": [one]}}
        self.assertIn("page one", self.finished(alone))

    def test_the_proxy_of_the_network_is_used(self) -> None:
        self.variables["HTTPS_PROXY"] = self.web({"http://files.example:80/page": b"by the proxy\n"})
        self.assertIn("by the proxy", self.tried({"setup": fetch("files.example"), "network": ["files.example"]}, "true"))

    def test_the_whole_network_is_there_on_an_environment(self) -> None:
        host = self.web({"/page": b"of the machine\n"})
        self.serve()
        task = {"id": "a", "run": fetch(host), "sandbox": {"network": True, "shared_ports": True}}
        self.assertIn("of the machine", self.finished(task, environment=VERSIONS))

    def test_each_attempt_has_its_own_seeded_databases(self) -> None:
        self.serve()
        tasks = [{"id": "a", "run": COUNT}, {"id": "b", "run": COUNT}]
        if "ports of their own" in self.ez("doctor").stdout:
            tasks.append({"id": "networked", "run": COUNT, "sandbox": {"network": True}})
        logs = self.finished(*tasks, environment=DATABASES)
        self.assertEqual((logs.count("\nSEEDED"), logs.count("counted 2 2")), (1, len(tasks)), logs)

    def test_an_agent_program_reaches_services_and_list_in_each_of_its_lives(self) -> None:
        host = self.variables["EZ_INTERNAL_HOSTS"] = self.web({"/page": b"listed\n"})
        self.agent_type(f"redis-cli incr n >> said; {fetch(host)} >> said; curl -s -o /dev/null $G/",
                        hosts=["api.mine.example"], env={"HTTPS_PROXY": "{proxy}", "G": "{gateway}"})
        self.serve("--agent-types", "exec,mine")
        self.finished({"id": "a", "agent": {"type": "mine"}, "prompt": "Count", "verify": "grep 2 said",
                       "sandbox": {"network": [host]}}, environment={"services": {"redis": {}}})
        self.assertEqual(git(self.repository, "show", "ez/r1:said"), "1\nlisted\n2\nlisted\n")

    def test_what_an_attempt_takes_of_the_disk_does_not_grow_with_the_repository(self) -> None:
        done = self.ez("bench", "environment", "--files", "1100", "--prepared", "100", "--rounds", "1", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        figures = json.loads(done.stdout)
        if not figures["shared"]:
            self.skipTest("prepared files are copied here")
        self.assertLess(figures["attempt_p50_bytes"], 100 * 1024)

    def test_hostile_links_and_names_are_refused(self) -> None:
        for setup, why in (("mkdir deps; ln -s ../../../../x deps/up", "deps/up is a link that leads out"),
                           ("ln -s /oldroot/x ~/.config", ".config is a link that leads out"),
                           ("touch .wh.README.md", "would hide a file"),
                           ("mkdir -p deps/" + "d/" * 250, "nested too deep")):
            with self.subTest(why):
                self.assertIn(why, self.tried({"setup": setup}, "true", works=False))
                self.assert_nothing_prepared()

    def test_the_worker_follows_no_link_of_a_setup(self) -> None:
        outside = self.box.root / "outside"
        outside.mkdir()
        outside.chmod(0o755)
        self.agent_type("true", files={".mine/settings": "{key}"})
        self.serve("--agent-types", "exec,mine")
        setup = f"ln -s {outside} stray; ln -s {outside} ~/.mine; touch -- -rf 'a\nb' ':(top)*'"
        logs = self.finished({"id": "a", "agent": {"type": "mine"}, "prompt": "Look", "workspace": "read"},
                             environment={"setup": setup}, state="failed")
        self.assertIn("a link on the way to the agent's ~/.mine/settings", logs)
        self.assertEqual((list(outside.iterdir()), outside.stat().st_mode & 0o777), ([], 0o755))


if __name__ == "__main__":
    unittest.main()
