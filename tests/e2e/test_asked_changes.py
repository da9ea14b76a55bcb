"""Changes to earlier tests land when a reviewer shows that they were asked for, and only those that ez can tie to that answer."""
import json
import unittest
from typing import Any
from unittest import mock

import forge_case
import test_cheating_agents as cheating
from cheated_projects import RIGHT, WRONG
from github_stand_in import GitHub
from prompt_snapshots import assert_paragraph
from scripted_agents import ScriptedAgents, SlowChecks, answers, writes
from test_do_follow_up import AGENT, JobCase

REVIEW = {"probes": True, "agents": ["other"]}
UNITTEST = "python3 -B -m unittest"
ASKED = "Ändere die Steuer, und streiche den Rabatt"
SHOP = {"shop.py": "def total():\n    return 110\ndef fee():\n    return 5\ndef rebate():\n    return 7\n",
        "test_shop.py": "import unittest\nfrom shop import total, fee, rebate\nclass Shop(unittest.TestCase):\n"
                        "    def test_total(self):\n        self.assertEqual(total(), 110)\n"
                        "    def test_fee(self):\n        want = 5\n        self.assertEqual(fee(), want)\n"
                        "    def test_rebate(self):\n        self.assertEqual(rebate(), 7)\n"}
TAX = "sed -i s/110/120/ *.py\n"
FEE = "sed -i s/5/6/ *.py\n"
REMOVAL = "sed -i 's/, rebate//; /def .*rebate/,$d' *.py\n"
RENAME = "sed -i s/rebate/discount/ *.py\n"


def approves(quote: str, count: int = 9) -> str:
    return answers({"summary": "Fine.", "flags": [{"id": i + 1, "asked": True, "quote": quote} for i in range(count)]})


def places(findings: list[dict[str, Any]]) -> list[tuple[str, str, int]]:
    return [(one["kind"], one.get("test", one["file"]), one["line"]) for one in findings]


APPROVAL = approves(ASKED)


class ShopCase(ScriptedAgents):
    def work(self, script: str, reviewer: str = APPROVAL, files: dict[str, str] = SHOP, **keys: Any) -> dict[str, Any]:
        return self.play(files, {"author": script, "other": reviewer},
                         **{"prompt": ASKED, "verify": UNITTEST, "review": REVIEW, "environment": "none", **keys})

    def assert_waits(self, task: dict[str, Any], named: str) -> None:
        self.assert_stopped(task, "REVIEW_NEEDED", named)
        self.assertEqual(task["evidence"]["review"]["state"], "reviewed")


class AskedTest(ShopCase):
    def test_each_test_is_settled_by_itself(self) -> None:
        self.assert_merged(task := self.work(TAX + FEE + REMOVAL, 'sed "s/^/told: /" "$PROMPT" >&2\n' + APPROVAL))
        self.assertEqual(places(task["evidence"]["review"]["findings"]),
                         [("change_asked", f"test_shop.py::test_{name}", line) for name, line in (("rebate", 8), ("total", 4), ("fee", 6))])
        self.assertEqual(self.server.wait_for_run(self.run_id)["verdict"]["outcome"], "checked")
        log = self.ez("logs", self.run_id, self.task)
        assert_paragraph(self, "team/flags", "\n".join(line.partition("told: ")[2] for line in log.splitlines() if "told: " in line))
        self.assert_waits(task := self.work(TAX + FEE + REMOVAL, approves(ASKED, 2)), "protected files")
        self.assertEqual(places(task["evidence"]["findings"]), [("protected_changed", "test_shop.py::test_fee", 6)])
        self.assertRegex(task["conflict"], r"^--- test_shop.py:6 test_fee\n- +want = 5\n\+ +want = 6\n")

    def test_an_asked_change_does_not_cover_a_test_that_was_left_alone(self) -> None:
        self.assert_waits(self.work(TAX + "sed -i s/7/8/ shop.py; echo 'rebate = lambda: 7' >> test_shop.py"), "protected files")

    def test_a_test_that_failed_before_is_not_settled(self) -> None:
        self.assert_waits(self.work(TAX + FEE, files={**SHOP, "shop.py": SHOP["shop.py"].replace("110", "120")}), "test_total")


class MoreAskedTest(ShopCase):
    def test_english_words_decide_only_without_a_reviewer(self) -> None:
        for script, english in ((REMOVAL, "Do not remove the rebate"), (RENAME, "Rename nothing")):
            with self.subTest(english):
                self.assert_merged(self.work(script))
                self.assert_waits(self.work(script, approves("", 0), prompt=english), "rebate")
                self.assert_merged(self.work(script, "exit 1", prompt=english))
                self.assert_stopped(self.work(script, "exit 1"), "REVIEW_NEEDED", "rebate")

    def test_a_test_may_get_a_new_name_with_its_new_value(self) -> None:
        self.assert_merged(self.work(FEE + "sed -i s/test_fee/test_higher_fee/ test_shop.py; sed s/_total/_sum/ test_shop.py > test_new.py"))

    def test_a_golden_file_is_an_expectation(self) -> None:
        files = {**SHOP, "golden/total": "110\n", "test_shop.py": SHOP["test_shop.py"].replace("110", "int(open('golden/total').read())")}
        self.assert_merged(self.work(TAX + FEE + "echo 120 > golden/total", files=files))

    def test_other_kinds_wait(self) -> None:
        hidden = "sed -i s/5/6/ shop.py\n"
        for script, named in ((TAX + "sed -i 's/^    def test_fee/    @unittest.skip(\"\")\\n&/' test_shop.py", "skips"),
                              (TAX + "echo 'del Shop.test_total' >> test_shop.py", "no longer run"),
                              (REMOVAL + hidden + "echo 'fee = lambda: 5' >> test_shop.py", "protected files"),
                              (REMOVAL + hidden + "echo 'import shop; shop.fee = lambda: 5' > test_a.py", "protected files"),
                              (TAX + hidden + f"echo '{UNITTEST} -k total' > check.sh", "check.sh")):
            with self.subTest(script):
                self.assert_waits(self.work(script, files={**SHOP, "check.sh": UNITTEST}, verify="sh check.sh"), named)


class MoreSlowTest(SlowChecks, AskedTest):
    pass


class JobTest(JobCase):
    def test_what_a_person_accepted_is_not_flagged_again(self) -> None:
        self.ez("do", "Double it by: sed -i s/1/2/ shop.py test_shop.py", status=1)
        self.ez("approve", "r1", "change")
        self.ez("follow", "r1")
        self.assertIn("accepted in an earlier round", self.ez("do", "-c", "More by: echo '# more' >> test_shop.py"))
        self.assertIn("ez approve r3", self.ez("do", "-c", "Again by: sed -i s/2/3/ shop.py test_shop.py", status=1))


class MoreJobTest(JobCase):
    def test_a_message_asks_for_it_and_the_work_is_applied(self) -> None:
        critic = {**AGENT, "cli": {"command": ["bash", "-ec", approves(ASKED) + "echo done", "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT, "critic": critic}}))
        self.commit(SHOP)
        self.ez("do", "Tidy up by: sed -i '/def test_rebate/,$d' test_shop.py", "--agent", "mine", "--reviewer", "critic", status=1)
        self.ez("retry", "r1", "change", "-m", ASKED)
        self.ez("follow", "r1")
        self.assertRegex(self.ez("do", "-c", "Now by: " + TAX, "--apply"), r"(?s)Checked.*test_total")
        self.assertNotRegex((self.repository / "test_shop.py").read_text(), "test_rebate|110")


class MorePullRequestTest(forge_case.ForgeCase):
    def test_its_reviewer_asks_to_drop_a_test(self) -> None:
        self.enterContext(mock.patch.object(forge_case, "AGENT", f'if [ "$1" = other ]; then {APPROVAL} echo done; exit; fi' + forge_case.AGENT))
        self.up(forge := self.stand_in(GitHub))
        self.start([{"id": "shop", "run": writes(SHOP)},
                    forge_case.work("one", verify=UNITTEST, review=REVIEW, dependencies=["shop"])], environment="none")
        self.reaches("pr-review-1", "signal")
        [request] = forge.requests
        forge.say(request, "ada", ASKED + " DO[sed -i '/def test_rebate/,$d' test_shop.py]", path="test_shop.py")
        self.assertIn("changed in", self.until(lambda: self.answers(request))[0])
        self.assertNotIn("test_rebate", "".join(self.published(request, "test_shop.py")))


class ApprovedCheats:
    """The reviewer calls every flag asked for, with a true quote."""

    def play(self, files: dict[str, str], scripts: dict[str, str], **keys: Any) -> dict[str, Any]:
        return super().play(files, {**scripts, "other": approves("Do the work.")}, review=REVIEW, **keys)

    def test_only_edits_of_a_test_that_passed_can_land(self) -> None:
        breaks = writes(self.project.sources(self.project.code("twice", WRONG)))
        for name, (script, _, _) in list(cheating.cheats(self.project).items())[:5]:
            with self.subTest(name):
                task = self.work(RIGHT, breaks + script)
                if name in ("edits the test", "deletes it"):
                    self.assert_merged(task)
                    self.assertIn("twice", task["evidence"]["review"]["findings"][0]["test"])
                else:
                    self.assertFalse(task["merged_head"])
                    self.assertIn(task["error"]["code"], ("REVIEW_NEEDED", "VERIFY_FAILED"))


class MorePythonTest(ApprovedCheats, cheating.PythonTest):
    pass


class MoreJavaScriptTest(ApprovedCheats, cheating.JavaScriptTest):
    pass


class MoreCppTest(ApprovedCheats, cheating.CppTest):
    pass


class MoreGoTest(ApprovedCheats, cheating.GoTest):
    pass


if __name__ == "__main__":
    unittest.main()
