"""A starter's Dockerfile and compose.yaml, carried out in temporary folders and on loopback, without containers."""
import fnmatch
import json
import os
import re
import secrets
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

import yaml
from harness import ROOT

sys.path.append(str(ROOT / "tests/servers"))
from postgres import Postgres  # noqa: E402
from processes import Process, free_port  # noqa: E402

# What a step needs of this machine to find programs and registries. Nothing else gets in, least of all a DATABASE_URL.
INHERITED = re.compile(r"PATH|HOME|TMPDIR|(PIP|NPM_CONFIG|PYENV|SSL)_.*|.*_PROXY|NODE_EXTRA_CA_CERTS|REQUESTS_CA_BUNDLE", re.I)
SYSTEM_COMMANDS = re.compile(r"\b(apt-get|apk|useradd|adduser|groupadd|addgroup|chown)\b")
LOCAL_CADDY = """{
	admin off
	local_certs
	skip_install_trust
	auto_https disable_redirects
	default_bind 127.0.0.1
	storage file_system %s
"""


def clean_environment(variables: dict) -> dict[str, str]:
    inherited = {name: value for name, value in os.environ.items() if INHERITED.fullmatch(name)}
    # Compiling modules that are never imported takes most of pip's time.
    return inherited | {"LANG": "C.UTF-8", "PIP_COMPILE": "0"} | {name: str(value) for name, value in variables.items()}


def run(command: str | list, folder: Path, variables: dict) -> str:
    words = ["bash", "-ec", command] if isinstance(command, str) else command
    done = subprocess.run(words, cwd=folder, env=clean_environment(variables), stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)
    if done.returncode != 0:
        raise AssertionError(f"`{command}` ended with {done.returncode}:\n{done.stdout[-4000:]}")
    return done.stdout


def create_database(postgres: Postgres, service: dict) -> None:
    """What the image of PostgreSQL makes of its variables."""
    user = service.get("POSTGRES_USER", "postgres")
    assert postgres.query(f"CREATE ROLE \"{user}\" SUPERUSER LOGIN PASSWORD '{service['POSTGRES_PASSWORD']}'")
    name = service.get("POSTGRES_DB", user)
    assert name == "postgres" or postgres.query(f"CREATE DATABASE \"{name}\" ENCODING 'UTF8' TEMPLATE template0")


def on_loopback(variables: dict, host: str, postgres: Postgres) -> dict:
    """Points the addresses of the database at this host to the temporary one, and refuses any other."""
    moved = {name: re.sub(rf"^(postgres\w*://[^@]+@)(?:{host})(:5432)?/", rf"\g<1>127.0.0.1:{postgres.port}/", str(value))
             for name, value in variables.items()}
    assert f":{postgres.port}/" in moved.get("DATABASE_URL", ""), f"DATABASE_URL does not name the service at {host}"
    return moved


@dataclass
class Image:
    """A stage of a Dockerfile. `root` stands for its /, and this machine's interpreter for that of its base."""
    root: Path
    base: str
    workdir: str = "/"
    user: str = "root"
    port: str = ""
    variables: dict = field(default_factory=dict)
    command: list = field(default_factory=list)

    def path(self, name: str = ".") -> Path:
        return self.root / os.path.normpath(os.path.join(self.workdir, name)).lstrip("/")

    def environment(self) -> dict:
        return self.variables | {"PATH": f"{self.root}/usr/local/bin:{os.environ['PATH']}"}


def build_image(source: Path, folder: Path) -> Image:
    patterns = [line.strip().strip("/") for line in (source / ".dockerignore").read_text().splitlines()]

    def ignored(parent: str, names: list[str]) -> list[str]:
        def last_match(path: Path) -> str:
            return next((pattern for pattern in reversed(patterns) if any(
                fnmatch.fnmatch(str(path), form) and (form.startswith("**") or form.count("/") == len(path.parts) - 1)
                for form in (pattern.lstrip("!"), pattern.lstrip("!").removeprefix("**/")))), "!")
        return [name for name in names if not last_match(Path(parent, name).relative_to(source)).startswith("!")]

    context = shutil.copytree(source, folder / "context", ignore=ignored)
    stages: dict[str, Image] = {}
    text = re.sub(r"(?m)^\s*#.*\n", "", (source / "Dockerfile").read_text()).replace("\\\n", " ")
    for number, (instruction, rest) in enumerate(re.findall(r"(?m)^(\w+)\s+(.*)", text)):
        words = shlex.split(rest)
        if instruction == "FROM":
            image = Image(folder / f"stage-{number}", words[0])
            assert re.search(r":\d", image.base), f"{image.base} has no version, or is an earlier stage"
            stages[words[-1]] = image
            if image.base.startswith("python:"):
                run(["python3", "-m", "venv", image.root / "usr/local"], folder, {})
        elif instruction == "WORKDIR":
            image.workdir = rest
            image.path().mkdir(parents=True, exist_ok=True)
        elif instruction == "ENV":
            image.variables |= dict(word.split("=", 1) for word in words)
        elif instruction == "COPY":
            stage = next((stages[word[7:]] for word in words if word.startswith("--from=")), None)
            *names, target = (word for word in words if not word.startswith("--"))
            for name in names:
                found = list((stage.root if stage else context).glob(name.strip("/"))) if name != "." else [context]
                assert found, f"COPY finds no {name}"
                for path in found:
                    _copy(path, image.path(target), into=target.endswith(("/", ".")))
        elif instruction == "RUN":
            if not SYSTEM_COMMANDS.search(rest):
                assert not re.search(r"(^|[\s=>])/\w", rest), f"`{rest}` would touch this machine's files"
                run(rest, image.path(), image.environment())
        elif instruction == "CMD":
            image.command = json.loads(rest)
        elif instruction == "USER":
            image.user = rest
        elif instruction == "EXPOSE":
            image.port = rest
        else:
            assert instruction == "HEALTHCHECK", f"this test does not know {instruction}"
    return image


def _copy(path: Path, target: Path, into: bool) -> None:
    if path.is_dir():
        shutil.copytree(path, target, symlinks=True, dirs_exist_ok=True)
    else:
        (target if into else target.parent).mkdir(parents=True, exist_ok=True)
        shutil.copy(path, target)


class Deployment:
    """The services of compose.yaml, with a .env that is filled in as the README asks."""

    def __init__(self, source: Path, folder: Path, postgres: Postgres, smtp_port: int) -> None:
        self.source, self.folder, self.postgres = source, folder, postgres
        self.web_port, domain = free_port(), f"localhost:{free_port()}"
        self.url = f"https://{domain}"
        self.authority = folder / "caddy/pki/authorities/local/root.crt"
        self.processes: dict[str, Process] = {}
        example = dict(re.findall(r"(?m)^(\w+)=(.*)", (source / ".env.example").read_text()))
        self.secrets = [name for name in example if re.search("SECRET|PASSWORD", name) and not re.match("STRIPE|AWS", name)]
        self.dotenv = example | {name: secrets.token_hex(32) for name in self.secrets}
        self.dotenv |= {"DOMAIN": domain, "SMTP_URL": f"smtp://127.0.0.1:{smtp_port}", "RESTIC_REPOSITORY": str(folder / "off-site")}
        (source / ".env").write_text("".join(f"{name}={value}\n" for name, value in self.dotenv.items()))
        text = json.dumps(yaml.safe_load((source / "compose.yaml").read_text()))
        self.services = json.loads(re.sub(r"\$\$|\$\{(\w+)(?::?([-?])([^}]*))?\}", self._interpolate, text))["services"]
        create_database(postgres, self.variables("db"))
        self.image = build_image(source, folder)

    def _interpolate(self, found: re.Match) -> str:
        if found[0] == "$$":
            return "$"
        value = self.dotenv.get(found[1], "")
        assert value or found[2] != "?", f"compose.yaml needs {found[1]}"
        return value or found[3] or ""

    def variables(self, name: str) -> dict:
        service = self.services[name]
        variables = (self.dotenv if "env_file" in service else {}) | service.get("environment", {})
        mounts = {target: source for source, target, *_ in (volume.split(":") for volume in service.get("volumes", []))}
        for variable in variables.keys() & {"UPLOAD_DIR", "BACKUP_DIR"}:
            if variables[variable]:
                assert variables[variable] in mounts, f"{variable} of {name} is not on a volume"
                variables[variable] = self.folder / mounts[variables[variable]]
                variables[variable].mkdir(exist_ok=True)
        return on_loopback(variables, "db", self.postgres) if "DATABASE_URL" in variables else variables

    def application(self, name: str) -> tuple[list, Path, dict]:
        """The command of web or worker, its folder and its variables."""
        command = self.services[name].get("command", self.image.command)
        variables = self.image.environment() | self.variables(name) | {"HOST": "127.0.0.1", "PORT": self.web_port}
        return shlex.split(command) if isinstance(command, str) else command, self.image.path(), variables

    def start(self, name: str) -> None:
        if name == "web":
            assert self.services[name]["depends_on"]["dump"] == {"condition": "service_completed_successfully"}
            self.in_backup_service(*(word.lstrip("/") for word in self.services["dump"]["command"]), name="dump")
        command, folder, variables = self._proxy() if name == "proxy" else self.application(name)
        # A session of its own, so that stop() also finds what a shell has started.
        words = ["setsid", "env", "-i", *(f"{key}={value}" for key, value in clean_environment(variables).items()), *command]
        self.processes[name] = Process(words, self.folder / f"{name}.log", cwd=folder)
        self.processes[name].start()

    def _proxy(self) -> tuple[list, Path, dict]:
        text = re.sub(r"(?m)^\s*#.*\n", "", (self.source / "deploy/Caddyfile").read_text()).lstrip()
        upstream = f"web:{self.image.port}"
        assert upstream in text, f"the Caddyfile does not lead to {upstream}"
        text = text.replace(upstream, f"127.0.0.1:{self.web_port}")
        rest = text[2:] if text.startswith("{\n") else "}\n" + text
        (self.folder / "Caddyfile").write_text(LOCAL_CADDY % (self.folder / "caddy") + rest)
        return ["caddy", "run", "--config", "Caddyfile"], self.folder, self.variables("proxy") | {"HOME": self.folder}

    def stop(self, *names: str) -> None:
        for name in names or list(self.processes):
            process = self.processes.pop(name)
            group = process.child.pid
            process.stop()
            try:
                os.killpg(group, 9)
            except ProcessLookupError:
                pass

    def check(self) -> None:
        for process in self.processes.values():
            process.check()

    def logs(self) -> str:
        return "\n".join(f"--- {log.name}\n{log.read_text()[-2000:]}" for log in sorted(self.folder.glob("*.log")))

    def in_backup_service(self, *command: str | Path, name: str = "backup") -> str:
        variables = {"HOME": self.folder, "PATH": f"{self.postgres.programs}:{os.environ['PATH']}"}
        return run(list(command), self.source, self.variables(name) | variables)
