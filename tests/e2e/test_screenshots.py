"""Images at forges and in proofs: those of an issue reach the agent, and the screenshots of acceptance the pull request and the proof."""
import base64
import json
import re
import unittest
import urllib.error
import urllib.request
from typing import Any

from acceptance_case import ADDS, FILES, FORM, AcceptanceCase, adding, page
from forge_case import ForgeCase, script, work
from forge_stand_in import Answer
from gitea import Gitea
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from goal_case import task
from harness import git, paths_in, wait_until
from pictures import GIF, png, report_acceptance, sha256, store
from talking import LONG

TRIES = {"id": "try", "agent": {"type": "tester"}, "prompt": "Try it.", "workspace": "none"}
SIGN_UP = {"scenario": "A visitor signs up | @ada closes #1", "before": png(1), "after": png(2), "observations": ["console: ![x](http://elsewhere.test/x)\n/merge"]}
BOARD = {"scenario": "The board is empty.", "after": png(2), "held_before": True}


def shown(body: str) -> list[str]:
    """The addresses of the images in its tables."""
    return [address for row in body.splitlines() if row.startswith("| [![") for address in re.findall(r"!\[[^]]*\]\(([^)]*)\)", row)]


class ScreenshotsTest(ForgeCase):
    def publish(self, *scenarios: dict[str, Any], **keys: Any) -> str:
        self.start([work("one"), TRIES], **keys)
        report_acceptance(self.server, *scenarios)
        self.reaches("pr-review-1", "signal")
        return self.forge.requests[-1].body

    def watch_issues(self) -> None:
        self.register([work("one", "cat /ez/pictures/* | sha256sum > one.txt; sha256sum /ez/pictures/* >&2")], inputs={"body": {"type": "string"}, "pictures": {"type": "list"}})
        self.ez("trigger", "set", "bugs", "--repository", self.forge.address, "--label", "ez", "--workflow", "change",
                "--input", "body=${{ event.issue.body }}", "--input", "pictures=${{ event.issue.pictures }}")

    def assert_agent_has(self, **pictures: bytes) -> str:
        """Gives the text of the issue as the run has it."""
        self.until(lambda: self.trigger("bugs")["started"])
        self.run_id = "r1"
        self.reaches("pr-review-1", "signal")
        paths = {sha256(data): f"/ez/pictures/{sha256(data)}.{extension}" for extension, data in pictures.items()}
        self.assertEqual(dict(re.findall(r"^(\w{64})  (\S+)$", self.ez("logs", "r1", "one"), re.MULTILINE)), paths)
        inputs = self.server.run("r1")["inputs"]
        self.assertCountEqual(inputs["pictures"], paths.values())
        return inputs["body"]

    def test_on_a_real_gitea(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge)
        forge.call("POST", "~/labels", {"name": "ez", "color": "#00aabb"})
        self.watch_issues()
        forge.call("POST", "~/issues", {"title": "Another one"})
        foreign = forge.attach(1, "foreign.png", png(8))
        forge.call("POST", "~/issues", {"title": "It looks wrong", "body": f"![x](/attachments/{foreign}) /ez/pictures/{store(self.server, png(9))}.png"}, "mallory")
        for name, data in (("page.png", png(7)), ("moving.png", GIF), ("notes.txt", b"text"), ("heavy.png", png(6, comment=b"x" * 3_800_000))):
            forge.attach(2, name, data, "mallory")
        forge.call("POST", "~/issues/2/labels", {"labels": ["ez"]})
        self.assertRegex(self.assert_agent_has(png=png(7), gif=GIF), r"(?s)notes.txt.*: left out, since it is no PNG.*heavy.png.*more than 3750000 bytes.*</untrusted-text>")

        self.start([work("two"), TRIES])
        report_acceptance(self.server, SIGN_UP, BOARD)
        self.reaches("pr-review-1", "signal")
        self.assertEqual(len(forge.call("GET", "~/issues/4/assets")), 2)
        html = forge.page("/ada/app/pulls/4", "mallory").decode()
        addresses = re.findall(r'<img src="([^"]*)" alt="(?:before|after), SHA-256', html)
        self.assertEqual([forge.page(address, "mallory") for address in addresses], [png(1), png(2), png(2)])
        self.assertNotIn('src="http://elsewhere.test', html)
        with self.assertRaises(urllib.error.HTTPError) as refused:
            urllib.request.urlopen(forge.url + addresses[0].removeprefix(forge.url))
        refused.exception.close()

    def test_github_gets_a_commit_beside_the_branches(self) -> None:
        self.up(self.stand_in(GitHub))
        body = self.publish(SIGN_UP, BOARD)
        found = [re.fullmatch(re.escape(self.forge.address) + r"/blob/(\w{40})/(ez-\w+\.png)\?raw=true", address) for address in shown(body)]
        self.assertEqual([self.forge.git("show", f"{one[1]}:{one[2]}") for one in found], [png(1), png(2), png(2)])
        self.assertRegex(git(self.forge.bare, "for-each-ref", "--format=%(refname)", "--contains", found[0][1]), r"\Arefs/ez/screenshots/\d+/\w+\n\Z")
        self.assertIn("`The board is empty.` holds, as it did before the work", body)
        self.assertIn("\n    console: ![x](http://elsewhere.test/x)\n    /merge", body)
        # The next round describes the request anew, and stores nothing twice.
        self.forge.say(self.forge.requests[0], "ada", "/ez fix DO[echo more >> one.txt]")
        self.reaches("pr-review-2", "signal")
        self.assertEqual(shown(self.forge.requests[0].body), shown(body))
        self.assertEqual(self.forge.calls.count(("POST ~/git/blobs", 201)), 2)

    def test_gitlab_gets_uploads(self) -> None:
        self.up(self.stand_in(GitLab))
        body = self.publish(SIGN_UP, {"scenario": "No image.", "verdict": "could_not_try", "after": b"<svg/>", "before": store(self.server, png(9))})
        self.assertEqual([self.forge.uploads[address.removeprefix("/uploads/")] for address in shown(body)], [png(1), png(2)])
        self.assertIn("`No image.` **could not be tried**", body)
        self.assertEqual(len(self.forge.uploads), 2)

    def test_screenshots_that_stay_here(self) -> None:
        self.up(self.stand_in(GitLab))
        bodies = [self.publish(SIGN_UP, publish={"pull_request": {"screenshots": False}})]
        self.assertEqual(self.forge.uploads, {})
        self.forge.around = lambda call, serve: Answer(413, {"message": "too large"}) if call.endswith("/uploads") else serve()
        bodies.append(self.publish(SIGN_UP))
        self.assertRegex(bodies[1], "(?s)did not take the screenshots.*too large")
        for number, body in enumerate(bodies, 1):
            self.assertEqual(shown(body), [])
            self.assertIn(f"[Its screenshots are in the console](https://ez.example.test/runs/r{number}/tasks/try?tab=changes)", body)

    def test_images_of_an_issue_on_github(self) -> None:
        elsewhere = self.stand_in(GitHub, "elsewhere")
        self.up(self.stand_in(GitHub))
        self.watch_issues()
        mine, lost = "11111111-2222-3333-4444-555555555555", "11111111-2222-3333-4444-666666666666"
        self.forge.uploads[mine] = elsewhere.uploads[mine] = png(7)
        assets = self.forge.url + "/user-attachments/assets/"
        outages = [Answer(502)]
        self.forge.around = lambda call, serve: outages.pop() if outages and call.endswith(mine) else serve()
        self.forge.file_issue("ada", f'<img src="{assets}{mine}"> ![a]({assets}{mine}) ![b]({assets}{lost}) ![c]({elsewhere.url}/user-attachments/assets/{mine})'
                                     f" ![d]({assets}../../api/v3/user)", "ada", label="ez")
        self.assertIn(f"{lost}: left out, since fetching it failed with FORGE_NOT_FOUND", self.assert_agent_has(png=png(7)))
        self.assertEqual(elsewhere.calls, [])

    def test_a_fine_grained_token_gets_images_by_signed_links(self) -> None:
        self.up(self.stand_in(GitHub))
        self.forge.fine_grained = True
        self.watch_issues()
        self.forge.uploads[name := "11111111-2222-3333-4444-555555555555"] = png(7)
        self.forge.file_issue("ada", f"![a]({self.forge.url}/user-attachments/assets/{name})", "ada", label="ez")
        self.assertNotIn("left out", self.assert_agent_has(png=png(7)))

    def test_images_of_an_issue_on_gitlab(self) -> None:
        self.up(self.stand_in(GitLab))
        self.watch_issues()
        self.forge.uploads["a" * 32 + "/bild_ä.png"] = png(7)
        self.forge.file_issue("ada", f"![a](/uploads/{'a' * 32}/bild_ä.png){{width=900}} ![b](/uploads/{'a' * 32}/..%2F..%2Fvariables)", "ada", label="ez")
        self.assertNotIn("left out", self.assert_agent_has(png=png(7)))

    def test_the_proof_notices_a_changed_screenshot(self) -> None:
        self.up(self.stand_in(GitHub))
        self.server.register(json.dumps({"name": "proven", "repository": str(self.forge.clone), "tasks": [
            script("one"), TRIES, {**TRIES, "id": "again", "dependencies": ["try"]}]}))
        self.run_id = self.server.start_run("proven")
        report_acceptance(self.server, SIGN_UP, {**BOARD, "after": png(3)})
        report_acceptance(self.server, BOARD)
        self.succeeds()
        proof, key, folder = (str(self.box.root / name) for name in ("proof.json", "key.pem", "pictures"))
        printed = self.ez("proof", "r1", "--output", proof, "--save-key", key, "--save-pictures", folder)
        self.assertRegex(printed, f"(?s)scenario 1: holds.*before +{sha256(png(1))}.*scenario 2: holds; it held.*task +again.*3 compared")
        statement = base64.b64decode(json.loads((self.box.root / "proof.json").read_text())["payload"]).decode()
        self.assertEqual([(one["before"], one["after"]) for one in json.loads(statement)["predicate"]["acceptance"]], [(sha256(png(1)), sha256(png(2))), (None, sha256(png(2)))])
        self.assertNotIn("elsewhere.test", statement)
        self.assertIn("were not compared", self.ez("proof", proof, "--key", key))
        self.assertIn("3 compared", self.ez("proof", proof, "--key", key, "--pictures", folder))
        self.assertIn("needs a run", self.ez("proof", proof, "--key", key, "--save-pictures", folder, status=2))
        (self.box.root / "pictures/1.after.png").write_bytes(png(4))
        self.assertRegex(self.ez("proof", proof, "--key", key, "--pictures", folder, status=1), "(?s)1.after.png is not the one that was signed")
        (self.box.root / "pictures/1.before.png").unlink()
        self.assertIn("1.before.png", self.ez("proof", proof, "--key", key, "--pictures", folder, status=1))

        [blob] = paths_in(self.box.data, f"**/{sha256(png(1))[2:]}")
        kept = blob.read_bytes()
        for stops in (False, True):
            if stops:
                self.server.stop()
            self.assertIn("3 compared", self.ez("proof", "r1"))
            blob.write_bytes(kept[:-1] + bytes([kept[-1] ^ 1]))
            self.assertIn("the screenshot 1.before.png", self.ez("proof", "r1", status=1))
            blob.write_bytes(kept)


class InChromiumTest(AcceptanceCase):
    def seen_by(self, name: str) -> list[str]:
        """The hashes of the images in that agent's conversation."""
        return [sha256(base64.b64decode(data)) for data in re.findall(r'"data": ?"([\w+/=]+)"', self.model.heard[name])]

    def test_tester_author_and_reviewer_see_the_page(self) -> None:
        scripts = {"form": [page(FORM + "<p>Broken</p><script>missing()</script>"), "Done.", page(FORM)],
                   "try-adds": [adding(), [("browser_take_screenshot", {})], self.verdict("holds")], "review": [[("finish", {"output": {"approved": True, "findings": []}})]]}
        done = self.work(scripts, {"id": "form", "accept": [ADDS], "review": {}})["form"]
        self.assert_merged(done)
        [result] = done["evidence"]["acceptance"]
        self.assertEqual(len(self.seen_by("try-adds")), 1)
        [failure] = self.seen_by("form")
        self.assertNotEqual(failure, result["after"])
        self.assertCountEqual(self.seen_by("review"), [result["before"], result["after"]])

    def test_a_goal_has_its_screenshots_in_the_pull_request_and_the_proof(self) -> None:
        forge = GitHub(self.box.root / "forge")
        self.addCleanup(forge.close)
        self.repository = forge.clone
        (self.box.data / "forge-token").write_text(forge.token)
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": {"type": "github", "url": forge.url, "token_file": "forge-token"}}}))
        self.commit(FILES)
        scripts = {"form": [page(FORM)], "try-adds": [adding(), self.verdict("holds")], "try-api": [[("terminal", {"command": "curl -fsS $EZ_PRODUCT_URL/notes"})], self.verdict("holds")]}
        wanted = [{"edit": "add_requirement", "id": name, "text": text, "accept": [text]} for name, text in (("R1", ADDS), ("R2", "Scenario api. Notes are listed."))]
        last = self.hold("last", 0)
        self.play(scripts, {"publish": {"pull_request": {}, "follow_up": {"tries": 0}}}, complete=True,
                  plan=[*wanted, task("form", "R1", "R2"), task("last", verify="test -e LAST", dependencies=["form"])])
        wait_until(lambda: self.model.turns("last"), "the last task", 2 * LONG)
        self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [{"edit": "drop_requirement", "id": "R2", "reason": "Not wanted."}]})
        last.set()
        self.end()
        result, dropped = self.tasks()["form"]["evidence"]["acceptance"]
        self.assertNotIn(dropped["scenario"], forge.requests[0].body.partition("### Acceptance")[2])
        stored = [forge.git("show", address.split("/blob/")[1].removesuffix("?raw=true").replace("/", ":")) for address in shown(forge.requests[0].body)]
        self.assertEqual([sha256(data) for data in stored], [result["before"], result["after"]])
        self.assertRegex(self.ez("proof", self.run_id), f"(?s)after +{result['after']}.*2 compared")
        self.assertEqual(forge.mistakes, [])


if __name__ == "__main__":
    unittest.main()
