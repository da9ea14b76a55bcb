"""Prices, cloud model ids and default models against the tables inside the pinned agents. A newer pin shows what to add."""
import json
import mmap
import re
import sys
import unittest
from pathlib import Path

from packages import claude_code_with_table, npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from cloud_stand_in import CloudCase  # noqa: E402
from harness import ROOT, ez  # noqa: E402

RATES = {"input": "input", "output": "output", "cache_read": "cache_read", "cache_write": "cache_write_5m", "cache_write_1h": "cache_write_1h"}
PRICES = {name: row for row in json.loads((ROOT / "src/foundation/config/model_catalogue.json").read_text())["prices"]["models"]
          for name in (row["model"], *row.get("aliases", []))}
UNPRICED = re.compile(r"claude-3-|gemini-(3-pro-preview|3-flash$|embedding-|.*computer-use)")  # superseded, or not for coding


def found_in(folder: Path, files: str, pattern: bytes) -> list[str]:
    found = []
    for path in (folder / "node_modules").glob(files):
        with open(path, "rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
            found += [match.decode("latin-1") for match in re.findall(pattern, content, re.S)]
    assert found, f"{files} no longer has its table in this form"
    return found


def claude_models() -> list[dict]:
    literal = found_in(claude_code_with_table(), "@anthropic-ai/claude-code/bin/claude.exe", rb"pricing_tiers:\{tier_.{1,99999}?(?=,aliases:)")[0]
    quoted = re.sub(r'"[^"]*"|(\w+):', lambda part: f'"{part[1]}":' if part[1] else part[0], literal)
    table = json.loads("{" + quoted.replace(":!0", ":true").replace(":!1", ":false") + "}")
    return [{**model, "pricing": table["pricing_tiers"][model["pricing"]]} for model in table["models"] if not UNPRICED.match(model["id"])]


class ModelTables(CloudCase):
    def assert_defaults_among(self, agent: str, known: list[str]) -> None:
        types = ez("agent", "--list-types", data=self.box.data).stdout
        defaults = re.findall(rf"^{agent}(?:-subscription)? +cli +([^, ]+)", types, re.M)
        self.assertTrue(defaults)
        self.assertLessEqual(set(defaults), set(known))

    def test_claude_code(self) -> None:
        models = claude_models()
        self.assert_defaults_among("claude-code", [model["id"] for model in models])
        self.cloud.accept_only("a-bedrock-key")
        self.up({"bedrock": self.bedrock, "vertex": self.vertex}, AWS_BEARER_TOKEN_BEDROCK="a-bedrock-key",
                GOOGLE_APPLICATION_CREDENTIALS=self.external_account("google.json", {"file": self.write("token", "jwt-one")}))
        for model in models:
            with self.subTest(model["id"]):
                price, tier, ids = PRICES[model["id"]], model["pricing"], model["provider_ids"]
                self.assertEqual(price["max_output_tokens"], model["max_output_tokens"]["upper"])
                for ours, theirs in RATES.items():
                    self.assertEqual(price[ours], round(tier[theirs] * 1e6), ours)
                    if "long_prompt" in tier:
                        self.assertEqual(price["long"][ours], round(tier["long_prompt"][theirs] * 1e6), ours)
                for cloud, caller in (("bedrock", "a-bedrock-key"), ("vertex", "jwt-one")):
                    for name in {model["id"], ids["first_party"], ids[cloud]} if ids[cloud] else ():
                        self.assertEqual((self.ask(cloud, name), self.cloud.calls[-1][1]), (caller, ids[cloud]))

    def test_codex_and_gemini_cli(self) -> None:
        """Their tables have names, but no prices."""
        codex = found_in(npm_agents(), "@openai/codex-*/vendor/*/bin/codex", rb'"slug": *"(gpt-\d[^"]*)"')
        gemini = found_in(npm_agents(), "@google/gemini-cli/bundle/chunk-*.js", rb'_MODEL = "(gemini-[^"]+)"')
        self.assert_defaults_among("codex", codex)
        self.assert_defaults_among("gemini-cli", gemini)
        for name in {name for name in codex + gemini if not UNPRICED.match(name)}:
            with self.subTest(name):
                for rates in (PRICES[name], PRICES[name].get("long", PRICES[name])):
                    self.assertLess(rates["cache_read"], rates["input"])


if __name__ == "__main__":
    unittest.main()
