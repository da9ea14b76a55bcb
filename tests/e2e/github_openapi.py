"""Checks a request against GitHub's own OpenAPI description, the npm package @octokit/openapi.

The package is downloaded once. The tests' cache keeps only its request schemas, which load in milliseconds."""
import functools
import hashlib
import json
import re
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any, Iterator

from harness import ROOT

sys.path.append(str(ROOT / "tests/servers"))
from processes import Unavailable, installed  # noqa: E402

VERSION = "24.0.0"
SHA256 = "947ca03fcac48ad091aced18dae7a94ad1a75ebcdfa5d6f82dd80b3711e37c8a"
TYPES = {"string": (str,), "integer": (int,), "number": (int, float), "boolean": (bool,), "array": (list,), "object": (dict,)}
KEYWORDS = ("type", "enum", "required", "nullable", "maxLength", "maxItems", "minItems")
Json = dict[str, Any]


def download() -> Json:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["npm", "pack", "--silent", "--ignore-scripts", "--fetch-retries=0", f"@octokit/openapi@{VERSION}"], cwd=folder, check=True)
        [package] = Path(folder).glob("*.tgz")
        assert hashlib.sha256(package.read_bytes()).hexdigest() == SHA256, "the package is not the pinned one"
        with tarfile.open(package, "r|gz") as archive:
            return next(json.load(archive.extractfile(file)) for file in archive if file.name == "package/generated/api.github.com.json")


def request_schemas(description: Json) -> Iterator[Json]:
    def resolved(node: Json) -> Json:
        return resolved(functools.reduce(dict.get, node["$ref"].split("/")[1:], description)) if "$ref" in node else node

    def reduced(node: Json) -> Json:
        schema = resolved(node)
        out = {key: schema[key] for key in KEYWORDS if key in schema}
        if "properties" in schema and not schema.get("additionalProperties"):
            out["properties"] = {name: reduced(member) for name, member in schema["properties"].items()}
        if "items" in schema:
            out["items"] = reduced(schema["items"])
        if variants := schema.get("oneOf") or schema.get("anyOf"):
            out["anyOf"] = [reduced(variant) for variant in variants]
        return out

    for path, methods in description["paths"].items():
        for method, operation in methods.items():
            parameters = [resolved(one) for one in operation.get("parameters", [])]
            query = [one for one in parameters if one["in"] == "query"]
            pattern = path
            for one in parameters:
                is_number = reduced(one["schema"]).get("type") == "integer"
                pattern = pattern.replace(f"{{{one['name']}}}", r"\d+" if is_number else ".+" if one.get("x-multi-segment") else "[^/]+")
            body = operation.get("requestBody", {}).get("content", {}).get("application/json")
            yield {"method": method.upper(), "pattern": pattern, "words": [word for word in path.split("/") if "{" not in word],
                   "body": reduced(body["schema"]) if body else {"properties": {}},
                   "query": {"properties": {one["name"]: reduced(one["schema"]) for one in query},
                             "required": [one["name"] for one in query if one.get("required")]}}


@functools.cache
def operations() -> list[Json]:
    """The most specific first; none where the package cannot be installed."""
    name = "github-openapi-" + hashlib.sha256(Path(__file__).read_bytes()).hexdigest()[:16]
    try:
        folder = installed(name, lambda target: [sys.executable, "-B", __file__, target])
    except Unavailable as error:
        print(f"requests to the GitHub stand-in are not checked: {error}", file=sys.stderr)
        return []
    return sorted(json.loads((folder / "requests.json").read_text()), key=lambda one: -len(one["words"]))


@functools.lru_cache(maxsize=4096)
def operation_of(method: str, path: str) -> Json | None:
    words = set(path.split("/"))
    return next((one for one in operations() if one["method"] == method and words.issuperset(one["words"]) and re.fullmatch(one["pattern"], path)), None)


def violations(schema: Json, value: Any, place: str) -> Iterator[str]:
    """Stricter than JSON Schema: GitHub ignores a member that it does not describe, which hides a misspelt name."""
    if value is None and schema.get("nullable"):
        return
    if "type" in schema and type(value) not in TYPES[schema["type"]] or value not in schema.get("enum", [value]):
        yield f"{place} cannot be {value!r}"
    if "anyOf" in schema and all(any(violations(variant, value, place)) for variant in schema["anyOf"]):
        yield f"{place} fits no variant"
    if isinstance(value, (str, list)) and not schema.get("minItems", 0) <= len(value) <= schema.get("maxItems", schema.get("maxLength", len(value))):
        yield f"{place} has the wrong length"
    for item in value if isinstance(value, list) else []:
        yield from violations(schema.get("items", {}), item, place + "[]")
    if isinstance(value, dict):
        yield from (f"{place} lacks {name}" for name in schema.get("required", []) if name not in value)
        for name, member in value.items() if "properties" in schema else []:
            known = schema["properties"].get(name)
            yield from [f"{place} has no member {name}"] if known is None else violations(known, member, f"{place}.{name}")


def deviations(method: str, path: str, query: dict[str, str], body: Any = None) -> list[str]:
    if not (operation := operation_of(method, path)):
        return [f"there is no {method} {path}"] if operations() else []
    typed = {name: json.loads(text) if operation["query"]["properties"].get(name, {}).get("type") in ("integer", "boolean") else text
             for name, text in query.items()}
    return [*violations(operation["query"], typed, "query"), *violations(operation["body"], {} if body is None else body, "body")]


if __name__ == "__main__":
    Path(sys.argv[1]).mkdir(exist_ok=True)
    Path(sys.argv[1], "requests.json").write_text(json.dumps(list(request_schemas(download()))))
