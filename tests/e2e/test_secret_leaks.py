"""Tasks get a planted secret and give it away; it is looked for in all that the server writes, sends and prints."""
import json
import unittest

from harness import Worker, git, make_repository, paths_in, wait_until
from llm_provider import SECRET, Provider
from secret_case import MARK, PLANTED, SecretCase, digest

SPILL = r"""
spill() {
  env | grep TOKEN
  for before in "" u: us: user:; do printf %s "$before$TOKEN" | base64; done
  echo "$TOKEN" | basenc --base64url
  python3 -c 'import json, os, urllib.parse as url
value = os.environ["TOKEN"]
print(json.dumps(value), json.dumps(json.dumps(value)), url.quote(value), url.quote_plus(value), value.encode().hex())'
  printf %s "$TOKEN" | dd bs=1 status=none
  (set -x; : "$TOKEN") 2>&1
}
"""


class SecretLeaksTest(SecretCase):
    def setUp(self) -> None:
        super().setUp()
        self.repository = make_repository(self.box.root / "repo")

    def plant(self, agents: int = 1) -> None:
        self.server.agents = agents
        self.server.extra += ["--log-level", "debug"]
        self.server.start()
        self.ez("secrets", "set", "token", given=PLANTED)
        self.ez("secrets", "set", "word", given=MARK)

    def test_logs_outputs_and_artifacts(self) -> None:
        self.plant()
        script = SPILL + r"""
spill; spill >&2; spill > $EZ_ARTIFACTS/all.txt
for before in "" u:; do echo x > "$EZ_ARTIFACTS/of-$before$(printf %s "$TOKEN" | basenc -w0 --base64url)"; done
python3 -c 'import json, os; value = os.environ["TOKEN"]; print(json.dumps({value: [value]}))' > $EZ_OUTPUT
stat -c 'mode %a' $KEY; sha256sum < $KEY; echo "word: ${WORD-none}"
echo .npmrc > .gitignore; echo "$TOKEN" > .npmrc; rm numbers.txt
"""
        check = f'echo "$TOKEN" | tee .npmrc; printf %s "$TOKEN" | sha256sum | grep -q {digest(PLANTED)}'
        run = self.start_task(self.repository, run=script, verify=check, secrets=["token", {"name": "token", "env": "KEY", "file": True}])
        log = self.log_at_end(run)
        for text in ("TOKEN=[redacted]", "mode 400", digest(PLANTED), "word: none", "cut out of an artifact"):
            self.assertIn(text, log)
        self.assertEqual(self.server.call("GET", f"/v1/runs/{run}/tasks/use")["output"], {"[redacted]": ["[redacted]"]})
        self.assertIn("of-[redacted]", self.ez("artifacts", run))
        self.assert_nowhere(run, self.repository)

    def test_errors_and_what_the_next_attempt_is_told(self) -> None:
        self.plant()
        run = self.start_task(self.repository, run='ln -s x "$EZ_ARTIFACTS/$WORD"', verify='echo "$WORD"; test $EZ_ATTEMPT = 2',
                              secrets=["word"], retry={"max_attempts": 2, "backoff": "1ms"})
        self.assertIn("$EZ_ARTIFACTS/[redacted]", self.log_at_end(run, "failed"))
        self.assert_nowhere(run, self.repository)

    def test_commits(self) -> None:
        self.plant()
        script = 'echo good > work.txt; echo "key=$WORD" >> README.md; touch $WORD; ln -s $WORD link; git init -q in; echo $WORD > in/env'
        run = self.start_task(self.repository, run=script, secrets=["word"])
        self.assertIn("SECRET_IN_WORK", self.log_at_end(run, "failed"))
        kept = git(self.repository, "log", "--all", "--patch")
        self.assertIn("+good", kept)
        self.assertIn("+key=[redacted]", kept)
        self.assert_nowhere(run, self.repository)

    def test_what_a_killed_worker_leaves_is_not_committed(self) -> None:
        self.plant(agents=0)
        worker = Worker(self.server, "worker", 1, self.box.data / "work").start()
        self.addCleanup(worker.stop)
        run = self.start_task(self.repository, secrets=["word"], retry={"max_attempts": 2, "backoff": "1ms"},
                              run="test $EZ_ATTEMPT = 2 || { echo $WORD > .env; touch written; tail -f /dev/null; }")
        wait_until(lambda: paths_in(worker.workspaces, "*/*/written"), "the task's file")
        worker.kill()
        worker.start()
        self.log_at_end(run)
        worker.stop()
        self.assert_nowhere(run, self.repository)

    def plant_with_model(self, provider: Provider) -> None:
        self.addCleanup(provider.close)
        (self.box.data / "agents.yaml").write_text(
            "version: 1\ntypes:\n  tester: {runner: llm, models: [scripted-1], limits: {max_output_tokens: 1000}}\n")
        self.server.wrapper = ["env", "EZ_TEST_KEY=" + SECRET]
        self.server.extra = ["--models", provider.configure(self.box.root), "--agent-types", "exec,tester"]
        self.plant()

    def test_the_last_words_of_a_service(self) -> None:
        provider = Provider([("write_file", {"path": "README.md", "content": "strict"}), ("finish", {"summary": "changed"}),
                             ("write_file", {"path": "README.md", "content": "fine"}), ("finish", {"summary": "mended"})])
        self.plant_with_model(provider)
        works = 'test -z "$WORD" || ! grep -q strict README.md'
        service = {"run": works + ' || { echo "refused: $WORD"; exit 1; }; exec tail -f /dev/null', "ready": works}
        run = self.start_task(self.repository, agent={"type": "tester"}, prompt="Change it.", verify="grep fine README.md", secrets=["word"],
                              environment={"services": {"picky": service}})
        self.log_at_end(run)
        self.assertIn("refused: [redacted]", provider.told()[1])
        self.assert_clean(json.dumps(provider.requests), "requests to the model")

    def test_a_long_secret_in_the_last_words_of_a_service(self) -> None:
        self.plant()
        self.ez("secrets", "set", "long", given=MARK + "".join(digest(str(number)) for number in range(24)) + MARK)
        service = {"run": 'test -z "$LONG" || { echo "refused: $LONG"; exit 1; }; exec tail -f /dev/null',
                   "ready": 'test -z "$LONG" || { echo "not yet: $LONG"; exit 1; }'}
        run = self.start_task(self.repository, run="true", secrets=["long"], environment={"services": {"picky": service}})
        self.assertIn("refused: [redacted] not yet: [redacted]", " ".join(self.log_at_end(run, "failed").split()))
        self.assert_nowhere(run, self.repository)

    def test_transcripts_and_what_a_model_is_told(self) -> None:
        provider = Provider([("run_command", {"command": SPILL + 'spill; echo "$TOKEN" > note'}), ("read_file", {"path": "note"}),
                             ("run_command", {"command": "echo fine > note"}), ("finish", {"summary": "it is " + PLANTED})])
        self.plant_with_model(provider)
        run = self.start_task(self.repository, agent={"type": "tester"}, prompt="Look around.", verify="grep fine note", secrets=["token"])
        self.assertIn("it is [redacted]", self.log_at_end(run))
        for told in provider.told()[:2]:
            self.assertIn("[redacted]", told)
        self.assert_clean(json.dumps(provider.requests), "requests to the model")
        self.assert_nowhere(run, self.repository)

    def test_a_missing_secret_ends_the_task_before_it_begins(self) -> None:
        self.plant()
        run = self.start_task(run="echo begun", secrets=["absent"], retry={"max_attempts": 3})
        log = self.log_at_end(run, "failed")
        self.assertIn("has no secret absent", log)
        self.assertNotIn("begun", log)
        self.assertEqual(self.server.call("GET", f"/v1/runs/{run}/tasks/use")["attempt"], 1)


if __name__ == "__main__":
    unittest.main()
