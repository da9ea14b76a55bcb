"""Reads the router and the rule files in tests/access/. tests/access/base.txt describes their format."""

import re
import shlex
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from django.urls import URLResolver, get_resolver

ROLES = [
    # From the lowest to the highest
    # starter:begin teams
    "member",
    "admin",
    "owner",
    # starter:end teams
]
WHO = ["public", "signed", "user", "own", "operator", *ROLES]
PARAMETER = re.compile(r"<(?:\w+:)?([\w.]+)>")


@dataclass
class Rule:
    source: str
    path: str
    get: list
    post: list
    values: dict

    @cached_property
    def pattern(self):
        return re.compile(re.escape(shape(self.path)).replace("<>", "[^/]+"))


def shape(path):
    """A rule fits a route whatever the route calls its parameters."""
    return PARAMETER.sub("<>", path)


def routes(patterns=None, prefix="/"):
    for entry in get_resolver().url_patterns if patterns is None else patterns:
        path = prefix + re.sub(r"\(\?P(<\w+>)[^)]*\)", r"\1", str(entry.pattern)).strip("^$")
        if isinstance(entry, URLResolver):
            yield from routes(entry.url_patterns, path)
        else:
            yield PARAMETER.sub(r"<\1>", path)


def read_rules(folder=Path(__file__).parents[1] / "access"):
    rules, additions = {}, []
    for file in sorted(folder.glob("*.txt")):
        for number, line in enumerate(file.read_text().splitlines(), 1):
            if parts := shlex.split(line, comments=True):
                rule = _rule(f"tests/access/{file.name}:{number}", *parts)
                if not rule.get:
                    additions.append(rule)
                    continue
                first = rules.setdefault(shape(rule.path), rule)
                same = (first.get, first.post, first.values) == (rule.get, rule.post, rule.values)
                assert same, f"{rule.source}: {rule.path} already has a rule at {first.source}"
    for addition in additions:
        if rule := rules.get(shape(addition.path)):
            rule.values |= addition.values
    return rules


def _rule(source, path, who="", *rest):
    assert path.startswith("/") and all("=" in part for part in rest), f"{source}: write /PATH WHO [NAME=VALUE ...]"
    values = dict(part.split("=", 1) for part in rest)
    if who == "+":
        return Rule(source, path, [], [], values)
    get, post = who.split("+"), values.pop("post", who).split("+")
    assert {*get, *post} <= {*WHO}, f"{source}: WHO is one of {', '.join(WHO)}"
    return Rule(source, path, get, post, values)
