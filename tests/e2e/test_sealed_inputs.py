"""Inputs that a submitter signs and encrypts for a worker: the server never has them, and they open once."""
import json
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

from harness import EZ, ROOT
from secret_case import PLANTED, SecretCase, digest

sys.path[:0] = [str(ROOT / "tests/servers"), str(ROOT / "tests/cli_agents")]
import packages  # noqa: E402
from processes import Process  # noqa: E402

HERE = Path(__file__).resolve().parent
WORKFLOW = """
name: private
inputs: {note: {type: string}}
defaults: {on_failure: fail}
tasks:
  - id: first
    run: "true"
  - id: use
    dependencies: [first]
    env: {NOTE: "${{ inputs.note }}"}
    run: |
      test "$NOTE" = ${{ inputs.note }}
      cat $EZ_INPUT | tee $EZ_OUTPUT
      printf %s "$NOTE" | sha256sum
"""


def jose_folder() -> Path:
    def install(folder: Path) -> None:
        packages.run(["npm", "install", "--prefix", ".", "--ignore-scripts", "--no-audit", (HERE / "jose.txt").read_text().strip()], folder, 300)

    if shutil.which("npm") is None:
        raise unittest.SkipTest("npm is not installed")
    return packages.installed("sealed-inputs", HERE / "jose.txt", install)


class SealedInputsTest(SecretCase):
    def begin(self, *options: str) -> None:
        self.server.start()
        self.server.register(WORKFLOW)
        self.file("private.yaml", WORKFLOW)
        for kind in ("worker", "submitter"):
            self.ez("secrets", "keygen", kind, kind, *options)
            self.ez("secrets", "keygen", kind, "other-" + kind)
        self.worker = Process([EZ, "agent", "--server", self.server.url, "--token-file", str(self.box.data / "token"), "--data", "own",
                               "--payload-key", "worker", "--trust", "submitter.pub"], self.box.root / "worker.log", cwd=self.box.root)
        self.worker.start()
        self.addCleanup(self.worker.stop)

    def submit(self, worker: str = "worker.pub", signer: str = "submitter") -> str:
        return json.loads(self.ez("run", "private.yaml", "-i", "note=@" + self.file("note", PLANTED), "--seal", "note",
                                  "--seal-for", worker, "--sign-with", signer, "--json"))["run"]

    def submit_with_jose(self, signer: str = "submitter", **changed: object) -> str:
        claims = {"sub": "default/private/1/note", "exp": int(time.time()) + 600, "value": PLANTED, **changed}
        sealed = subprocess.check_output(["node", "--input-type=module", "-e", (HERE / "seal_input.mjs").read_text(), self.box.root / signer,
                                          self.box.root / "worker.pub", json.dumps(claims)], cwd=jose_folder(), text=True)
        return self.server.start_run("private", {"note": sealed})

    def assert_refused(self, run: str, why: str, task: str = "first") -> None:
        self.assertEqual(self.server.wait_for_run(run)["state"], "failed")
        error = self.server.call("GET", f"/v1/runs/{run}/tasks/{task}")["error"]
        self.assertEqual(error["code"], "SEALED_INPUT_REFUSED")
        self.assertIn(why, error["message"])

    def test_the_server_never_has_it_and_no_other_run_opens_it(self) -> None:
        self.begin()
        run = self.submit()
        log = self.log_at_end(run)
        self.assertIn(digest(PLANTED), log)
        self.assertIn('"note":"[redacted]"', log)
        sealed = self.server.run(run)["inputs"]["note"]
        self.worker.stop()
        self.worker.start()
        self.assert_refused(self.server.start_run("private", {"note": sealed}), f"{run} has used it")
        self.assert_refused(self.server.start_run("private", {"note": sealed[:-60] + "AAAAAAAA" + sealed[-52:]}), "cannot be decrypted")
        self.assert_refused(self.submit(signer="other-submitter"), "does not trust")
        self.assert_refused(self.submit(worker="other-worker.pub"), "does not have", task="use")
        self.server.register(WORKFLOW.replace("sha256sum", "rev"))
        self.assert_refused(self.server.start_run("private", {"note": sealed}), "not sealed for default/private/2/note")
        self.worker.stop()
        self.assert_clean(self.worker.log.read_bytes(), "the worker's log")
        self.assert_nowhere(run)

    def test_rsa(self) -> None:
        self.begin("--rsa")
        self.assertIn(digest(PLANTED), self.log_at_end(self.submit()))
        self.assertIn(digest(PLANTED), self.log_at_end(self.submit_with_jose()))

    def test_claims_of_another_library(self) -> None:
        self.begin()
        self.assertIn(digest(PLANTED), self.log_at_end(self.submit_with_jose()))
        trusted = json.loads((self.box.root / "submitter.pub").read_text())["kid"]
        for changed, why in (({"exp": 1_000_000_000}, "exp"), ({"exp": 4_000_000_000}, "longer than"), ({"aud": "another"}, "aud"),
                             ({"jti": ""}, "jti"), ({"unsigned": True}, "alg"), ({"signer": "other-submitter", "iss": trusted}, "another key")):
            with self.subTest(changed):
                self.assert_refused(self.submit_with_jose(**changed), why)

    def test_mistakes_start_no_run(self) -> None:
        self.begin()
        for options, error in (("--seal note", "go together"), ("--seal-for worker.pub --sign-with submitter", "go together"),
                               ("--seal nope --seal-for worker.pub --sign-with submitter", "INPUT_INVALID"),
                               ("--seal note --seal-for submitter.pub --sign-with submitter", "KEY_INVALID"),
                               ("--seal note --seal-for worker.pub --sign-with submitter.pub", "KEY_INVALID"),
                               ("--seal note --seal-for private.yaml --sign-with submitter", "KEY_INVALID")):
            self.ez("run", "private.yaml", "-i", "note=" + PLANTED, *options.split(), fails=error)
        self.assertEqual(self.server.call("GET", "/v1/runs")["items"], [])
        self.ez("secrets", "keygen", "worker", "worker", fails="is there already")
        self.ez("agent", "--payload-key", "worker.pub", "--trust", "submitter.pub", fails="not the private key")


if __name__ == "__main__":
    unittest.main()
