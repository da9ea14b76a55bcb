"""Package registries on loopback that demand a login: Verdaccio, devpi, and folders behind nginx."""
import base64
import fcntl
import io
import json
import shutil
import ssl
import subprocess
import sys
import tarfile
import unittest
import urllib.request
import zipfile
from pathlib import Path

from conda import CACHE
from fronts import certify, free_port, listen, program

PASSWORD = "a-password-of-this-test"
NPM_TOOLS = ["verdaccio@6.10.4", "pnpm@12.31.0", "yarn@1.22.22"]
PYTHON_TOOLS = ["devpi-server==6.22.1", "uv==0.14.1"]


def installed(name: str, *commands: list[str]) -> Path:
    """A folder of the tests' cache in which these commands have run once."""
    folder = CACHE / name
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "installed").exists():
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            for command in commands:
                done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=900, check=False)
                if done.returncode != 0:
                    raise unittest.SkipTest(f"{name} cannot be installed: {done.stderr[-500:]}")
            (folder / "installed").touch()
    return folder


def npm_tools() -> Path:
    return installed("-".join(NPM_TOOLS), [program("npm"), "install", "--prefix", ".", *NPM_TOOLS]) / "node_modules/.bin"


def python_tools() -> Path:
    return installed("-".join([sys.implementation.cache_tag, *PYTHON_TOOLS]), [sys.executable, "-m", "venv", "."], ["bin/pip", "install", *PYTHON_TOOLS]) / "bin"


def tarball(files: dict[str, str]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(text.encode())
            archive.addfile(entry, io.BytesIO(text.encode()))
    return packed.getvalue()


def zipped(files: dict[str, str]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return packed.getvalue()


def wheel(name: str, version: str, source: str) -> bytes:
    record = f"{name}-{version}.dist-info"
    return zipped({f"{name}.py": source, f"{record}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n",
                   f"{record}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
                   f"{record}/RECORD": f"{name}.py,,\n{record}/METADATA,,\n{record}/WHEEL,,\n{record}/RECORD,,\n"})


def call(url: str, method: str, body: bytes, headers: dict[str, str], authority: Path | None = None) -> bytes:
    request = urllib.request.Request(url, body, {"Content-Type": "application/json", "Accept": "application/json", **headers}, method=method)
    secure = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=authority))
    with urllib.request.build_opener(urllib.request.ProxyHandler({}), secure).open(request, timeout=60) as answer:
        return bytes(answer.read())


class Verdaccio:
    """It speaks TLS, with a certificate that only `authority` vouches for."""

    def __init__(self, test: unittest.TestCase, folder: Path) -> None:
        folder.mkdir()
        port = free_port()
        self.authority, self.log, self.url = certify(folder), folder / "log", f"https://localhost:{port}/"
        (folder / "config.yaml").write_text(json.dumps({
            "storage": "storage", "auth": {"htpasswd": {"file": "users"}}, "web": {"enable": False}, "uplinks": {},
            "https": {"key": str(folder / "key.pem"), "cert": str(self.authority), "ca": str(self.authority)},
            "packages": {"**": {"access": "$authenticated", "publish": "$authenticated"}}}))
        listen(test, [npm_tools() / "verdaccio", "-c", folder / "config.yaml", "-l", f"https://127.0.0.1:{port}"], port, self.log)
        user = json.dumps({"name": "ada", "password": PASSWORD}).encode()
        self.token = json.loads(call(self.url + "-/user/org.couchdb.user:ada", "PUT", user, {}, self.authority))["token"]

    def npmrc(self) -> str:
        return f"@shop:registry={self.url}\n{self.url.removeprefix('https:')}:_authToken={self.token}\ncafile={self.authority}\nupdate-notifier=false\n"


class Nginx:
    """Demands the password of ada, for the files of a folder or for another server."""

    def __init__(self, test: unittest.TestCase, folder: Path, upstream: str = "") -> None:
        self.files, self.log, port = folder / "files", folder / "log", free_port()
        self.files.mkdir(parents=True)
        self.host = f"127.0.0.1:{port}"
        self.login = "Basic " + base64.b64encode(f"ada:{PASSWORD}".encode()).decode()
        (folder / "users").write_text(f"ada:{{PLAIN}}{PASSWORD}\n")
        source = f'proxy_pass {upstream}; proxy_set_header Host $http_host; proxy_set_header Authorization "";' if upstream else "root files;"
        paths = " ".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (folder / "nginx.conf").write_text(
            f"daemon off; master_process off; pid pid; error_log log; events {{}} http {{ {paths} access_log log; "
            f"server {{ listen {self.host}; auth_basic packages; auth_basic_user_file users; location / {{ {source} }} }} }}")
        listen(test, [program("nginx"), "-e", "stderr", "-p", folder, "-c", "nginx.conf"], port, self.log)

    def put(self, path: str, content: bytes) -> None:
        (self.files / path).parent.mkdir(parents=True, exist_ok=True)
        (self.files / path).write_bytes(content)


class Devpi:
    """Behind nginx, which is how devpi's manual closes an index to strangers."""

    def __init__(self, test: unittest.TestCase, folder: Path) -> None:
        folder.mkdir()
        port, state = free_port(), folder / "state"
        subprocess.run([python_tools() / "devpi-init", "--serverdir", state, "--no-root-pypi"], check=True, capture_output=True)
        listen(test, [python_tools() / "devpi-server", "--serverdir", state, "--host", "127.0.0.1", "--port", str(port), "--offline-mode"],
               port, folder / "log")
        self.url, self.login = f"http://127.0.0.1:{port}", {"X-Devpi-Auth": base64.b64encode(f"ada:{PASSWORD}".encode()).decode()}
        admin = {"X-Devpi-Auth": base64.b64encode(b"root:").decode()}
        call(f"{self.url}/ada", "PUT", json.dumps({"password": PASSWORD}).encode(), admin)
        call(f"{self.url}/ada/shop", "PUT", b'{"bases": []}', admin)
        self.front = Nginx(test, folder / "front", self.url)
        self.index = f"http://ada:{PASSWORD}@{self.front.host}/ada/shop/+simple/"

    def publish(self, name: str, version: str, source: str) -> None:
        fields = {":action": "file_upload", "name": name, "version": version, "protocol_version": "1"}
        part = '--cut\r\nContent-Disposition: form-data; name="{}"{}\r\n\r\n'
        body = "".join(part.format(key, "") + f"{value}\r\n" for key, value in fields.items())
        body += part.format("content", f'; filename="{name}-{version}-py3-none-any.whl"')
        call(f"{self.url}/ada/shop/", "POST", body.encode() + wheel(name, version, source) + b"\r\n--cut--\r\n",
             {**self.login, "Content-Type": "multipart/form-data; boundary=cut"})
