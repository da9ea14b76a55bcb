#!/usr/bin/env python3
"""cypher_tck.py PROGRAM FEATURES: plays tck/features of openCypher against the embedded store (PROGRAM: cypher_tck).

passed: the expected table, or an error where one is expected (its kind is not compared). refused: CYPHER_UNSUPPORTED.
not set up: its graph takes more than CREATE of nodes with one label. lenient: an answer where an error is expected.
failed: all else. The last two are listed."""
import ast
import json
import re
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path

VERDICTS = ("passed", "refused", "not set up", "lenient", "failed")
STRING = r"'(?:[^'\\]|\\.)*'"


def table_after(heading: str, text: str) -> list[list[str]]:
    found = re.search(heading + r".*\n((?:\s*\|.*\n)+)", text)
    lines = found[1].strip().splitlines() if found else []
    return [[re.sub(r"\\([|\\])", r"\1", cell.strip()) for cell in re.split(r"(?<!\\)\|", line)[1:-1]] for line in lines if line.strip()]


def scenarios(feature: Path) -> Iterator[str]:
    background, *all_of_them = re.split(r"\n\s*Scenario(?: Outline)?: ", re.sub(r"(?m)^\s*#.*\n", "", feature.read_text()))
    for text in all_of_them:
        names, *examples = table_after("Examples:", text + "\n") or [[], []]
        for values in examples:
            filled = text.split("Examples:")[0] + "\n" + background
            for name, value in zip(names, values, strict=True):
                filled = filled.replace(f"<{name}>", value)
            yield filled


def value_of(cell: str) -> object:
    """A value in the TCK's notation, as an answer has it."""
    def in_python(found: re.Match) -> str:
        if found["key"]:
            return repr(found["key"].strip("`")) + ":"
        if found["type"]:
            return repr({"type": found["type"], "properties": value_of(found["of_relation"] or "{}")})
        if found[0].startswith("("):
            return repr({"labels": found["labels"].split(":")[1:], "properties": value_of(found["of_node"] or "{}")})
        return {"null": "None", "NaN": "None", "true": "True", "false": "False"}.get(found[0], found[0])
    return ast.literal_eval(re.sub(STRING + r"|\((?P<labels>[:\w]*) ?(?P<of_node>{.*?})?\)|\[:(?P<type>\w+) ?(?P<of_relation>{.*?})?\]"
                                   r"|(?P<key>\w+|`.*?`):|\w+", in_python, cell))


def request_of(scenario: str) -> str:
    setup = " ".join(re.findall(r'having executed:\s*"""(.*?)"""', scenario, re.S))
    if re.search(r"Given the \S+ graph", scenario) or re.search("MATCH|: null", setup):
        setup = "?"
    return json.dumps({"setup": setup.replace("CREATE", "MATCH"), "query": re.search(r'executing query:\s*"""(.*?)"""', scenario, re.S)[1],
                       "parameters": {name: value_of(cell) for name, cell in table_after("parameters are:", scenario)}})


def verdict_on(scenario: str, answer: dict) -> str:
    if answer.get("error") in ("SETUP", "CYPHER_UNSUPPORTED"):
        return "not set up" if answer["error"] == "SETUP" else "refused"
    if "should be raised" in scenario:
        return "passed" if "error" in answer else "lenient"
    if "error" in answer:
        return "failed"

    def comparable(columns: list[str], rows: list[list]) -> list[str]:
        if "ignoring element order" in scenario:
            rows = [[sorted(cell, key=json.dumps) if isinstance(cell, list) else cell for cell in row] for row in rows]
        lines = [json.dumps(dict(zip(columns, row, strict=True)), sort_keys=True).replace("-0.0}", "0.0}") for row in rows]
        return lines if "be, in order" in scenario else sorted(lines)
    columns, *rows = table_after("the result should be", scenario) or [[]]
    expected = comparable(columns, [[value_of(cell) for cell in row] for row in rows])
    return "passed" if expected == comparable(answer["columns"], answer["rows"]) else "failed"


def main(program: str, features: str) -> None:
    cases = [(file, scenario) for file in sorted(Path(features).rglob("*.feature")) for scenario in scenarios(file)]
    done = subprocess.run([program], input="".join(request_of(scenario) + "\n" for _, scenario in cases), text=True, stdout=subprocess.PIPE, check=True)
    counts: dict[str, Counter] = defaultdict(Counter)
    for (file, scenario), line in zip(cases, done.stdout.rstrip("\n").split("\n"), strict=True):
        verdict = verdict_on(scenario, json.loads(line))
        for group in ("all", file.parent.name):
            counts[group][verdict] += 1
        if verdict in VERDICTS[-2:]:
            print(verdict, file.stem, scenario.splitlines()[0], line[:160])
    print("|", " | ".join(("", *VERDICTS)), "|")
    for group, count in counts.items():
        print("|", " | ".join((group, *(str(count[verdict]) for verdict in VERDICTS))), "|")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
