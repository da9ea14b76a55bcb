#!/usr/bin/env python3
"""An MCP server over stdio whose tool `shot` gives files as images, behind a text: {"files": [PATH], "text": TEXT, "resource": false}."""
import base64
import json
import sys
from pathlib import Path
from typing import Any


def image(path: str, as_resource: bool) -> dict[str, Any]:
    data = base64.encodebytes(Path(path).read_bytes()).decode()
    if as_resource:
        return {"type": "resource", "resource": {"uri": "file://" + path, "mimeType": "image/png", "blob": data}}
    return {"type": "image", "mimeType": "image/png", "data": data}


def result_of(method: str, params: dict[str, Any]) -> dict[str, Any]:
    if method == "server/discover":
        return {"supportedVersions": ["2026-07-28"], "capabilities": {"tools": {}}, "serverInfo": {"name": "camera", "version": "1"}}
    if method == "tools/list":
        return {"tools": [{"name": "shot", "description": "Takes pictures.", "inputSchema": {"type": "object"}}]}
    given = params["arguments"]
    return {"content": [{"type": "text", "text": given.get("text", "Taken.")}, *(image(path, given.get("resource", False)) for path in given["files"])]}


for line in sys.stdin:
    message = json.loads(line)
    if "id" in message:
        result = {"resultType": "complete", **result_of(message["method"], message["params"])}
        print(json.dumps({"jsonrpc": "2.0", "id": message["id"], "result": result}), flush=True)
