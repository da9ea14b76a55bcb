"""Which proxy a call goes through, by the rules of docs/operate/deploy.md."""
import base64
import ipaddress
import os
from typing import NamedTuple
from urllib.parse import unquote_to_bytes, urlsplit

from .errors import EzError

NEVER = "localhost,127.0.0.0/8,::1,0.0.0.0,::,169.254.0.0/16,fe80::/10"


class Proxy(NamedTuple):
    host: str
    port: int
    headers: dict[str, str]
    variable: str


def _variable(name: str) -> str:
    return (os.environ.get(name) or os.environ.get(name.upper(), "")).strip()


def _covers(entry: str, host: str, port: int) -> bool:
    if entry == "*":
        return True
    if entry.count(":") == 1 or "]:" in entry:
        entry, _, only = entry.rpartition(":")
        if only != str(port):
            return False
    entry = entry.strip("[]*.").lower()
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return f".{host.rstrip('.')}".endswith(f".{entry}")
    try:
        return address in ipaddress.ip_network(entry, strict=False)
    except ValueError:
        return False


def proxy_for(url: str) -> Proxy | None:
    server = urlsplit(url)
    name = f"{server.scheme}_proxy"
    if not (named := _variable(name)):
        return None
    port = server.port or (443 if server.scheme == "https" else 80)
    if any(_covers(entry, server.hostname or "", port) for entry in f"{NEVER},{_variable('no_proxy')}".replace(",", " ").split()):
        return None
    login, _, address = named.removeprefix("http://").rpartition("@")
    headers = {"Proxy-Authorization": "Basic " + base64.b64encode(unquote_to_bytes(login)).decode()} if login else {}
    try:
        proxy = urlsplit("//" + address)
        if proxy.hostname and "://" not in login + address:
            return Proxy(proxy.hostname, proxy.port or 1080, headers, name if os.environ.get(name) else name.upper())
    except ValueError:
        pass
    raise EzError({"code": "INVALID_ARGUMENT", "detail": f"{name.upper()} is not of the form http://[USER:PASSWORD@]HOST:PORT"})
