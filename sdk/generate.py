"""The generated part of both SDKs: types and one method an operation from openapi.json, the error codes, and the edits of a plan.

scripts/reference writes what `sources` gives. Event streams are written by hand, and the model gateway is for the
vendors' own SDKs.
"""
import json
import keyword
import re
from pathlib import Path
from typing import Any, Iterator, NamedTuple

Schema = dict[str, Any]
NOTE = "Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit."
BYTES: Schema = {"type": "bytes"}
NOTHING: Schema = {"type": "null"}


class Operation(NamedTuple):
    name: str
    method: str
    path: str
    summary: str
    places: list[Schema]  # parameters in the path
    query: list[Schema]
    body: Schema | None
    needs_body: bool
    answer: Schema


def resolve(document: Schema, part: Schema) -> Schema:
    if "$ref" not in part:
        return part
    *_, group, name = part["$ref"].split("/")
    return document["components"][group][name]


def content_schema(part: Schema) -> Schema:
    content = part.get("content", {})
    if "application/json" in content:
        return content["application/json"].get("schema", {})
    return BYTES if content else NOTHING


def operations(document: Schema) -> Iterator[Operation]:
    for path, methods in document["paths"].items():
        for method, spec in methods.items():
            good = [resolve(document, answer) for status, answer in spec["responses"].items() if status.startswith("2")]
            if not good or list(good[0].get("content", {})) == ["text/event-stream"] or spec.get("x-permission") == "model.call":
                continue
            parameters = [resolve(document, one) for one in spec.get("parameters", [])]
            places = {one["name"]: one for one in parameters if one["in"] == "path"}
            body = resolve(document, spec.get("requestBody", {}))
            yield Operation(spec["operationId"], method.upper(), path, spec["summary"],
                            [places[name] for name in re.findall(r"\{(\w+)\}", path)],
                            [one for one in parameters if one["in"] == "query"],
                            content_schema(body) if body else None, body.get("required", False), content_schema(good[0]))


def alternatives(schema: Schema) -> list[Schema]:
    if isinstance(schema.get("type"), list):
        return [{**schema, "type": kind} for kind in schema["type"]]
    return [] if "properties" in schema else schema.get("oneOf") or schema.get("anyOf") or []


def pascal(name: str) -> str:
    return "".join(word[:1].upper() + word[1:] for word in re.split(r"[\W_]+", name))


def typescript_type(schema: Schema, scope: str = "", indent: str | None = None) -> str:
    """With `indent`, an object has a line and a comment for each member."""
    if "$ref" in schema:
        return scope + schema["$ref"].rpartition("/")[2]
    if "enum" in schema:
        return " | ".join(map(json.dumps, schema["enum"]))
    if "allOf" in schema:
        return " & ".join(typescript_type(one, scope, indent) for one in schema["allOf"])
    if forms := alternatives(schema):
        return " | ".join(typescript_type(one, scope, indent) for one in forms)
    kind = schema.get("type")
    if kind == "array":
        return f"Array<{typescript_type(schema.get('items', {}), scope, indent)}>"
    if kind != "object":
        names = {"integer": "number", "bytes": "Uint8Array", None: "unknown"}
        return names.get(kind, kind)
    if not schema.get("properties"):
        values = schema.get("additionalProperties")
        return f"Record<string, {typescript_type(values if isinstance(values, dict) else {}, scope, indent)}>"
    inner = None if indent is None else indent + "  "
    lines = []
    for name, member in schema["properties"].items():
        if inner and "description" in member:
            lines.append(f"/** {member['description'].replace('*/', '* /')} */")
        key = (name if name.isidentifier() else json.dumps(name)) + ("" if name in schema.get("required", []) else "?")
        lines.append(f"{key}: {typescript_type(member, scope, inner)};")
    return f"{{ {' '.join(lines)} }}" if inner is None else "{\n" + "".join(f"{inner}{line}\n" for line in lines) + f"{indent}}}"


def named_schemas(document: Schema, calls: list[Operation]) -> tuple[dict[str, Schema], list[Operation]]:
    """Objects that an operation declares in place get names: StartRunBody, ListRunsAnswer."""
    schemas = dict(document["components"]["schemas"])

    def named(name: str, schema: Any) -> Any:
        if not schema or not ({"properties", "allOf", "oneOf", "anyOf", "items"} & set(schema)):
            return schema
        if name in schemas:
            raise ValueError(f"openapi.json: the name {name} is taken")
        schemas[name] = schema
        return {"$ref": name}

    return schemas, [call._replace(body=named(pascal(call.name) + "Body", call.body),
                                   answer=named(pascal(call.name) + "Answer", call.answer)) for call in calls]


def typescript_method(call: Operation) -> str:
    arguments = [f"{one['name']}: {typescript_type(one['schema'], 'T.')}" for one in call.places]
    parts = []
    if call.body is not None:
        arguments.append(f"body: {typescript_type(call.body, 'T.')}" + ("" if call.needs_body else " | undefined = undefined"))
        parts.append("body")
    if call.query:
        required = [one["name"] for one in call.query if one.get("required")]
        query = {"type": "object", "properties": {one["name"]: one["schema"] for one in call.query}, "required": required}
        arguments.append(f"query: {typescript_type(query, 'T.')}" + ("" if required else " = {}"))
        parts.append("query")
    parts += ["raw: true"] if call.answer == BYTES else []
    path = re.sub(r"\{(\w+)\}", r"${segment(\1)}", call.path)
    return (f"\n  /** {call.summary}. */\n"
            f"  {call.name}({', '.join([*arguments, 'options?: CallOptions'])}): Promise<{typescript_type(call.answer, 'T.')}> {{\n"
            f"    return this.transport.call(\"{call.method}\", `{path}`, {{ {', '.join([*parts, '...options'])} }});\n  }}\n")


def typescript(schemas: dict[str, Schema], calls: list[Operation], codes: list[str]) -> dict[str, str]:
    types = "".join(f"\nexport type {name} = {typescript_type(schema, indent='')};\n" for name, schema in sorted(schemas.items()))
    return {
        "types.ts": f"// {NOTE}\n\nexport type ErrorCode =" + "".join(f'\n  | "{code}"' for code in codes) + ";\n" + types,
        "api.ts": f'// {NOTE}\nimport {{ type CallOptions, segment, type Transport }} from "../transport.js";\n'
                  'import type * as T from "./types.js";\n\nexport class Api {\n'
                  "  constructor(private readonly transport: Transport) {}\n" + "".join(map(typescript_method, calls)) + "}\n",
    }


class PythonTypes:
    """Python has no types for objects in place, so each becomes a TypedDict named after where it stands."""

    def __init__(self, document: Schema, scope: str = "") -> None:
        self.document, self.scope = document, scope
        self.declared: dict[str, str] = {}

    def merged(self, schema: Schema) -> Schema:
        schema = resolve(self.document, schema)
        if "allOf" not in schema:
            return schema
        parts = [self.merged(one) for one in schema["allOf"]]
        return {"type": "object", "required": [name for one in parts for name in one.get("required", [])],
                "properties": {name: member for one in parts for name, member in one.get("properties", {}).items()}}

    def of(self, schema: Schema, name: str = "") -> str:
        if "$ref" in schema:
            return self.scope + schema["$ref"].rpartition("/")[2]
        if "enum" in schema:
            return f"Literal[{', '.join(map(repr, schema['enum']))}]"
        schema = self.merged(schema)
        if forms := alternatives(schema):
            return " | ".join(self.of(one, f"{name}_{place}") for place, one in enumerate(forms, 1))
        kind = schema.get("type")
        if kind == "array":
            return f"list[{self.of(schema.get('items', {}), name + '_Item')}]"
        if kind != "object":
            return {"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None", "bytes": "bytes"}.get(kind, "Any")
        if not schema.get("properties"):
            values = schema.get("additionalProperties")
            return f"dict[str, {self.of(values if isinstance(values, dict) else {}, name + '_Value')}]"
        members = ""
        for key, member in schema["properties"].items():
            text = json.dumps(self.of(member, f"{name}_{pascal(key)}"))
            members += f'    "{key}": ' + (text if key in schema.get("required", []) else f"NotRequired[{text}]") + ",\n"
        self.declared[name] = f'{name} = TypedDict("{name}", {{\n{members}}})\n'
        return name


def python_name(name: str) -> str:
    name = re.sub(r"\W|(?<=[a-z0-9])(?=[A-Z])", "_", name).lower()
    return name + "_" if keyword.iskeyword(name) else name


def python_method(call: Operation, types: PythonTypes) -> str:
    arguments = ["self", *(f"{python_name(one['name'])}: {types.of(one['schema'])}" for one in call.places)]
    path = re.sub(r"\{(\w+)\}", lambda place: f"{{segment({python_name(place[1])})}}", call.path)
    parts = [f'"{call.method}"', ("f" if call.places else "") + f'"{path}"']
    if call.body is not None:
        arguments.append(f"body: {types.of(call.body)}" + ("" if call.needs_body else " | None = None"))
        parts.append("body")
    arguments.append("*")
    arguments += [f"{python_name(one['name'])}: {types.of(one['schema'])}" + ("" if one.get("required") else " | None = None")
                  for one in call.query]
    parts.append("query={" + ", ".join(f'"{one["name"]}": {python_name(one["name"])}' for one in call.query) + "}")
    parts += ["raw=True"] if call.answer == BYTES else []
    answer = types.of(call.answer)
    return (f"\n    def {python_name(call.name)}({', '.join(arguments)}, repeatable: bool = False) -> {answer}:\n"
            f'        """{call.summary}."""\n'
            f"        return cast(\"{answer}\", self._transport.call({', '.join(parts)}, repeatable=repeatable))\n")


def python(document: Schema, schemas: dict[str, Schema], calls: list[Operation], codes: list[str]) -> dict[str, str]:
    types = PythonTypes(document)
    for name, schema in sorted(schemas.items()):
        if (text := types.of(schema, name)) != name:
            types.declared[name] = f"{name}: TypeAlias = {json.dumps(text)}\n"
    methods = "".join(python_method(call, PythonTypes(document, "T.")) for call in calls)
    return {
        "types.py": f'"""{NOTE}"""\nfrom typing import Any, Literal, NotRequired, TypeAlias, TypedDict\n\nErrorCode = Literal[\n'
                    + "".join(f'    "{code}",\n' for code in codes) + "]\n" + "".join(types.declared.values()),
        "api.py": f'"""{NOTE}"""\nfrom __future__ import annotations\n\nfrom typing import Any, Literal, cast\n\n'
                  "from ..transport import Transport, segment\nfrom . import types as T\n\n\nclass Api:\n"
                  "    def __init__(self, transport: Transport) -> None:\n        self._transport = transport\n" + methods,
    }


def plan_edits(root: Path) -> dict[str, Schema]:
    """A type for each edit of a goal's plan, and PlanEdit for any of them."""
    edits = json.loads((root / "docs/formats/plan-edits.json").read_text(encoding="utf-8"))
    kinds = {pascal(name) + "Edit": {**edit, "properties": {"edit": {"enum": [name]}, **edit["properties"]}, "required": ["edit", *edit.get("required", [])]}
             for name, edit in edits.items()}
    return {**kinds, "PlanEdit": {"oneOf": [{"$ref": name} for name in kinds]}}


def sources(root: Path, document: Schema) -> dict[str, str]:
    """Texts by their path below `root`."""
    codes = sorted(re.findall(r'(?m)^EZ_ERROR\(\w+, "(\w+)"', (root / "src/foundation/base/error_catalog.def").read_text(encoding="utf-8")))
    document = {**document, "components": {**document["components"], "schemas": document["components"]["schemas"] | plan_edits(root)}}
    schemas, calls = named_schemas(document, list(operations(document)))
    return {**{f"sdk/typescript/src/generated/{name}": text for name, text in typescript(schemas, calls, codes).items()},
            **{f"sdk/python/ez_aigent/generated/{name}": text for name, text in python(document, schemas, calls, codes).items()}}
