"""`ez forge add` in a cluster, and a pull request that outlives the disk of the leader that opened it."""
import json
import os
import subprocess
import unittest

from clusters import ClusterCase, Member
from forge_case import files_with, script
from github_stand_in import GitHub
from harness import EZ, ez, git, wait_until


def forges(member: Member) -> list[str]:
    return sorted(one["name"] for one in member.call("GET", "/v1/forges")["items"])


class Forges(ClusterCase):
    def next_leader(self) -> Member:
        for member in self.cluster.members:
            member.stop()
            member.wipe()
        member = self.cluster.add("--agents", "1", "--agent-types", "exec")
        member.data.mkdir()
        (member.data / "own-token").write_text("unused\n")
        (member.data / "forges.yaml").write_text(f"forges: {{own: {{type: gitea, url: '{self.forge.url}/own', token_file: own-token}}}}\n")
        return member.start().wait()

    def test_an_added_forge_and_its_pull_request_reach_the_next_leader(self) -> None:
        forge = self.forge = GitHub(self.cluster.root / "forge")
        self.addCleanup(forge.close)
        first = self.next_leader()
        added = subprocess.run([EZ, "forge", "add", forge.url, "--name", "added", "--data", first.data], input=forge.token, text=True, capture_output=True)
        self.assertEqual(added.returncode, 0, added)
        source = json.dumps({"name": "change", "repository": forge.address + ".git",
                             "branch": "nightly", "publish": {"pull_request": {}}, "tasks": [script("one")]})
        self.assertEqual(first.wait_for_run(first.start_run(source))["state"], "succeeded")
        wait_until(lambda: forge.requests, "the pull request")
        second = self.next_leader()
        self.assertEqual(forges(second), ["added", "own"])
        self.assertEqual(files_with(forge.token, second.data), [])
        self.assertEqual(second.wait_for_run(second.start_run(source))["state"], "succeeded")
        wait_until(lambda: git(forge.bare, "show", "nightly:one.txt") == "one\none\n", "the second push", pause_s=0.2)
        self.assertEqual(len(forge.requests), 1)
        self.assertIn("that each member of the cluster reads", ez("forge", "remove", "own", data=second.data).stderr)
        second.ez("forge", "remove", "added")
        third = self.next_leader()
        self.assertEqual(forges(third), ["own"])
        self.assertEqual(json.loads((third.data / "added-forges.json").read_text())["tokens"], {})

    def test_a_plain_token_of_an_earlier_version_is_sealed(self) -> None:
        forge = self.forge = GitHub(self.cluster.root / "forge")
        self.addCleanup(forge.close)
        first = self.cluster.add()
        first.data.mkdir()
        settings = json.dumps({"forges": {"added": {"type": "github", "url": forge.url, "token_file": "forge-tokens/added"}}})
        (first.data / "added-forges.json").write_text(json.dumps({"settings": settings, "tokens": {"added": forge.token + "\n"}}))
        self.assertEqual(forges(first.start().wait()), ["added"])
        self.assertEqual(files_with(forge.token, first.data), [])
        report = self.next_leader().call("POST", "/v1/forges/check", {"repository": forge.address})
        self.assertEqual(report["account"], "bot")

    @unittest.skipUnless(os.environ.get("EZ_PREVIOUS"), "EZ_PREVIOUS=$(scripts/build-previous) runs it")
    def test_a_token_stays_readable_for_an_older_member(self) -> None:
        forge = GitHub(self.cluster.root / "forge")
        self.addCleanup(forge.close)
        old, new = self.cluster.add(), self.cluster.add()
        old.command[0] = os.environ["EZ_PREVIOUS"]
        old.start().wait()
        old.stop()
        forges(new.start().wait())
        new.call("POST", "/v1/forges", {"url": forge.url, "type": "github", "token": forge.token})
        self.assertIn("./added-forges.json", files_with(forge.token, new.data))
        old.command[0] = EZ
        old.start().wait()
        wait_until(lambda: not files_with(forge.token, old.data) + files_with(forge.token, new.data), "the sealed token", 150, 1)


if __name__ == "__main__":
    unittest.main()
