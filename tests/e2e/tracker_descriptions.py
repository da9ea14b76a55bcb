"""The published descriptions of the trackers' APIs, from pinned npm packages that are read and never run.

Only the schema of the Atlassian Document Format is packaged as such. Linear's GraphQL schema is rebuilt from the types that its SDK generates from
it, and Atlassian's OpenAPI descriptions from the types of two clients that others derive from them."""
import functools
import hashlib
import importlib
import json
import re
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from types import ModuleType
from typing import Any, Iterator

from github_openapi import Json, Unavailable, installed, violations

PACKAGES = {
    "@atlaskit/adf-schema": ("57.7.40", "4b9e163727b1bcfffcee1c95e68d27fc03c3935f0af0d7a121ee245765f55c17"),
    "@atlassian-dc-mcp/jira": ("0.34.0", "8a4ee0144d32e3ecb22fd7bfc3357cbd43055a814517f355cbc3e1cc2c4cc7b6"),
    "@linear/sdk": ("104.2.0", "e8a3e962fd7fedbeac2c04e3dffdb47081c5bf841595979a3a78c3aa2c9b84e9"),
    "jira.js": ("6.6.0", "e86134bf11dd0551a295604ec9fea85a5d6087b969c7da0905b37566a2b73b5f"),
}
LIBRARIES = ["graphql-core==3.3.2", "jsonschema==4.26.0"]
# The whole schema takes seconds to load.
LINEAR_TYPES = (r"Query|Mutation|PageInfo|Organization|(String|Number)Comparator|"
                r"(Nullable)?(Issue|IssueLabel|IssueHistory|Comment|User|Team|WorkflowState|Attachment)(Connection|(Collection)?Filter|(Create|Update)Input|Payload)?")


def package_text(name: str, files: str) -> str:
    version, digest = PACKAGES[name]
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["npm", "pack", "--silent", "--ignore-scripts", "--fetch-retries=0", f"{name}@{version}"], cwd=folder, check=True)
        [package] = Path(folder).glob("*.tgz")
        assert hashlib.sha256(package.read_bytes()).hexdigest() == digest, f"{name} is not the pinned package"
        with tarfile.open(package, "r|gz") as archive:
            text = "\n".join(archive.extractfile(file).read().decode() for file in archive if re.fullmatch("package/" + files, file.name))
    return re.sub(r"/\*\*.*?\*/", "", text, flags=re.S)


def declared_types(text: str, indent: int) -> dict[str, dict[str, str]]:
    """The members of each TypeScript type. "" is the type that it extends."""
    return {name: {**({"": base} if base else {}), **dict(re.findall(rf"^ {{{indent}}}'?(\w+)'?\??: ?(.*?);? *$", body, re.M))} for name, base, body in
            re.findall(r"^(?:export )?(?:type|interface) (\w+)(?: extends (?:Omit<|Partial<)?(\w+))?[^\n{]*\{\n(.*?)^\}", text, re.M | re.S)}


def zod_types(text: str) -> dict[str, dict[str, str]]:
    """As declared_types, of Zod's schemas."""
    def type_of(schema: str) -> str:
        schema = schema.removeprefix("nonNullOutput(")
        if item := re.match(r"z\.array\((.*)", schema):
            return type_of(item[1]) + "[]"
        if re.match(r"z\.(string|url|email|coerce\.date)\(|openEnum\(", schema):
            return "string"
        named = re.match(r"z\.(number|boolean)\(|\(?(?:z\.lazy\(.*?=>)?(\w+?)Schema", schema)
        return named[1] or named[2] if named else "any"

    types = {}
    for name, schema in re.findall(r"^export const (\w+)Schema\b[^=\n]*=\s(.*?);$", text, re.M | re.S):
        indent = min(re.findall(r"^( +)'?\w+'?: ", schema, re.M), default="  ")
        members = re.findall(rf"^{indent}'?(\w+)'?: (.*?)(?=^{indent}'?\w|\Z)", schema, re.M | re.S)
        types[name] = {member: type_of(re.sub(r"\s", "", value)) for member, value in members}
        if base := re.match(r"\s*(?:z\s*\.object\(|z\.union\(\[z\.array\()?([A-Z]\w*)Schema", schema):
            types[name][""] = base[1]
        elif item := re.match(r"\s*pageSchema\((\w+)Schema", schema):
            types[name] = {**dict.fromkeys(("maxResults", "startAt", "total"), "number"), "isLast": "boolean", "nextPage": "string",
                           "self": "string", "values": item[1] + "[]"}
    return types


def linear_schema() -> str:
    types = declared_types(package_text("@linear/sdk", r"dist/index-.*\.d\.mts"), 2)

    def graphql_type(text: str) -> str:
        if wrapped := re.fullmatch(r"(\w+)<(.*)>", text):
            inner = graphql_type(wrapped[2])
            return inner and (f"[{inner}]!" if wrapped[1] == "Array" else inner[:-1])
        scalar = re.fullmatch(r'Scalars\["(ID|String|Boolean|Int|Float|DateTime)"\]', text)
        return scalar[1] + "!" if scalar else text + "!" if re.fullmatch(LINEAR_TYPES, text) else ""

    def members(name: str) -> Iterator[str]:
        for member, text in types.get(name, {}).items():
            if kind := graphql_type(text):
                arguments = " ".join(members(f"{name}{member[0].upper()}{member[1:]}Args"))
                yield f"{member}{arguments and f'({arguments})'}: {kind}"

    return "scalar DateTime\n" + "\n".join(f"{'type' if '__typename' in types[name] else 'input'} {name} {{ {' '.join(members(name))} }}"
                                           for name in types if re.fullmatch(LINEAR_TYPES, name))


def schema_of(types: dict[str, dict[str, str]], text: str, depth: int = 5) -> Json:
    if text in ("string", "number", "boolean"):
        return {"type": text, "nullable": True}
    if item := re.fullmatch(r"Array<(\w+)>|(\w+)\[\]", text):
        return {"type": "array", "items": schema_of(types, item[1] or item[2], depth)}
    if text not in types or depth == 0 or text == "Document":
        return {}
    members = {name: schema_of(types, member, depth - 1) for name, member in types[text].items()}
    return {"type": "object", "nullable": True, "properties": {**members.pop("", {}).get("properties", {}), **members}}


def jira_operations(cloud: bool) -> Iterator[Json]:
    if cloud:
        text = package_text("jira.js", r"src/cloud/api/\w+\.ts")
        text = re.sub(r"(parameters\??: \w+)(?:(?!\nexport ).)*?const config: ", r"\1 ", text, flags=re.S)  # without detours to version 2
        types = zod_types(package_text("jira.js", r"src/cloud/(models|parameters)/\w+\.ts"))
    else:
        text = package_text("@atlassian-dc-mcp/jira", r"src/jira-client/(services|models)/\w+\.ts")
        types = declared_types(text, 4)
        types["EntityPropertyBean"]["value"] = "any"  # raw JSON, which is described as a string
    for method in re.split(r"\nexport |public static ", text):
        def part(pattern: str, method: str = method) -> str:
            return found[1] if (found := re.search(pattern, method, re.S)) else ""

        if not (path := part(r"url: ['`](?:/rest)?/api/\d(/(?:issue/|search|user|my|project/\S*/statuses|attachment)[^'`]*)")):
            continue
        body = schema_of(types, part(r"parameters\??: (\w+)" if cloud else r"requestBody\??: (\w+)"))
        if cloud:
            body = {"properties": {name: body.get("properties", {}).get(name, {}) for name in re.findall(r"^ +(\w+)", part(r"body: \{(.*?)\}"), re.M)}}
        in_prose = ["expand"] if path.endswith("/transitions") else []  # Data Center describes it only there
        yield {"call": part(r"method: '(\w+)") + " " + re.sub(r"\$?\{.*?\}", "[^/]+", path), "body": body,
               "query": in_prose + re.findall(r"^ +'?(\w+)", part(r"(?:searchParams|query): \{(.*?)\}"), re.M),
               "answer": schema_of(types, part(r"schema: (?:z\.array\()?(\w+)Schema" if cloud else r"CancelablePromise<(\w+)"))}


@functools.cache
def cache() -> Path:
    try:
        version = hashlib.sha256(Path(__file__).read_bytes()).hexdigest()[:16]
        folder = installed(f"trackers-{sys.implementation.cache_tag}-{version}", lambda target: [sys.executable, "-B", __file__, target])
    except Unavailable as reason:
        raise unittest.SkipTest(str(reason)) from None
    sys.path.insert(0, str(folder / "site"))
    return folder


def library(name: str) -> ModuleType:
    cache()
    return importlib.import_module(name)


@functools.cache
def description(name: str) -> Any:
    return json.loads((cache() / f"{name}.json").read_text())


def adf_deviations(document: Any) -> list[str]:
    return [error.message for error in library("jsonschema").Draft4Validator(description("adf")).iter_errors(document)]


def jira_deviations(kind: str, call: str, query: dict[str, str], body: Any, answer: Any) -> list[str]:
    if not (operation := next((one for one in description(kind) if re.fullmatch(one["call"], call)), None)):
        return [f"there is no {call}"]
    answers = answer if isinstance(answer, list) else [answer] if isinstance(answer, dict) else []
    return [*(f"{call} has no parameter {name}" for name in query if name not in operation["query"]), *violations(operation["body"], body or {}, call),
            *(text for one in answers for text in violations(operation["answer"], one, f"the answer of {call}"))]


if __name__ == "__main__":
    subprocess.run([sys.executable, "-m", "pip", "install", "-q", "--target", Path(sys.argv[1], "site"), *LIBRARIES], check=True)
    for key, content in {"adf": json.loads(package_text("@atlaskit/adf-schema", r"json-schema/v1/full\.json")), "linear": linear_schema(),
                         "jira": list(jira_operations(True)), "jira-dc": list(jira_operations(False))}.items():
        Path(sys.argv[1], f"{key}.json").write_text(json.dumps(content))
