"""The design of a product and its skeleton (docs/workflows/products.md)."""
import json
import shlex
import shutil
import unittest

from goal_case import GoalCase, checked, plans, task
from goal_models import ModelGoalCase, calls, shell
from harness import Problem, git
from prompt_snapshots import assert_paragraph

ENVIRONMENT = ".ez/environment.yaml"
CI = ".github/workflows/ci.yml"
PARTS = "parts: {app: {lint: sh lint.sh, test: node --test}}\n"
FILES = {
    CI: "on: push\njobs:\n  ci:\n    runs-on: ubuntu-latest\n    steps:\n      - run: sh lint.sh\n      - run: node --test\n",
    "lint.sh": "if grep -Hn debugger *.js; then exit 1; fi\n",
    "shared.js": "exports.word = 'yes';\n",
    "shared.test.js": "require('node:test')('word', () => require('assert').equal(require('./shared').word, 'yes'));\n"}
SKELETON = task("base", skeleton=True)
LEARNS = {"environment": {"from": "repository"}}


def design(**more):
    return {"edit": "set_design", "stack": "Node.js", "text": "## Read first\n\n- `shared.js`, `../outside`\n\n## Words\n\n- lower case", **more}


def writes(files):
    return "".join(f'mkdir -p "$(dirname {path})"; printf %s {shlex.quote(text)} > {path}\n' for path, text in files.items())


def commit(repository, files):
    for path, text in files.items():
        (repository / path).parent.mkdir(exist_ok=True)
        (repository / path).write_text(text)
    git(repository, "add", "-A")
    git(repository, "commit", "-qm", "more")


@unittest.skipUnless(shutil.which("node"), "Node.js is not installed")
class SkeletonTest(ModelGoalCase):
    def type_keys(self):
        return {"runner": "llm", "limits": {"max_output_tokens": 1000, "checks": 10}}

    def test_a_skeleton_is_refused_until_it_is_whole_and_then_guards_and_informs_the_others(self):
        commit(self.repository, {"DESIGN.md": "# Ada's notes\n"})
        fixes = [
            "echo mine > DESIGN.md",
            "git show HEAD:DESIGN.md > DESIGN.md\n" + writes({ENVIRONMENT: "setup: 'true'\n", "package.json": '{"dependencies": {"ms": "2"}}',
                                                              "requirements.txt": "flask>=2\nclick==8.1.7\n"}),
            "rm package.json requirements.txt\n" + writes({**FILES, ENVIRONMENT: PARTS, CI: FILES[CI].replace("sh lint.sh", "npx tsc --noEmit")}),
            writes({**FILES, "shared.js": "debugger\n"}),
            writes(FILES) + "rm shared.test.js",
            writes({**FILES, ENVIRONMENT: PARTS + "product: {run: exit 3}\n"}),
            writes({ENVIRONMENT: PARTS})]
        self.play({"plan": [calls(design(), checked("A"), task("a", "A", review=True), SKELETON)],
                   "base": [turn for fix in fixes for turn in ([shell(fix)], "Done.")],
                   "a": [[shell("echo yes > A; echo debugger > a.js")], "Done.", [shell("rm a.js")]],
                   "review": [[("finish", {"summary": "Fine.", "output": {"approved": True, "findings": []}})]]},
                  LEARNS, {"prompt": "Words. " * 2500 + "The middle. " + "Words. " * 2500})
        self.end()
        self.assert_heard("base", "keep the text that", "package.json has no lock file", "needs exact versions of flask.", "finds no lint command",
                          "finds no test command", "no CI runs", "the CI does not run `sh lint.sh`", "tsc --noEmit`; add it", "`sh lint.sh` fails",
                          "shows no passing test", "the product does not start", "Installed programs")
        self.assert_heard("a", "- lower case", "exports.word", "All files: ", "The middle.", "`sh lint.sh` fails")
        self.assert_heard("review", "- lower case")
        self.assertLess(self.model.heard["a"].index("exports.word"), self.model.heard["a"].index("## Your task"))
        self.assertEqual(self.merged("DESIGN.md").strip(), "# Ada's notes\n\n" + design()["text"])
        for name in ("goal/skeleton", "goal/design"):
            assert_paragraph(self, name, self.model.heard["base"].replace("\\n", "\n"))


class DesignTest(GoalCase):
    def type_goal(self, *words):
        said = self.ez("goal", *words, "--agent", "author", "--yes", "--no-review")
        self.run_id = self.server.call("GET", "/v1/runs?limit=1")["items"][0]["id"]
        return said

    @unittest.skipUnless(shutil.which("node") and shutil.which("psql"), "Node.js or PostgreSQL is not installed")
    def test_in_an_empty_folder_the_skeleton_has_its_database_and_a_clone_knows_the_design(self):
        self.scripts, self.repository = self.shown, self.box.root / "idea"
        self.repository.mkdir()
        environment = PARTS + "services: {postgres: {migrate: sh migrate.sh}}\nenv: {DATABASE_URL: 'postgres://postgres@localhost/postgres'}\n"
        self.agents(plan_1='grep -q "The repository is empty" $PROMPT; grep -q "node $(node -p process.versions.node)" $PROMPT\n' +
                    plans(design(environment=environment), SKELETON, checked("A"), task("a", "A")),
                    base='psql "$DATABASE_URL" -c "SELECT 1"; grep -q "reaches only:.* npm,.* pypi" $PROMPT; touch migrate.sh\n' + writes(FILES) +
                    """if grep -q "make no table" $PROMPT; then echo 'psql -c "CREATE TABLE IF NOT EXISTS words ()"' > migrate.sh; fi""",
                    a="psql -c 'TABLE words'; echo yes > A")
        self.type_goal("Some words.")
        self.assertEqual(self.merged(ENVIRONMENT).strip(), environment.strip())
        git(self.box.root, "clone", "-qb", f"ez/{self.run_id}", str(self.repository), "clone")
        self.repository = self.box.root / "clone"
        self.agents(plan_1='grep -q "Stack: Node.js" $PROMPT; grep -q "lower case" $PROMPT\n' + plans(checked("B"), task("b", "B")), b="echo yes > B")
        self.type_goal("More words.")
        self.assertIn("- Stack: Node.js\n- Accounts: no", self.merged(".ez/requirements.md"))
        self.assertEqual(self.merged("DESIGN.md").strip(), "# Design\n\nStack: Node.js\n\n" + design()["text"])

    def test_edits_of_tasks_merge_and_later_text_reaches_the_file_although_its_first_task_fails(self):
        commit(self.repository, {"DESIGN.md": "## Words\n\n- lower\n"})
        self.agents(a=self.until("both") + "echo yes > A; sed -i 's/lower/& case/' DESIGN.md; echo '- A is a file' >> DESIGN.md; echo 'No lock yet.'",
                    b=self.until("both") + "echo yes > B; echo '- B is a file' >> DESIGN.md",
                    plan_1='grep -q -- "- a: .*No lock yet" $PROMPT; grep -q "B is a file" $PROMPT\n' +
                    plans({"edit": "set_design", "text": "## Later"}, task("c", "C")),
                    c="exit 1", plan_2=plans(task("d", "C", replaces="c")), d="echo yes > C; cp $PROMPT told")
        self.start(plan=[design(text=""), *map(checked, "ABC"), task("a", "A"), task("b", "B")], complete=True)
        self.wait_for("a", "running")
        self.wait_for("b", "running")
        self.release("both")
        self.end()
        self.assertCountEqual(filter(None, self.merged("DESIGN.md").splitlines()), ["## Words", "- lower case", "- A is a file", "- B is a file", "## Later"])
        assert_paragraph(self, "goal/design-added", self.merged("told"))
        self.agents(plan_1=plans({"edit": "set_design", "text": "## Changed"}, checked("E"), task("e", "E")),
                    e='grep -q "Add E in blue" $PROMPT; echo yes > E')
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Add E in blue.", "yes": True})["run"]
        self.end()
        self.assertRegex(self.merged("DESIGN.md"), r"is a file\n\n## Later\n\n## Changed$")

    def test_wrong_edits_are_refused_and_a_failed_skeleton_holds_all_work_back(self):
        self.agents(base=self.until("base") + "exit 1", plan_1=plans({"edit": "retry_task", "id": "base"}), base_2="grep -q 'lower case' DESIGN.md",
                    plan_2=plans({"edit": "drop_task", "id": "base-2", "reason": "Too hard."}),
                    plan_3=plans({"edit": "set_aside", "id": "A", "reason": "No skeleton."}))
        self.start(plan=[design(), SKELETON, checked("A"), task("a", "A")], complete=True)
        for edit, words in ((design(environment="servces: {}"), "servces"), (design(environment="secrets: [key]"), "cannot ask for secrets"),
                            (task("second", skeleton=True), "is the skeleton already"), (task("second", "A", replaces="base"), "has no `requirements`")):
            with self.assertRaisesRegex(Problem, words):
                self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [edit]})
        self.release("base")
        self.end("failed")
        tasks = self.tasks()
        self.assertIn("no CI runs", json.dumps(tasks["base-2"]["error"]))
        self.assertIn("only a person drops the skeleton", json.dumps(tasks["plan-2"]["error"]))
        self.assertEqual(tasks["a"]["state"], "cancelled")

    def test_a_manifest_without_dependencies_opens_its_registry(self):
        commit(self.repository, {"requirements.txt": "", "package.json": "{}", ENVIRONMENT: "setup: 'true'\n"})
        self.agents(a="echo yes > A; cp $PROMPT told")
        self.start(top={**LEARNS, "defaults": {"agent_network": ["registries"]}}, plan=[checked("A"), task("a", "A")], complete=True)
        self.end()
        self.assertIn("reaches only: npm, pypi.", self.merged("told"))


if __name__ == "__main__":
    unittest.main()
