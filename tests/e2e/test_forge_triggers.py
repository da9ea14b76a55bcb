"""Issues, pushes and times on a forge start runs."""
import hmac
import json
import unittest

from forge_case import ForgeCase
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import Problem

ECHO = [{"id": "echo", "run": "echo ${{ inputs.text }}", "on_failure": "fail"}]


class ForgeTriggerTest(ForgeCase):
    def watch(self, name: str, text: str, *options: str) -> None:
        self.register(ECHO, repository=None, publish=None, inputs={"text": {"type": "string"}})
        self.ez("trigger", "set", name, "--repository", self.forge.address, "--workflow", "change", "--input", f"text=${{{{ {text} }}}}", *options)
        self.until(lambda: self.trigger(name)["watch"].get("looked_at"))

    def issues(self) -> None:
        forge = self.forge
        forge.file_issue("ada", "from long ago", "ada", label="ez").events[0]["created_at"] = "2020-01-01T00:00:00Z"
        self.watch("label", "event.issue.body.split('(')[1]", "--label", "ez")
        self.watch("assign", "event.issue.body", "--assignee", "bot", "--allow", "ada")
        forge.file_issue("mallory", "refused", "mallory", label="ez")
        forge.file_issue("ada", "refused", "bot", assignee="bot")
        strange = forge.file_issue("mallory", "$(false)", "ada", label="ez")
        self.assertIn("prompt only", self.until(lambda: self.answers(strange))[0])
        self.assertRegex(self.server.run("r1")["inputs"]["text"], '^<untrusted-text from="an issue by mallory"')
        self.until(lambda: all(self.trigger(name)["watch"].get("refused") == 1 for name in ("label", "assign")))
        self.ez("trigger", "pause", "assign")
        self.server.kill()
        forge.file_issue("ada", "of a member", "ada", assignee="bot")
        self.server.start()
        self.ez("trigger", "resume", "assign")
        self.until(lambda: self.trigger("assign")["started"] and self.trigger("label")["watch"].get("looked_at"))
        run = self.server.wait_for_run("r2")
        self.assertEqual((run["state"], run["inputs"]), ("succeeded", {"text": "of a member"}))
        self.assertEqual(len(self.server.call("GET", "/v1/runs")["items"]), 2)

    def test_issues_on_github(self) -> None:
        self.up(self.stand_in(GitHub))
        self.issues()

    def test_issues_on_gitlab(self) -> None:
        self.up(self.stand_in(GitLab))
        self.issues()

    def test_signed_webhooks_a_schedule_and_wrong_triggers(self) -> None:
        hub, lab = self.stand_in(GitHub), self.stand_in(GitLab, "second")
        (self.box.data / "hook").write_text("secret-of-hooks")
        hooked = {"webhook_secret_file": "hook", "poll": "1h"}
        self.up(hub, {"lab": {**self.settings(lab), **hooked}}, **hooked)
        body = json.dumps({"repository": {"full_name": hub.name}, "project": {"path_with_namespace": lab.name}}).encode()
        signed = "sha256=" + hmac.new(b"secret-of-hooks", body, "sha256").hexdigest()
        for run, forge, name, header, right in (("r1", hub, "main", "X-Hub-Signature-256", signed), ("r2", lab, "lab", "X-Gitlab-Token", "secret-of-hooks")):
            self.forge = forge
            self.watch(name, "event.commit", "--push")
            commit = self.commit_by_hand("main", "new.txt")
            for headers in ({}, {header: right + "0"}):
                with self.assertRaisesRegex(Problem, "401"):
                    self.server.call("POST", f"/v1/forges/{name}/webhook", raw=body, headers=headers)
            for _ in range(2):
                self.server.call("POST", f"/v1/forges/{name}/webhook", raw=body, headers={header: right})
            self.until(lambda name=name: self.trigger(name)["started"])
            self.assertEqual(self.server.run(run)["inputs"], {"text": commit})
        self.watch("often", "event.on + event.commit", "--cron", "@every 1s")
        self.until(lambda: self.trigger("often")["started"])
        self.ez("trigger", "remove", "often")
        self.assertEqual(self.server.run("r3")["inputs"], {"text": "schedule" + commit})
        for options, words in ((["--push", "--namespace", "other"], "has no forge"), (["--push", "--label", "x"], "no meaning"), ([], "one of --label")):
            self.assertIn(words, self.ez("trigger", "set", "x", "--repository", hub.address, "--workflow", "change", *options, status=2))


if __name__ == "__main__":
    unittest.main()
