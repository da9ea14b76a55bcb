"""Most of a budget can be spent, and the provider's bill stays within it. models/gateway/spending_test.cc has the variants."""
import itertools
import json
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness import Sandbox, Server
from strict_provider import Fault, Provider, Say
from test_budget import DOLLAR, PaidAgent

OPUS, SOL = "claude-opus-5-6", "gpt-6.2-sol"


class Talk:
    """An agent's conversation through the gateway, which grows by 2,000 tokens a turn."""

    def __init__(self, item, model):
        self.gateway, self.model, self.task, self.messages = item["model_gateway"], model, item["task"], []

    def request(self, path, body=None):
        headers = {"x-api-key": self.gateway["key"], "content-type": "application/json"}
        try:
            response = urllib.request.urlopen(urllib.request.Request(self.gateway["url"] + path, body and json.dumps(body).encode(), headers), timeout=60)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            self.text = response.read().decode()
        return response.status == 200

    def turn(self, stream=False):
        messages = [*self.messages, {"role": "user", "content": f"{self.task} {len(self.messages)} " + "word " * 1600}]
        is_answered = self.request("/v1/messages", {
            "model": self.model, "max_tokens": 32_000, "stream": stream, "cache_control": {"type": "ephemeral"}, "system": "rule " * 3000,
            "tools": [{"name": "run_command", "input_schema": {"type": "object"}}], "messages": messages})
        if is_answered and not stream:
            self.messages = [*messages, {"role": "assistant", "content": json.loads(self.text)["content"]}]
        return is_answered

    def usage(self):
        assert self.request("/v1/usage"), self.text
        return json.loads(self.text)


class UsableBudget(unittest.TestCase):
    def setUp(self):
        box = self.enterContext(closing(Sandbox()))
        self.provider = self.enterContext(Provider(lambda _: Say("Go on.", tokens=1000)))
        box.data.mkdir(mode=0o700)
        account = {"base_url": f"{self.provider.url}/v1", "keys": [{"value": "first-key"}, {"value": "second-key"}]}
        (box.data / "models.yaml").write_text(json.dumps({"providers": {"anthropic": account, "openai": account}}))
        self.server = Server(box.data).start()
        self.addCleanup(self.server.stop)
        self.agent = PaidAgent(self.server)

    def talks(self, dollars, count=1, model=OPUS):
        tasks = [{"id": f"t{n}", "agent": {"type": "claude"}, "prompt": "x"} for n in range(count)]
        self.server.register(json.dumps({"name": "paid", "tasks": tasks} | ({"budget": {"cost_usd": dollars}} if dollars else {})))
        self.server.call("POST", "/v1/runs", {"workflow": "paid"})
        return [Talk(item, model) for item in self.agent.take(count)]

    def spend_all(self, talk):
        spare = None
        while talk.turn():
            spare = talk.usage()["spare_microusd"]
        self.assertEqual(spare, 0, "the refusal was foreseen")
        self.assertIn("BUDGET_EXCEEDED", talk.text)

    def assert_cost_is_the_bill(self, *talks):
        self.assertAlmostEqual(sum(talk.usage()["cost_microusd"] for talk in talks) / DOLLAR, self.provider.dollars, places=3)

    def test_one_task_can_spend_the_shares_of_idle_ones(self):
        talks = self.talks(3, count=4)
        for talk in talks:
            self.assertTrue(talk.turn(), talk.text)
        self.assertGreater(talks[0].usage()["spare_microusd"], 2.5 * DOLLAR)
        self.spend_all(talks[0])
        self.assertTrue(2.2 < self.provider.dollars <= 3, self.provider.dollars)
        self.assert_cost_is_the_bill(*talks)

    def test_the_budget_holds_when_every_call_misses_the_cache_and_writes_to_its_limit(self):
        self.provider.clock = itertools.count(step=600).__next__
        self.provider.script = lambda call: Fault.CUT if call.turn > 3 else Say("Go on.")
        talks = self.talks(3, count=4)
        with ThreadPoolExecutor(4) as threads:
            list(threads.map(lambda talk: list(iter(talk.turn, False)), talks))
        self.assertTrue(2.8 < self.provider.dollars <= 3, self.provider.dollars)
        self.assert_cost_is_the_bill(*talks)

    def test_siblings_keep_their_output_limits_and_their_keys(self):
        talks = self.talks(2.5, count=4)  # three calls fit at first, and later two
        self.provider.separate_keys = True
        for talk in talks:  # until its first call, such a worker might pay outside the gateway
            self.assertTrue(talk.turn(), talk.text)
        with ThreadPoolExecutor(4) as threads:
            self.assertTrue(all(threads.map(lambda talk: all(talk.turn() for _ in range(6)), talks)))
        self.assertEqual({entry.output_limit for entry in self.provider.entries[4:]}, {32_000})
        self.assertEqual(len({(entry.conversation, entry.key) for entry in self.provider.entries}), 4)

    def test_a_projects_fast_tier_is_counted_and_does_not_pass_a_budget(self):
        self.provider.tier = "priority"
        [free] = self.talks(None, model=SOL)
        self.assertTrue(free.turn() and free.turn(stream=True))
        self.assert_cost_is_the_bill(free)
        self.assertNotIn("spare_microusd", free.usage())
        self.assertEqual(self.provider.entries[1].usage.plain, 0, "the system prompt is cached")
        self.provider.entries.clear()
        self.spend_all(*self.talks(0.5, model=SOL))
        self.assertTrue(0.3 < self.provider.dollars <= 0.5, self.provider.dollars)

    def test_a_stream_that_the_provider_ends_does_not_cost_its_output_limit(self):
        for model in (OPUS, SOL):
            self.provider.entries.clear()
            self.provider.script = lambda call: Fault.BROKEN_STREAM if call.number == 1 else Say("Go on.")
            [talk] = self.talks(3, model=model)
            talk.turn(stream=True)
            self.assertTrue(self.provider.dollars <= talk.usage()["cost_microusd"] / DOLLAR < 0.2, talk.text)


if __name__ == "__main__":
    unittest.main()
