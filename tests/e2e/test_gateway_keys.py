"""`ez secrets generate`: a key of the model gateway holds its scope, its time and its budget."""
import json
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import Problem, wait_until
from llm_provider import SECRET, Provider
from secret_case import SecretCase

CALL_MICROUSD = 300  # what the scripted provider's answer costs


class GatewayKeysTest(SecretCase):
    def setUp(self) -> None:
        super().setUp()
        self.provider = Provider([("finish", {})])
        self.addCleanup(self.provider.close)
        self.provider.configure(self.box.root)
        entry = {"base_url": self.provider.url + "/v1", "dialects": ["anthropic-messages"], "keys": [{"env": "EZ_TEST_KEY"}]}
        providers = {"one": {**entry, "models": ["scripted-*"]}, "two": {**entry, "models": ["other-*"]}}
        self.server.wrapper = ["env", "EZ_TEST_KEY=" + SECRET]
        self.server.extra = ["--models", self.file("models.yaml", json.dumps({"providers": providers, "prices": "prices.json"}))]
        self.server.start()

    def generate(self, *arguments: str) -> str:
        return self.ez("secrets", "generate", *arguments).strip()

    def ask(self, key: str) -> int:
        body = {"model": "scripted-1", "max_tokens": 20, "stream": True, "messages": [{"role": "user", "content": "word " * 100}]}
        try:
            self.server.call("POST", "/v1/messages", body, {"Authorization": "Bearer " + key})
            return 200
        except Problem as problem:
            return problem.status

    def test_scope_expiry_and_revocation(self) -> None:
        key = self.generate("one", "--ttl", "1h")
        self.assertEqual((self.ask(key), self.ask(key[:-4] + "AAAA"), self.ask("ezg_")), (200, 401, 401))
        self.start()
        [listed] = json.loads(self.ez("secrets", "keys", "--json"))["items"]
        self.assertEqual((listed["used_microusd"], "key" in listed), (CALL_MICROUSD, False))
        self.assertIn(str(CALL_MICROUSD), self.ez("cost", "--json"))
        self.assertEqual(self.ask(self.generate("two")), 403)
        self.assertEqual(self.ask(self.generate("one", "--models", "small-*")), 403)
        with self.assertRaisesRegex(Problem, "PERMISSION_DENIED"):
            self.server.call("GET", "/v1/runs", headers={"Authorization": "Bearer " + key})
        self.ez("secrets", "revoke", listed["id"], "--namespace", "other", fails="SECRET_NOT_FOUND")
        self.assertEqual(self.ask(key), 200)
        self.ez("secrets", "revoke", listed["id"])
        self.assertEqual(self.ask(key), 401)
        brief = self.generate("one", "--ttl", "1s")
        wait_until(lambda: self.ask(brief) == 401, "the key's end")
        for arguments, error in ((["three"], "provider named three"), (["one", "--ttl", "soon"], "--ttl"), (["one", "--budget", "0"], "--budget")):
            self.ez("secrets", "generate", *arguments, fails=error)

    def test_budget_holds_with_calls_side_by_side_and_a_kill(self) -> None:
        key = self.generate("one", "--budget", "0.02")
        self.assertEqual([self.ask(key) for _ in range(20)], [200] * 20)
        self.server.kill()
        self.server.start()
        with ThreadPoolExecutor(8) as pool:
            self.assertEqual(set(pool.map(self.ask, [key] * 70)), {200, 402})
        self.assertLessEqual(len(self.provider.requests) * CALL_MICROUSD, 20_000)
        self.assertGreater(len(self.provider.requests) * CALL_MICROUSD, 12_000)


if __name__ == "__main__":
    unittest.main()
