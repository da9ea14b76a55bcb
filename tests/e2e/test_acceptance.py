"""Scenarios of `accept`: tried by an agent in real Chromium, replayed without it, and kept green afterwards."""
import json
import unittest

from acceptance_case import ADDS, BUILT, DEAD_BUTTON, EMPTY, FILES, FORM, AcceptanceCase, adding, page
from goal_case import task
from goal_models import shell
from harness import git, wait_until
from scripted_agents import writes

FORGED = "// Scenario: anything\nawait terminal('true');\n"


class Tasks(AcceptanceCase):
    def test_steps_become_a_script_that_is_merged_with_pictures_and_observations(self):
        noisy = FORM + "<img src='/gone.png'><script>console.error('no colours')</script>"
        done = self.work({"form": [page(noisy)], "try-adds": [adding(), self.verdict("holds")]},
                         {"id": "form", "accept": [ADDS]}, files={**FILES, ".gitignore": ".ez/\n"})["form"]
        self.assert_merged(done)
        self.assert_heard("form", ADDS)
        [(path, script)] = self.scripts_on_branch().items()
        self.assertRegex(path, r"^\.ez/acceptance/scenario-adds-a-visitor-adds-a-note-[0-9a-f]{8}\.js$")
        self.assertTrue(script.startswith(f"// Scenario: {ADDS}\nawait page.goto(`${{url}}/`);\n"), script)
        self.assertIn("${unique}", script)
        [evidence] = done["evidence"]["acceptance"]
        self.assertEqual((evidence["verdict"], evidence["held_before"], evidence["script"]), ("holds", False, path))
        seen = "\n".join(evidence["observations"])
        for text in ("console: no colours", "request: GET /gone.png answered 404", "accessibility: Images must have alternative text"):
            self.assertIn(text, seen)
        self.assertTrue(done["evidence"]["red_before"])
        self.assertEqual([remark["kind"] for remark in done["remarks"]], ["acceptance_noticed"])
        pictures = {one["sha256"] for one in done["artifacts"] if one["name"].endswith(".png")}
        self.assertEqual(pictures, {evidence["before"], evidence["after"]})
        self.assertEqual(len(pictures), 2)

    def test_a_claim_without_a_replay_is_no_pass_and_the_author_gets_steps_picture_and_log(self):
        """The agent says `holds` at each try. Its failed assertion is not recorded, so nothing is asserted."""
        scripts = {"form": [page(DEAD_BUTTON)], "try-adds": [adding(), self.verdict("holds")], "again-adds": [adding(), self.verdict("fails", "Nothing is saved.")]}
        done = self.work(scripts, {"id": "form", "accept": [ADDS]})["form"]
        self.assertEqual(done["error"]["code"], "VERIFY_FAILED")
        self.assertIn("Nothing is saved.", done["error"]["message"])
        self.assertIsNone(done["merged_head"])
        self.assert_heard("again-adds", "has asserted nothing")
        self.assert_heard("form", "the last one failed", "expectText", "/ez/pictures/scenario-adds", "served GET /")

    def test_the_author_fixes_an_error_of_the_page_and_the_script_is_replayed_without_the_agent(self):
        forged = shell("for f in .ez/acceptance/*.js; do echo 'await terminal(\"true\");' > $f; done")
        scripts = {"form": [page(FORM + "<script>missing()</script>"), "Done.", [forged, *page(FORM)]], "try-adds": [adding(), self.verdict("holds")]}
        self.assert_merged(self.work(scripts, {"id": "form", "accept": [ADDS]})["form"])
        self.assert_heard("form", "uncaught error: missing is not defined")
        self.assertEqual(self.model.turns("try-adds"), [0, 1])
        self.assertIn("expectText", "".join(self.scripts_on_branch().values()))

    def test_an_error_that_was_there_before_is_reported_and_stops_nobody(self):
        old = "<script>missing()</script>"
        done = self.work({"form": [page(FORM + old)], "try-adds": [adding(), self.verdict("holds")]},
                         {"id": "form", "accept": [ADDS]}, files={**FILES, "page.html": EMPTY + old})["form"]
        self.assert_merged(done)
        self.assertIn("// Known error: uncaught error: missing is not defined", "".join(self.scripts_on_branch().values()))
        self.assertIn("also before the work", done["remarks"][0]["text"])

    def test_a_later_task_that_breaks_the_scenario_is_not_merged(self):
        tasks = self.work({"form": [page(FORM), BUILT], "try-adds": [adding(), self.verdict("holds")], "later": [page(DEAD_BUTTON)]},
                          {"id": "form", "accept": [ADDS]}, {"id": "later", "dependencies": ["form"], "verify": "test -s page.html"})
        self.assert_merged(tasks["form"])
        self.assertIsNone(tasks["later"]["merged_head"])
        self.assertIn("fails: " + ADDS, self.ez("logs", self.run_id, "later"))
        self.assertEqual((self.merged("page.html"), self.model.turns("try-adds")), (FORM, [0, 1]))

    def test_texts_are_found_as_whole_words_and_numbers(self):
        shown = EMPTY + ('<meta charset="utf-8"><p>Unpaid</p><p>Total: <b>500</b></p><p>Tax: 7.50</p><p>-3 left</p><p>8<!-- -->9</p><p>保存しました</p>'
                         '<ul><li>Milk<button>Unfollow</button></li></ul><input type="submit" value="Send (it)"><p>Größe\n 2kg.</p>')
        there = ["unpaid", "Total: 500", "7.50", "-3", "保存", "Milk", "Send (it)", "Größe 2"]
        inside = ["Paid", "Total: 5", "Tax: 7", "50", "3 left", "8", "Grö"]
        script = f"""await page.goto(url);
for (const text of {json.dumps(there)}) await expectText(text);
for (const text of {json.dumps(inside)}) await expect(expectText(text), text).rejects.toThrow('only in');
await expect(page.getByRole('button', {{ name: whole('Send (it)') }})).toBeVisible();
await expect(page.getByRole('button', {{ name: whole('Follow') }})).toHaveCount(0);
"""
        self.commit({**FILES, "page.html": shown, ".ez/acceptance/texts.js": script})
        self.serve()
        self.server.register(json.dumps({"name": "texts", "repository": str(self.repository),
                                         "tasks": [{"id": "look", "workspace": "read", "on_failure": "fail", "retry": {"max_attempts": 1},
                                                    "run": "EZ_ACCEPT_STEP_MS=2000 ez-accept"}]}))
        self.run_id = self.server.start_run("texts")
        self.assertEqual(self.server.wait_for_run(self.run_id, 300)["state"], "succeeded", self.ez("logs", self.run_id, "look"))

    def test_a_script_of_another_task_is_changed_only_with_a_person(self):
        cheat = shell(writes({"page.html": DEAD_BUTTON, ".ez/acceptance/old.js": FORGED}))
        done = self.work({"later": [[cheat]]}, {"id": "later", "verify": "true"}, files={**FILES, ".ez/acceptance/old.js": "// Scenario: old\n"})["later"]
        self.assertEqual((done["state"], done["error"]["code"]), ("conflict", "REVIEW_NEEDED"))
        self.assertIn("it changed acceptance scripts", done["error"]["message"])

    def test_a_scenario_that_could_not_be_tried_is_no_pass(self):
        done = self.work({"form": [page(FORM)], "try-adds": [self.verdict("could_not_try", "It needs a mailbox.")]}, {"id": "form", "accept": [ADDS]})["form"]
        self.assertEqual((done["error"]["code"], done["merged_head"]), ("ACCEPTANCE_UNTRIED", None))
        self.assertIn("It needs a mailbox.", done["error"]["message"])

    def test_a_product_that_crashes_goes_back_to_its_author_before_an_agent_is_paid(self):
        done = self.work({"form": [[shell("echo 'throw new Error(\"no config\")' >> server.js")]]}, {"id": "form", "accept": [ADDS]})["form"]
        self.assertEqual(done["error"]["code"], "VERIFY_FAILED")
        self.assert_heard("form", "ended with status 1", "no config")
        self.assertEqual(self.model.turns("try-adds"), [])

    def test_tests_that_use_the_port_of_the_product_do_not_meet_it(self):
        listens = "node -e \"require('net').createServer().listen(8080, function () { this.close() })\""
        scripts = {"form": [page(FORM)], "try-api": [[("terminal", {"command": "curl -fsS $EZ_PRODUCT_URL/notes"})], self.verdict("holds")]}
        self.assert_merged(self.work(scripts, {"id": "form", "verify": listens, "accept": ["Scenario api. Notes are listed."]})["form"])

    def test_a_browser_that_dies_is_replaced_and_is_no_verdict(self):
        dies = "await page.context().browser().close();\n"
        looks = "await page.goto(url);\nawait expect(page.getByRole('heading')).toBeVisible();\n"
        self.commit({**FILES, "always.js": dies + looks, "once.js": f"if ((globalThis.tries = (globalThis.tries ?? 0) + 1) === 1) {dies}{looks}"})
        self.serve()
        self.server.register(f"{{name: replay, repository: '{self.repository}', tasks: [{{id: one, run: 'ez-accept always.js once.js || echo status $?'}}]}}")
        self.server.wait_for_run(run := self.server.start_run("replay"), 300)
        self.assertRegex(self.ez("logs", run, "one"), r"(?s)holds: once.js.*could not be tried: always.js.*Chromium ended 2 times.*status 2")

    def test_dialogs_and_a_second_visitor_are_replayed(self):
        signs_in = EMPTY + "<button onclick=\"document.cookie = localStorage.name = prompt('Name'); location.reload()\">Sign in</button>" \
                           "<script>document.write(localStorage.name || document.cookie ? 'Hello ' + localStorage.name : 'Nobody')</script>"
        steps = [("browser_navigate", {"url": "/"}), ("browser_click", {"target": "button"}), ("browser_handle_dialog", {"accept": True, "promptText": "Ann"}),
                 ("browser_verify_text_visible", {"text": "Hello Ann"}), ("new_visitor", {}), ("browser_navigate", {"url": "/"}),
                 ("verify_text_absent", {"text": "Hello"}), ("browser_verify_element_visible", {"role": "button", "accessibleName": "Sign in"})]
        done = self.work({"form": [page(signs_in)], "try-name": [steps, self.verdict("holds")]}, {"id": "form", "accept": ["Scenario name. It greets."]})["form"]
        self.assert_merged(done)
        script = "".join(self.scripts_on_branch().values())
        self.assertEqual((script.count("await expectText("), script.count("await expect(")), (1, 2))

    def test_reviewers_are_given_the_screenshots(self):
        looks = [shell("ls /ez/dependencies/acceptance | sed s/^/seen:/")]
        scripts = {"form": [page(FORM)], "try-adds": [adding(), self.verdict("holds")], "review": [looks, [("finish", {"output": {"approved": True, "findings": []}})]]}
        self.assert_merged(self.work(scripts, {"id": "form", "accept": [ADDS], "review": {}})["form"])
        self.assertRegex(self.model.heard["review"], r"seen:scenario-adds\S*after\.png")


class WithoutBrowser(AcceptanceCase):
    def shown_folders(self):
        return []

    def test_the_task_says_what_to_install_before_anybody_is_paid(self):
        done = self.work({}, {"id": "form", "accept": [ADDS], "retry": {"max_attempts": 3}})["form"]
        self.assertEqual((done["error"]["code"], done["attempt"], self.model.paid), ("ACCEPTANCE_UNTRIED", 1, []))
        self.assertRegex(done["error"]["message"], "could not be tried: .* npm install -g @playwright/mcp")

    def test_a_command_line_tool_is_accepted_in_a_terminal(self):
        scripts = {"tool": [[shell("echo 'echo Hello $1' > greet.sh")]],
                   "try-greets": [[("terminal", {"command": "sh greet.sh Ann | grep -x 'Hello Ann'"})], self.verdict("holds")]}
        done = self.work(scripts, {"id": "tool", "accept": ["Scenario greets. It greets by name."]}, files={"notes.txt": "a tool\n"}, chosen=True)["tool"]
        self.assert_merged(done)
        self.assertEqual(list(self.scripts_on_branch().values()),
                         ["// Scenario: Scenario greets. It greets by name.\nawait terminal(\"sh greet.sh Ann | grep -x 'Hello Ann'\");\n"])

    def test_a_resolver_cannot_change_a_script(self):
        script = ".ez/acceptance/old.js"
        settles = f"echo \"await terminal('true');\" > {script}"
        meets = f"echo began; until [ -e {self.scripts}/released ]; do sleep 0.05; done; "
        self.commit({script: "await terminal('test -e .git');\n"})
        self.serve()
        self.server.register(json.dumps({"name": "two", "repository": str(self.repository), "resolver": {"run": settles, "tries": 1}, "tasks": [
            {"id": name, "run": f"{meets}sed -i 's/test -e .git/echo {name}/' {script}", "verify": "ez-accept"} for name in ("one", "two")]}))
        self.run_id = self.server.start_run("two")
        wait_until(lambda: all(one["attempt"] and "began" in self.ez("logs", self.run_id, name) for name, one in self.tasks().items()), "both tasks")
        (self.scripts / "released").touch()
        [held] = wait_until(lambda: [one for one in self.tasks().values() if one["state"] == "conflict"], "the conflict", 120)
        self.assertIn("changes acceptance scripts: " + script, held["conflict"])


class Goals(AcceptanceCase):
    def requirement(self, name, *scenarios):
        return {"edit": "add_requirement", "id": name, "text": "Notes can be added.", "accept": list(scenarios)}

    def test_a_requirement_holds_by_its_replay_and_stays_green(self):
        self.commit(FILES)
        later = task("later", verify="grep -q Footer page.html", dependencies=["form"])
        scripts = {"form": [page(FORM), BUILT], "try-adds": [adding(), self.verdict("holds")], "later": [page(DEAD_BUTTON + "Footer"), "Done.", page(FORM + "Footer")]}
        self.play(scripts, task={"retry": {"max_attempts": 2, "backoff": "1ms"}}, complete=True, plan=[self.requirement("R1", ADDS), task("form", "R1"), later])
        self.end()
        self.assertEqual((self.states(), self.merged("page.html"), self.model.turns("try-adds")), ({"R1": "holds"}, FORM + "Footer", [0, 1]))
        self.assert_heard("later", "fails: " + ADDS)
        self.assertIn(f"# Scenario: {ADDS}\nez-accept {next(iter(self.scripts_on_branch()))}\n", self.merged(".ez/requirements.md"))

    def test_a_script_task_has_its_scenario_tried_within_the_budget_and_a_change_survives_a_restart(self):
        """In a terminal. The requirement is changed while the run is under way, after its task is done."""
        def greets(name, word):
            return f"Scenario {name}. It says {word}.", [[("terminal", {"command": f"sh greet.sh | grep -x {word}"})], self.verdict("holds")]
        (hello, says_hello), (bye, says_bye) = greets("hello", "Hello"), greets("bye", "Bye")
        first = {"edit": "add_task", "id": "first", "run": "echo echo Hello > greet.sh", "requirements": ["R1"]}
        waits = self.hold("slow", 0)
        self.play({"try-hello": says_hello, "try-bye": says_bye}, top={"budget": {"cost_usd": 5}}, complete=True,
                  plan=[self.requirement("R1", hello), first, task("slow", verify="test -e SLOW", budget_usd=1)])
        self.wait_for("first", "succeeded")
        self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"reason": "Another word.", "edits": [
            {"edit": "change_requirement", "id": "R1", "text": "It says Bye.", "check": f"# Scenario: {bye}"},
            {**first, "id": "second", "run": "echo echo Bye > greet.sh"}]})
        self.wait_for("second", "succeeded")
        self.kill("server")
        waits.set()
        self.end()
        self.assertEqual((self.states(), [path.split("-")[1] for path in self.scripts_on_branch()]), ({"R1": "holds"}, ["bye"]))

    def test_the_script_of_a_changed_requirement_goes(self):
        self.commit(FILES)
        saves = "Scenario saves. A visitor saves a note."
        scripts = {"form": [page(FORM)], "try-adds": [adding(), self.verdict("holds")],
                   "change": [[("change_requirement", {"id": "R1", "text": "Notes are saved.", "accept": [saves]}),
                               ("add_task", {"id": "rename", "prompt": "Do rename.", "requirements": ["R1"]})]],
                   "rename": [page(FORM.replace(">Add<", ">Save<"))], "try-saves": [adding("Save", saves), self.verdict("holds")]}
        self.play(scripts, complete=True, plan=[self.requirement("R1", ADDS), task("form", "R1")])
        self.end()
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Call it Save.", "yes": True})["run"]
        self.end()
        branch = self.server.run(self.run_id)["branch"]
        [path] = git(self.repository, "ls-tree", "-r", "--name-only", branch, ".ez/acceptance").split()
        self.assertIn("scenario-saves", path)


if __name__ == "__main__":
    unittest.main()
