"""Stripe's own OpenAPI description and sample objects, from its Go module stripe-mock (MIT)."""
import copy
import functools
import json
import re
from urllib.parse import parse_qsl

from fronts import program
from real_registries import installed

VERSION = "v0.208.0"


class Invalid(Exception):
    """A request that Stripe refuses whatever the account holds."""


@functools.cache
def document(name: str) -> dict:
    module = f"github.com/stripe/stripe-mock@{VERSION}"
    download = ["sh", "-c", 'GOMODCACHE=$PWD "$0" mod download -modcacherw "$1"', program("go"), module]
    return json.loads((installed(f"stripe-mock-{VERSION}", download) / module / f"embedded/openapi/{name}.json").read_text())


def schema_of(kind: str) -> dict:
    return document("spec3")["components"]["schemas"][kind]


def sample(kind: str, **fields) -> dict:
    """Stripe's sample with these fields, and null wherever else that is allowed."""
    properties = schema_of(kind)["properties"]
    assert fields.keys() <= properties.keys(), f"a {kind} has no {fields.keys() - properties.keys()}"
    whole = copy.deepcopy(document("fixtures3")["resources"][kind])
    return {name: None if properties[name].get("nullable") else value for name, value in whole.items() if name in properties} | fields


def read_request(method: str, path: str, form: str) -> tuple[str, list[str], dict]:
    """Returns the operation's id, the ids in the path, and the parameters with their types."""
    paths = document("spec3")["paths"]
    for template in sorted(paths, key=lambda one: one.count("{")):
        if template.split("/")[:3] != path.split("/")[:3]:
            continue
        found = re.fullmatch(re.sub(r"\{\w+\}", "([^/]+)", template), path)
        if found and (operation := paths[template].get(method.lower())):
            [body] = (content["schema"] for content in operation["requestBody"]["content"].values())
            query = [one for one in operation.get("parameters", []) if one["in"] == "query"]
            schema = {"type": "object", "properties": body["properties"] | {one["name"]: one["schema"] for one in query},
                      "required": body.get("required", []) + [one["name"] for one in query if one["required"]]}
            return operation["operationId"], list(found.groups()), _typed(_nested(form), schema, "")
    raise Invalid("there is no such operation")


def _nested(form: str) -> dict:
    top: dict = {}
    for name, value in parse_qsl(form, keep_blank_values=True):
        *parents, last = name.replace("]", "").split("[")
        node = functools.reduce(lambda parent, key: parent.setdefault(key, {}), parents, top)
        node[last or str(len(node))] = value
    return top


def _typed(value: dict | str, schema: dict, name: str):
    if "anyOf" in schema:
        errors = []
        for choice in schema["anyOf"]:
            try:
                return _typed(value, choice, name)
            except Invalid as error:
                errors.append(error)
        raise errors[0]
    kind = schema["type"]
    if isinstance(value, dict):
        if kind == "array" and all(key.isdigit() for key in value):
            return [_typed(item, schema["items"], f"{name}[{key}]") for key, item in value.items()]
        if kind == "object":
            members = {key: schema.get("properties", {}).get(key) or schema.get("additionalProperties") for key in value}
            problems = [f"{name}[{key}] is unknown" for key in value if not members[key]]
            problems += [f"{name}[{key}] is missing" for key in schema.get("required", []) if not value.get(key)]
            if problems:
                raise Invalid(", ".join(problems))
            return {key: _typed(item, members[key], f"{name}[{key}]") for key, item in value.items()}
    elif kind == "string":
        if value in schema.get("enum", [value]) and len(value) <= schema.get("maxLength", len(value)):
            return value
    elif re.fullmatch({"boolean": "true|false", "integer": r"-?\d+", "number": r"-?\d+(\.\d+)?"}.get(kind, "(?!)"), value.lower()):
        return json.loads(value.lower())
    raise Invalid(f"{name} cannot be {value!r}")
