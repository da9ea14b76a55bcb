"""What a person reads about a goal in the terminal: while it runs, while it waits, and when it is over."""
import json
import re
import time
import unittest

from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from harness import EZ, git
from terminal import Terminal

HOUR_MS = 3_600_000


def builds(name, more=""):
    return {"edit": "add_task", "id": f"t-{name.lower()}", "run": f"echo yes > {name}; {more}", "requirements": [name]}


class GoalViewsTest(GoalCase):
    def terminal(self, *arguments):
        terminal = Terminal([EZ, *arguments, "--data", self.box.data], cwd=self.repository)
        self.addCleanup(terminal.close)
        return terminal

    def assert_no_ids(self, text):
        self.assertNotRegex(re.sub(r"ez (logs|retry) r\d+ \S+", "", text), r"\b(check|plan|record|verify|sync|t)-[ar\d]")

    def write_check(self, agent, **result):
        """Plays the agent of the next check; gives its requirement."""
        item = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 30_000})["tasks"][0]
        name = item["task"].removeprefix("check-").upper()
        result = result or {"outcome": "succeeded", "output": {"script": f"grep -qx yes {name}", "seen_to_fail": True}, "cost_microusd": 50_000}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [result | {key: item[key] for key in ("run", "task", "attempt", "fence", "kind")}]})
        return name

    def commit(self, name, text):
        (self.repository / name).write_text(text)
        git(self.repository, "add", name)
        git(self.repository, "commit", "-qm", "My own work")

    def test_one_screen_tells_the_state_of_200_requirements(self):
        plan = [{"edit": "add_milestone", "id": f"m{n}", "title": f"Part {n}"} for n in range(4)]
        for n in range(200):
            plan += [requirement(f"R{n}", milestone=f"m{n // 50}"), builds(f"R{n}")]
        plan += [requirement("LOOK"), {"edit": "set_aside", "id": "LOOK", "reason": "A matter\x1b[2J of taste."}]
        run = self.start(agents=["played"], complete=True, plan=plan, top={"budget": {"cost_usd": 5, "deadline": "6h"}})
        agent = self.server.call("POST", "/v1/agents", {"name": "played", "type": "played", "capacity": 2})["agent"]
        guess = self.goal()["estimate"]
        self.assertEqual((guess["from_this_goal"], guess["remaining_ms"]), (False, 100 * guess["duration_ms"]))

        live = self.terminal("follow", run)
        live.wait_for("to go: ")
        first = self.write_check(agent)
        self.wait_for(f"t-{first.lower()}", "succeeded")
        self.write_check(agent, outcome="failed", error={"code": "AGENT_FAILED", "message": "Slow down."},
                         outage={"cause": "provider", "message": "Slow down.", "reset_at": time.strftime("%FT%T.000Z", time.gmtime(time.time() + 7200))})
        estimate = self.goal()["estimate"]
        self.assertEqual((estimate["from_this_goal"], estimate["cost_microusd"]), (True, 199 * 50_000))
        self.assertGreater(estimate["remaining_ms"], estimate["duration_ms"] + 1.5 * HOUR_MS)

        shown = self.terminal("goal", "show", run)
        self.assertEqual(shown.wait(), 0)
        for words in ("Files that say yes", "$0.05 of $5.00", "more than is left of the budget", "of taste.", "Part 0 (1 of 50 met)", "--all"):
            self.assertIn(words, shown.screen)
        live.wait_for(f"{first} holds: The file {first} says yes.")
        top = self.terminal("top")
        self.assertIn("waits: provider (1/201 hold)", top.wait_for("hold)"))
        top.press("\r")
        first_screens = ["\n".join(self.ez(*command, run).splitlines()[:24]) for command in (["goal", "show"], ["show"], ["why"])]
        for screen in (shown.screen, live.wait_for("the wait included"), top.wait_for("the wait included"), *first_screens):
            self.assertRegex(screen, r"waits +for the model provider until [\d:]+ UTC \(in [12]h\d\dm\)\s+Slow down.")
            for words in ("1 of 201 requirements hold", "about $9.95", "Write the check of R"):
                self.assertIn(words, screen)
            self.assert_no_ids(screen)
        self.assertIn("The file R199 says yes.", self.ez("goal", "show", run))
        self.assertIn('It waits for "Write the check of R199: The file R199 says yes" (', self.ez("why", run, "R199"))
        self.assertEqual([one["task"] for one in json.loads(self.ez("why", run, "R199", "--json"))["items"]], ["t-r199", "check-r199"])
        self.assertIn("R200", self.ez("why", run, "R200", status=3))

        self.ez("cancel", run)
        self.assertEqual(live.wait(), 1)
        self.assertRegex(live.screen, rf"(?s)The goal is not met.*cancelled by.*It waited \S+ for the model provider.*To go: 199 agent tasks, about\s+\$9.95.*ez retry {run} .*git switch ez/{run}")

    def test_the_ending_says_how_to_open_the_product_and_whether_the_merge_is_clean(self):
        self.agents(plan_1=self.until("plan") + plans(requirement("A"), task("t-a", "A", title="Say yes")), check_a=writes_check("grep -qx yes A"),
                    t_a="echo yes > A; echo 'web: python3 -m http.server $PORT' > Procfile")
        run = self.start()
        lines = self.terminal("follow", run, "--plain")
        lines.wait_for("to go: 1 agent task; more is")
        self.release("plan")
        self.end()
        self.assertEqual(lines.wait(), 0)
        said = lines.raw.decode()
        for words in ('"Write the check of A: The file A says yes" running', '"Say yes" succeeded', "The goal is met", f"ez preview {run}", "The merge is clean"):
            self.assertIn(words, said)
        self.assert_no_ids(said + self.ez("show", run) + self.ez("goal", "show", run).replace("+ task t-a for A: Say yes", ""))

        self.commit("mine", "Mine.\n")
        self.assertIn("main has moved. The merge has no conflict, but no check has run", self.ez("goal", "show", run))
        self.commit("A", "no\n")
        said = self.ez("follow", run)
        self.assertIn("main has moved, and the merge conflicts in A.", said)
        self.assertNotIn("ez apply", said)
        git(self.repository, "merge", "-Xtheirs", "-qm", "Take it", f"ez/{run}")
        self.assertIn("main has this work.", self.ez("show", run))
        self.repository = self.repository.rename(self.repository.with_name("moved"))
        self.assertIn("It is not known whether the work merges cleanly", self.ez("goal", "show", run))

    def test_a_goal_that_ran_out_of_time_is_found_after_a_restart_and_says_how_to_go_on(self):
        run = self.start(agents=["nobody"], complete=True, plan=[checked("A"), task("t-a", "A")], top={"budget": {"deadline": "1s"}})
        self.end("failed")
        self.server.stop()
        self.addCleanup(self.server.start)
        self.assertRegex(self.ez("goal", "show"), rf"(?s)stopped the deadline has passed.*ez retry {run} --deadline TIME")


if __name__ == "__main__":
    unittest.main()
