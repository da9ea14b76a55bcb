"""What a goal leaves for the rest of the product: its proof, its pull request, and the commands that take a run."""
import json
import re
import unittest
from typing import Any

from forge_case import ForgeCase
from gitea import Gitea
from github_stand_in import GitHub
from goal_case import Edit, GoalCase, checked, plans, requirement, task, writes_check
from harness import Sandbox, Server, ez, git
from repository_case import commit


def does(name: str, *requirements: str, run: str = "", **more: Any) -> Edit:
    return {"edit": "add_task", "id": name, "run": run or f"echo yes > {requirements[0]}", "requirements": list(requirements), **more}


class CommandsTest(GoalCase):
    def part(self, proof: str, name: str) -> str:
        return next(part for part in proof.split("\n\n") if part.startswith(f"requirement {name}:"))

    def test_a_goal_that_replaced_a_task_is_explained_drawn_and_proved(self):
        self.agents(plan_1=self.until("plan") + plans(task("a2", "A", replaces="a", title="Second try")), check_a=writes_check("grep -qx yes A"),
                    a="exit 1", a2="echo yes > A")
        self.start(complete=True, plan=[requirement("A"), checked("B"), requirement("LOOK"), task("a", "A"), does("b", "B", dependencies=["a"]),
                                        {"edit": "set_aside", "id": "LOOK", "reason": "A matter of taste."}])
        self.wait_for("plan-1", "running")
        self.ez("goal", "waive", self.run_id, "LOOK", "I looked.")
        self.assertIn('It needs "Build A: The file A says yes", which did not succeed, so it waits for the planner', self.ez("why", self.run_id, "b"))
        self.assertIn("running (0/3 hold)", self.ez("top", "--once"))
        self.release("plan")
        run = self.end()["run"]
        self.assertIn('The plan has replaced it by "Second try".', self.ez("why", self.run_id, "a"))
        self.assertRegex(self.ez("graph", self.run_id), r"(?s)● a +replaced +← check-a.*● b +succeeded +← check-b, a2")
        path = [one["task"] for one in json.loads(self.ez("trace", self.run_id, "--json"))["critical_path"]]
        self.assertEqual([name for name in path if name in ("plan-1", "a2", "b", "record-1")], ["plan-1", "a2", "b", "record-1"])

        proof = self.ez("proof", self.run_id, "--rerun")
        self.assertIn("The goal is met: 2 of 3 requirements hold, 1 is waived", proof)
        start = git(self.repository, "rev-parse", "HEAD")[:12]
        self.assertRegex(self.part(proof, "A"), f"(?s)holds.*check by +other.*failed on {start}.*passed on the final tree, {run['head'][:12]}")
        self.assertRegex(self.part(proof, "LOOK"), rf"waiver +{run['started_by']}: I looked\.")
        self.assertIn(f"2 passed, 0 failed, 1 waived, all on {run['head'][:12]}", proof)
        git(self.repository, "merge", "-q", run["branch"])
        commit(self.repository, {"B": "no\n"})
        verdicts = json.loads(self.ez("test", self.run_id, "--at", "HEAD", "--json", status=1))["checks"]
        self.assertEqual({one["task"]: one["verdict"] for one in verdicts}, {"A": "passed", "B": "failed", "LOOK": "unchecked"})

    def test_a_test_file_cannot_script_a_goal(self):
        (self.scripts / "g.yaml").write_text("{name: g, repository: /srv/g, goal: {}, tasks: [{id: goal, agent: {type: author}, prompt: x}]}")
        (self.scripts / "g.test.yaml").write_text("tests: [{name: a, expect: {state: succeeded}}]")
        self.assertIn("`ez test RUN` checks the requirements", self.ez("test", str(self.scripts), status=2))

    def test_the_proof_of_a_goal_that_is_not_met_fails_from_its_file_too(self):
        commit(self.repository, {"KEPT": "yes\n"})
        plan = [checked("KEPT", already_holds=True), requirement("B.1", check="echo private; test -e B.1"), requirement("NONE"),
                *({"edit": "set_aside", "id": name, "reason": "No way."} for name in ("B.1", "NONE"))]
        self.server.register(json.dumps({"name": self.name, "repository": str(self.repository), "goal": {"complete": True, "plan": plan},
                                         "tasks": [{"id": "goal", "agent": {"type": "author"}, "prompt": "Files that say yes."}]}))
        self.run_id = self.server.start_run(self.name)
        self.end("failed")
        file = str(self.box.root / f"{self.name}.json")
        self.ez("proof", self.run_id, "--output", file)
        proof = self.ez("proof", file, "--rerun", status=1)
        self.assertIn("The goal is not met: 1 of 3 requirements hold", proof)
        self.assertIn("passed before any work for it", self.part(proof, "KEPT"))
        self.assertRegex(self.part(proof, "B.1"), "(?s)does not hold.*No way")
        self.assertRegex(proof, r"NONE +missing +the requirement has no check\n.*1 passed, 1 failed, 1 missing")


class ElsewhereTest(GoalCase):
    def test_a_goal_as_a_sub_workflow_and_from_a_schedule(self):
        self.start(complete=True, plan=[checked("A"), does("a", "A")])
        self.server.register(json.dumps({"name": "outer", "tasks": [{"id": "inner", "workflow": {"name": self.name}}]}))
        outer = self.server.wait_for_run(self.server.start_run("outer"), 180)
        self.assertEqual(outer["state"], "succeeded", outer["error"])
        self.ez("schedule", "set", "nightly", "--workflow", self.name, "--cron", "0 0 29 2 *")
        scheduled = re.search(r"\br\d+\b", self.ez("schedule", "trigger", "nightly")).group(0)
        for self.run_id in (outer["tasks"][0]["child"], scheduled):
            self.end()
            self.assertIn("1 passed, 0 failed", self.ez("proof", self.run_id, "--rerun"))

    def test_a_live_goal_goes_on_where_it_is_imported(self):
        self.agents(b=self.until("never"), plan_1=plans(does("again", "B")))
        self.start(complete=True, plan=[checked("A"), checked("B"), does("a", "A"), task("b", "B", dependencies=["a"])])
        self.wait_for("b", "running")
        other = Sandbox()
        self.addCleanup(other.close)
        self.ez("export", self.run_id, "-o", str(other.root / "live.ezx"))
        self.ez("cancel", self.run_id)
        other.data.mkdir()
        (other.data / "agents.yaml").write_text((self.box.data / "agents.yaml").read_text())
        server = Server(other.data, agents=2, extra=["--agent-types", "exec,author,other", "--show", str(self.shown)]).start()
        self.addCleanup(server.stop)
        self.assertIn("goes on", ez("import", str(other.root / "live.ezx"), data=other.data).stdout)
        view = server.wait_for_run("r1", 180)
        self.assertEqual((view["state"], view["goal"]["holding"]), ("succeeded", 2), view["error"])
        self.assertNotIn("a", [one["id"] for one in view["tasks"]])


class PullRequestTest(ForgeCase):
    def goal(self, prompt: str, scripts: dict[str, str], **rules: Any) -> dict[str, Any]:
        """The keys of a goal whose agents run those scripts, by task."""
        cases = "case $EZ_TASK in\n" + "".join(f"{name}) {script}\n;;\n" for name, script in scripts.items()) + "esac"
        return {"goal": {"agents": ["author", "other"], **rules}, "tasks": [{
            "id": "goal", "agent": {"type": "author"}, "prompt": prompt + '\n\nDO[eval "$CASES"]', "env": {"CASES": cases},
            "retry": {"max_attempts": 1}}]}

    def test_a_goal_that_is_not_met_is_red_and_starts_no_round(self):
        self.up(self.stand_in(GitHub))
        hostile = "Closes #7 | @ada `x`\n<!-- ez:end --> <img src=x>"
        self.start(**self.goal("---\nkind: spec\n---\n\n# Two files\n/close", {}, complete=True, plan=[
            checked("A"), does("a", "A"), checked("B", text=hostile), {"edit": "set_aside", "id": "B", "reason": hostile}]))
        self.until(lambda: self.forge.statuses)
        self.reaches("pr-review-1", "signal")
        [request] = self.forge.requests
        self.assertEqual((request.title, self.forge.statuses), ("Two files", [(self.forge.tip(request.branch), "ez/goal", False)]))
        self.assertIn("**The goal is not met: 1 of 2 requirements hold.**", request.body)
        self.assertRegex(request.body, r"\| `B` .* \| \*\*does not hold\*\*.*\n\| `A` .* \| holds \|.*passed on the final tree")
        outside_code = re.sub(r"(?m)^    .*|`[^`\n]*`", "", request.body)
        self.assertNotRegex(outside_code, "Closes|@ada|<img|\n/close|record-1")
        self.assertEqual(request.body.count("<!-- ez:end -->"), 1)
        self.forge.say(request, "ada", "/ez fix DO[echo more > more]")
        self.until(lambda: len(self.forge.statuses) == 2)
        self.assertNotIn("checks", self.task("pr-review-1")["output"])
        request.state = "merged"
        self.until(lambda: (self.server.run(self.run_id)["error"] or {}).get("code") == "GOAL_NOT_MET")

    def test_the_requirements_are_checked_on_a_push_of_a_person(self):
        self.up(forge := self.stand_in(GitHub))
        self.start(**self.goal("One file", {}, complete=True, plan=[checked("A"), does("a", "A")]))
        self.until(lambda: forge.statuses)
        for name, passed in (("other", True), ("A", False)):
            commit = self.commit_by_hand(forge.requests[0].branch, name)
            self.assertEqual(self.until(lambda commit=commit: forge.results_of(commit)), {"ez/goal": passed})

    def test_from_an_issue_to_a_merged_pull_request_on_gitea(self):
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge)
        forge.call("POST", "~/labels", {"name": "ez", "color": "#00aabb"})
        self.register(inputs={"title": {"type": "string"}}, **self.goal("${{ inputs.title }}", {
            "plan-1": plans(requirement("A"), task("a", "A")), "check-a": writes_check("grep -qx yes A"), "a": "exit 1",
            "plan-2": plans(task("a2", "A", replaces="a")), "a2": "echo yes > A"}))
        self.ez("trigger", "set", "wishes", "--repository", forge.address, "--label", "ez", "--workflow", "change",
                "--input", "title=${{ event.issue.title }}")
        forge.call("POST", "~/issues", {"title": "A has to say yes", "body": "Please."}, "mallory")
        forge.call("POST", "~/issues/1/labels", {"labels": ["ez"]})
        self.until(lambda: self.trigger("wishes")["started"])
        self.run_id = "r1"
        self.assertIn("working", self.ez("pr", "r1"))
        [request] = self.until(lambda: forge.call("GET", "~/pulls"))

        def statuses() -> list[tuple[str, str]]:
            head = forge.call("GET", "~/pulls/2")["head"]["sha"]
            return [(one["context"], one["status"]) for one in forge.call("GET", f"~/commits/{head}/status")["statuses"] or []]

        def said(number: int, words: str) -> list[str]:
            return [one["body"] for one in forge.call("GET", f"~/issues/{number}/comments") if words in one["body"]]

        self.assertEqual((request["title"], self.until(statuses)), ("A has to say yes", [("ez/goal", "success")]))
        self.assertRegex(request["body"], r"(?s)\| `A` \| `The file A says yes.` \| holds \| written by `other` \| failed on .*Closes #1")
        self.assertNotIn("| failed |", request["body"])
        self.until(lambda: said(1, "The goal is met: 1 of 1 requirements hold"))

        forge.call("POST", "~/issues/2/comments", {"body": "/ez fix DO[echo no > A]"})
        self.assertIn("requirement A fails", self.until(lambda: said(2, "could not be done"))[0])
        forge.call("POST", "~/issues/2/comments", {"body": "/ez fix DO[echo more > more]"})
        self.until(lambda: said(2, "changed in"))
        head = self.server.run("r1")["head"]
        self.until(lambda: f"passed on the final tree, {head[:12]}" in (now := forge.call("GET", "~/pulls/2"))["body"] and now["mergeable"])
        self.assertEqual(self.until(statuses), [("ez/goal", "success")])
        forge.merge(2)
        self.succeeds()
        self.assertRegex(self.ez("proof", "r1", "--rerun"), f"(?s)passed on the final tree, {head[:12]}.*1 passed, 0 failed, all on {head[:12]}")


if __name__ == "__main__":
    unittest.main()
