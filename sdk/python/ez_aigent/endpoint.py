"""Where the server is, and what lets a caller in."""
import json
import os
import re
from pathlib import Path
from typing import NamedTuple

from .errors import EzError


class Endpoint(NamedTuple):
    urls: list[str]
    token: str
    ca_file: str | None


def find_endpoint(server: str | None, token: str | None, ca_file: str | None, data: str | Path | None) -> Endpoint | None:
    """None when no server is named and none runs. The token of a data directory goes to its server only."""
    server = server or os.environ.get("EZ_SERVER")
    token = (token or os.environ.get("EZ_TOKEN", "")).strip()
    ca_file = ca_file or os.environ.get("EZ_CA_FILE") or None
    if server:
        urls = [url.strip().rstrip("/") for url in server.split(",")]
        if not all(re.match(r"https?://[^/@\s]+(/|$)", url) for url in urls):
            raise EzError({"code": "INVALID_ARGUMENT", "detail": "the server is not of the form http(s)://HOST:PORT"})
        return Endpoint(urls, token, ca_file)
    state = os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")
    folder = Path(data or os.environ.get("EZ_DATA") or Path(state, "ez"))
    authority = folder / "tls/ca.pem"
    try:
        return Endpoint([json.loads((folder / "server.json").read_bytes())["url"]],
                        token or (folder / "token").read_text().strip(),
                        ca_file or (str(authority) if authority.exists() else None))
    except FileNotFoundError:
        return None
