"""The strict provider keeps the vendors' rules."""
import http.client
import json
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace

from strict_provider import MODELS, Fault, Finish, Provider, Rates, Run, Say, Usage, in_order

OPUS, SOL = "claude-opus-5-6", "gpt-6.2-sol"
LONG = "word " * 8000  # 10,000 tokens


class Rules:
    """Those of both vendors."""

    def setUp(self):
        self.now = 0
        self.provider = self.enterContext(Provider(lambda _: Run("ls", tokens=100), clock=lambda: self.now))
        self.history = [{"role": "user", "content": LONG}]

    def post(self, key="one", **fields):
        with closing(http.client.HTTPConnection(self.provider.url.removeprefix("http://"), timeout=60)) as connection:
            connection.request("POST", f"/v1/{self.api}", json.dumps(self.body() | fields), {"x-api-key": key})
            response = connection.getresponse()
            self.status, self.headers, self.raw = response.status, response.headers, response.read().decode()
        return self.provider.entries[-1]

    def turn(self, **fields):
        entry = self.post(**fields)
        self.history += self.reply_to(json.loads(self.raw))
        return entry

    def events(self):
        return [json.loads(line[6:]) for line in self.raw.splitlines() if line.startswith("data: ")]

    def test_a_conversation_reads_its_cache_until_that_expires(self):
        first = self.turn()
        self.now += self.cache_s - 1
        second = self.turn()
        self.now += self.cache_s
        self.assertEqual([first.usage.read, second.usage.read, self.turn().usage.read], [0, first.usage.input, 0])

    def test_keys_share_a_cache_unless_they_are_separate(self):
        self.assertEqual([bool(self.post(key).usage.read) for key in "ab"], [False, True])
        self.provider.separate_keys = True
        self.assertEqual([bool(self.post(key).usage.read) for key in "aba"], [False, False, True])

    def test_a_short_prompt_is_not_cached(self):
        self.history[0]["content"] = "Hello"
        self.assertEqual(self.post().usage.written + self.post().usage.read, 0)

    def test_an_answer_is_cut_at_its_limit_and_its_turn_comes_again(self):
        cut = self.turn(**{self.limit: 50})
        self.assertIn(f'reason": "{self.limit}"', self.raw)
        self.assertEqual((cut.outcome, cut.usage.output, self.turn().turn, self.turn().turn), ("cut", 50, 0, 1))

    def test_thinking_is_billed_as_output_then_as_input_and_cannot_be_edited(self):
        self.provider.script = lambda _: Run("ls", tokens=10, thinking=500)
        self.assertEqual(self.turn().usage.output, 510)
        self.assertGreater(self.post().usage.written, 500)
        self.history = json.loads(json.dumps(self.history).replace('"signature": "', '"signature": "x').replace('_content": "', '_content": "x'))
        self.assertEqual(self.post().outcome, "invalid")

    def test_refusals_cost_nothing(self):
        for fields, outcome, status in (({self.limit: 128_001}, "invalid", 400), ({"tools": 1}, "invalid", 400), ({"model": "gpt-1"}, "no model", 404)):
            self.assertEqual((self.post(**fields).outcome, self.status), (outcome, status))
        self.provider.models = {name: replace(model, context_tokens=5000) for name, model in MODELS.items()}
        self.assertEqual((self.post().outcome, self.status, self.provider.dollars), ("context full", 400, 0))

    def test_calls_and_results_have_to_match(self):
        self.turn()
        task, call, result = self.history
        for self.history in ([task, call, task], [task, result], []):
            self.assertEqual(self.post().outcome, "invalid")

    def test_a_rate_limit_refills_and_says_how_long_to_wait(self):
        self.provider.rates = Rates(tokens=15_000)
        self.post()
        self.history[0]["content"] = LONG.upper()
        self.assertEqual((self.post().outcome, self.status, self.headers["retry-after"]), ("rate limit", 429, "21"))
        self.now = 20
        self.assertEqual(self.post().outcome, "rate limit")
        self.now = 21
        self.assertEqual((self.post().outcome, self.provider.bill[-1].usage.read), ("answered", 0))

    def test_faults(self):
        for fault in Fault:
            with self.subTest(fault):
                self.provider.script = lambda _: fault
                if fault in (Fault.RESET, Fault.RESET_IN_ANSWER):
                    self.assertRaises(ConnectionResetError, self.post, stream=True)
                else:
                    self.post(stream=True)
                    self.assertEqual(self.status == 200, fault in (Fault.BROKEN_STREAM, Fault.CUT))
                    self.assertEqual('"error"' in self.raw, fault != Fault.CUT)
                entry = self.provider.entries[-1]
                output = {Fault.BROKEN_STREAM: 1, Fault.RESET_IN_ANSWER: 1, Fault.CUT: 1000}.get(fault, 0)
                self.assertEqual((entry.outcome, entry.usage.output, entry.dollars > 0, entry.conversation), (fault.value, output, output > 0, 1))

    def test_role_and_turn_outlast_texts_and_a_summary(self):
        self.provider.script = in_order(reviewer=[Say("Soon."), Run("ls"), Finish()])
        self.history[0]["content"] = "Review a change that is small."
        self.assertEqual([self.turn().turn for _ in range(3)], [0, 1, 2])
        self.history[-1]["content"] = "This will be replaced by a summary."
        self.assertEqual(self.post().purpose, "summary")
        self.history = [{"role": "user", "content": self.raw}]
        entry = self.post()
        self.assertEqual((entry.role, entry.conversation, entry.turn, self.provider.departures), ("reviewer", 1, 3, []))

    def test_a_new_tool_is_a_departure_and_loses_the_cache(self):
        self.turn()
        entry = self.post(tools=[*self.body()["tools"], {"type": "custom", "name": "recall"}])
        self.assertEqual((entry.departure, entry.usage.read), ("tools.recall", 0))

    def test_scripts_may_block(self):
        both = threading.Barrier(2, timeout=60)
        self.provider.script = lambda _: Say(str(both.wait()))
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.post, "ab"))
        self.assertEqual((self.provider.most_in_flight, [entry.usage.read for entry in self.provider.bill]), (2, [0, 0]))


class MessagesTest(Rules, unittest.TestCase):
    api, limit, cache_s = "messages", "max_tokens", 300

    def body(self):
        return {"model": OPUS, "max_tokens": 1000, "tools": [{"name": "Bash"}], "messages": self.history, "cache_control": {"type": "ephemeral"}}

    def reply_to(self, answer):
        results = [{"type": "tool_result", "tool_use_id": block["id"], "content": "ok"} for block in answer["content"] if "id" in block]
        return [{"role": "assistant", "content": answer["content"]}, {"role": "user", "content": results or "Go on."}]

    def test_prices(self):
        self.assertAlmostEqual(MODELS[OPUS].dollars(Usage(1000, 3000, 10_000, 100, written_for_hour=1000)), 0.004 + 0.010 + 0.008 + 0.002 + 0.002)
        entry = self.post(cache_control={"type": "ephemeral", "ttl": "1h"})
        self.assertAlmostEqual(entry.dollars, entry.usage.input * 8e-6 + 0.002)

    def test_no_output_renews_the_cache(self):
        size = self.post().usage.input
        self.now = 290
        self.assertEqual(self.post(max_tokens=0, stream=True).outcome, "invalid")
        self.assertEqual((self.post(max_tokens=0).usage, json.loads(self.raw)["content"]), (Usage(read=size), []))
        self.now = 580
        self.assertEqual(self.post().usage.read, size)

    def test_the_cache_is_lost_by_a_tool_choice_or_a_distant_breakpoint(self):
        self.post()
        self.assertEqual(self.post(tool_choice={"type": "none"}).usage.read, 0)
        for blocks, is_found in ((20, False), (19, True)):
            self.assertEqual(self.post(messages=self.history + [{"role": "user", "content": "More."}] * blocks).usage.read > 0, is_found)

    def test_cached_input_is_free_of_the_rate_limit_but_output_is_not(self):
        self.provider.rates = Rates(tokens=15_000, output_tokens=250)
        self.assertEqual([self.post().outcome for _ in range(4)], ["answered"] * 3 + ["rate limit"])

    def test_a_delayed_stream(self):
        self.provider.delays, self.provider.script, began = True, lambda _: Say("Hello", tokens=6), time.monotonic()
        self.post(stream=True)
        self.assertGreater(time.monotonic() - began, 2.5 + 6 / 61)
        self.assertEqual(self.events()[-2]["usage"], {"output_tokens": 6})


class ResponsesTest(Rules, unittest.TestCase):
    api, limit, cache_s = "responses", "max_output_tokens", 1800

    def body(self):
        return {"model": SOL, "max_output_tokens": 1000, "tools": [{"type": "function", "name": "run_command"}], "input": self.history}

    def reply_to(self, answer):
        results = [{"type": "function_call_output", "call_id": item["call_id"], "output": "ok"} for item in answer["output"] if "call_id" in item]
        return answer["output"] + (results or [{"role": "user", "content": "Go on."}])

    def test_the_turn_outlasts_a_compaction(self):
        self.turn()
        self.post(input=[*self.history, {"type": "compaction_trigger"}])
        [item] = json.loads(self.raw)["output"]
        self.assertEqual((item["type"], self.post(input=[item]).turn), ("compaction", 1))

    def test_a_long_context_costs_more(self):
        self.assertAlmostEqual(MODELS[SOL].dollars(Usage(plain=300_000, output=1000)), 1.2 + 0.015)

    def test_the_served_tier_is_billed_and_reported(self):
        self.post()
        standard, self.provider.tier = self.post().dollars, "priority"
        for asked, served, factor in (("auto", "priority", 2), ("default", "default", 1), ("flex", "default", 1)):
            self.assertAlmostEqual(self.post(service_tier=asked, stream=True).dollars, factor * standard)
            self.assertEqual(self.events()[-1]["response"]["service_tier"], served)

    def test_new_models_do_not_cache_instructions(self):
        self.assertEqual([self.post(model=model, instructions=LONG).usage.plain // 1000 for model in (SOL, "gpt-6.1-sol")], [10, 0])

    def test_the_output_limit_counts_against_the_rate(self):
        self.provider.rates = Rates(tokens=100_000)
        self.assertEqual([self.post(max_output_tokens=60_000).outcome for _ in range(2)], ["answered", "rate limit"])
