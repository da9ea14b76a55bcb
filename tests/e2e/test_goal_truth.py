"""A goal is met only when that is true: the project's own tests guard it, and its checks are able to fail."""
import unittest

from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from repository_case import commit
from scripted_agents import writes

TESTS = """import unittest
import cart


class Cart(unittest.TestCase):
    def test_total(self):
        self.assertEqual(cart.TOTAL, 4)

    def test_year(self):
        self.assertEqual(cart.YEAR, 2025)
"""
MAKEFILE = writes({"Makefile": "test:\n\tgrep -qx good state\n"}) + "\n"
SERVICE = writes({".ez/environment.yaml": "product: {run: python3 server.py}\n", "server.py": """import http.server, os
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\nWelcome")
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Page).serve_forever()
"""})


def at_first(mistake: str) -> str:
    return f'\nif [ "$EZ_ATTEMPT" = 1 ]; then {mistake}; fi\n'


def gives_up(name: str) -> str:
    return plans({"edit": "set_aside", "id": name, "reason": "No way."})


class ProjectTests(GoalCase):
    def met_with(self, *keys: str) -> list[tuple]:
        return [tuple(one.get(key) for key in keys) for one in self.end()["run"]["goal"]["tests"]]

    def test_they_guard_from_the_merge_that_brings_them(self):
        self.agents(a=MAKEFILE + "echo yes > A; echo good > state" + at_first("echo bad > state"),
                    b="echo yes > B; echo good > state" + at_first("echo bad > state"))
        self.start(attempts=3, complete=True, plan=[checked("A"), checked("B"), task("a", "A"), task("b", "B", dependencies=["a"])])
        self.assertEqual(self.met_with("command", "passed"), [("make test", True)])
        self.assertEqual([self.tasks()[name]["attempt"] for name in "ab"], [2, 2])

    def test_green_ones_stay_green_beside_an_old_failure(self):
        commit(self.repository, {"test_cart.py": TESTS, "cart.py": "TOTAL, YEAR = 4, 2024\n"})
        self.agents(a="echo yes > A; echo 'TOTAL, YEAR = 4, 2024' > cart.py" + at_first("sed -i s/4,/5,/ cart.py"))
        self.start(attempts=3, complete=True, plan=[checked("A"), task("a", "A")])
        self.assertEqual(self.met_with("passed", "complete", "old_failures", "changed_failures"), [(False, True, 1, 0)])
        self.assertEqual(self.merged("cart.py"), "TOTAL, YEAR = 4, 2024\n")

    def test_tests_that_no_longer_run_lower_the_verdict(self):
        tests = TESTS.replace("    def test_year", "    @unittest.skipUnless(cart.YEAR, 'off')\n    def test_year")
        commit(self.repository, {"test_cart.py": tests, "cart.py": "TOTAL, YEAR = 4, 2025\n"})
        self.agents(a="echo yes > A; echo 'TOTAL, YEAR = 4, 0' > cart.py")
        self.start(suite="python3 -B -m unittest", complete=True, plan=[checked("A"), task("a", "A")])
        self.assertRegex(self.end()["verdict"]["headline"], "^Partly checked: .*no longer run.*test_year")

    def test_an_old_failure_hides_neither_a_later_step_nor_a_broken_import(self):
        commit(self.repository, {"test_cart.py": TESTS, "cart.py": "TOTAL, YEAR = 4, 2024\n"})
        self.agents(a="echo yes > A; rm -f litter" + at_first("touch litter"),
                    b="echo yes > B; echo 'TOTAL, YEAR = 4, 1999' > cart.py" + at_first("echo 'import gone' > cart.py"))
        self.start(attempts=3, suite="python3 -m unittest && test ! -e litter", complete=True,
                   plan=[checked("A"), checked("B"), task("a", "A"), task("b", "B", dependencies=["a"])])
        self.assertEqual(self.met_with("old_failures", "changed_failures"), [(1, 1)])
        self.assertEqual([self.tasks()[name]["attempt"] for name in "ab"], [2, 2])

    def test_a_new_command_does_not_hide_the_earlier_one(self):
        commit(self.repository, {"test_cart.py": TESTS, "cart.py": "TOTAL, YEAR = 4, 2025\n"})
        self.agents(a=MAKEFILE + "echo yes > A; echo good > state",
                    b="echo yes > B; echo 'TOTAL, YEAR = 4, 2025' > cart.py" + at_first("sed -i s/4,/5,/ cart.py"))
        self.start(attempts=3, complete=True, plan=[checked("A"), checked("B"), task("a", "A"), task("b", "B", dependencies=["a"])])
        self.assertEqual(self.met_with("command", "passed"), [("make test", True), ("python3 -m unittest discover", True)])

    def test_a_command_that_a_person_names_is_the_only_one(self):
        self.agents(a=MAKEFILE + "echo yes > A")
        self.start(suite="test -e README.md", complete=True, plan=[checked("A"), task("a", "A")])
        self.assertEqual(self.met_with("command", "passed"), [("test -e README.md", True)])

    def test_the_server_finds_them_and_the_recorded_requirements(self):
        commit(self.repository, {"Makefile": "test:\n\ttrue\n", ".ez/requirements.md": "## R1\n\nIt is gone.\n\n- State: holds\n\n```sh\ntest ! -e old\n```\n"})
        self.run_id = self.server.call("POST", "/v1/goals", {"repository": str(self.repository), "agent": "author", "yes": True})["run"]
        self.assertEqual(self.met_with("command", "passed"), [("make test", True)])
        self.assertEqual(self.states(), {"suite": "holds", "R1": "holds"})


class Checks(GoalCase):
    AFTER_GROUNDWORK = (requirement("A"), task("ground", verify="test -e A"), task("a", "A", dependencies=["ground"]))

    def test_one_that_passes_where_its_task_starts_is_written_anew(self):
        self.agents(check_a=writes_check("test -e A"), ground="touch A", a="exit 1", check_a_2=writes_check("grep -qx yes A"), a_2="echo yes > A",
                    plan_1="grep -q 'passes before any work' $PROMPT\n"
                    + plans({"edit": "rewrite_check", "id": "A", "reason": "Too weak."}, {"edit": "retry_task", "id": "a"}))
        self.start(complete=True, plan=self.AFTER_GROUNDWORK)
        self.end()
        self.assertEqual((self.tasks()["a"]["error"]["code"], self.merged("A")), ("CHECK_REFUSED", "yes\n"))

    def test_a_planner_may_find_that_earlier_work_has_done_it(self):
        check = writes_check("grep -qx yes A")
        self.agents(check_a=check, check_a_2=check, ground="echo yes > A",
                    plan_1=plans({"edit": "rewrite_check", "id": "A", "reason": "Done.", "already_holds": True},
                                 {"edit": "drop_task", "id": "a", "reason": "Done."}))
        self.start(complete=True, plan=self.AFTER_GROUNDWORK)
        self.assertTrue(self.end()["requirements"][0]["seen_to_fail"]["held_before"])

    def test_a_later_milestone_is_not_reached_without_work(self):
        milestones = [{"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")]
        self.agents(plan_1=plans(*milestones, checked("A", milestone="m1"), requirement("B", milestone="m2", check="test -e A"), task("a", "A")),
                    a="echo yes > A", plan_2=gives_up("B"))
        self.start()
        self.end("failed")
        self.assertEqual(self.states(), {"A": "holds", "B": "open"})

    def test_a_broken_pipe_is_named(self):
        self.agents(a="seq 200000 > A", b="seq 200000 > A", plan_1=gives_up("A"), plan_2=plans())
        self.start(complete=True, plan=[requirement("A", check="cat A | head -n 1"), task("a", "A"), task("b", "A", verify="true")])
        self.end("failed")
        for name in "ab":
            self.assertRegex(self.ez("logs", self.run_id, name), r"(?s)\| head -n 1\n.*A fails by SIGPIPE")

    def test_a_web_service_is_still_met_when_the_goal_goes_on(self):
        greets = 'test "$(curl -fsS $EZ_PRODUCT_URL/)" = Welcome'
        self.agents(a=SERVICE, plan_1=plans(requirement("B", check=greets, already_holds=True)))
        self.start(complete=True, plan=[requirement("A", check=greets), task("a", "A")])
        self.end()
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Keep greeting.", "yes": True})["run"]
        self.end()
        self.assertEqual(self.states(), {"A": "holds", "B": "holds"})


if __name__ == "__main__":
    unittest.main()
