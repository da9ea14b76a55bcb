"""Keycloak, from Maven, through Chromium: keycloak.test.mjs. It takes minutes, so it is left for `make soak`."""
import json
import os
import shutil
import socket
import subprocess
import unittest
import urllib.request
import zipfile
from pathlib import Path

from providers import HERE, in_chromium, named_url
from harness import wait_until
from packages import installed, run
from people import PASSWORD, Client, TeamTest

PINNED = HERE / "keycloak.txt"
SECRET = "the-secret-of-the-client"
JAVA = {"JAVA_OPTS": "-Xms128m -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"}


def install(folder: Path) -> None:
    run(["mvn", "-q", "-B", "dependency:copy", "-Dartifact=" + PINNED.read_text().strip(), f"-DoutputDirectory={folder}"], folder, 900)
    archive = next(folder.glob("*.zip"))
    with zipfile.ZipFile(archive) as packed:
        packed.extractall(folder)
    archive.unlink()
    subprocess.run(["sh", next(folder.glob("*/bin/kc.sh")), "build", "--db=dev-mem"], env={**os.environ, **JAVA}, check=True, timeout=900)


def realm(redirect: str) -> dict:
    groups = {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
              "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}
    client = {"clientId": "ez", "secret": SECRET, "redirectUris": [redirect], "protocolMappers": [groups],
              "attributes": {"oauth2.device.authorization.grant.enabled": "true", "pkce.code.challenge.method": "S256"}}
    ada = {"username": "ada", "enabled": True, "email": "ada@example.test", "emailVerified": True, "firstName": "Ada", "lastName": "L",
           "groups": ["leads"], "credentials": [{"type": "password", "value": PASSWORD}]}
    return {"realm": "ez", "enabled": True, "revokeRefreshToken": True, "groups": [{"name": "leads"}], "clients": [client], "users": [ada]}


class Keycloak(TeamTest):
    def start_keycloak(self, original: Path, port: int) -> None:
        home = self.box.root / "keycloak"  # it writes beside its bin
        shutil.copytree(original / "bin", home / "bin")
        for name in ("lib", "conf", "providers", "themes"):
            (home / name).symlink_to(original / name)
        (home / "data/import").mkdir(parents=True)
        (home / "data/import/ez-realm.json").write_text(json.dumps(realm(named_url(self.server) + "/signin/keycloak")))
        url = f"http://127.0.0.1:{port}"
        # Without --cache=local it listens for a cluster on all interfaces.
        process = subprocess.Popen(["sh", home / "bin/kc.sh", "start", "--optimized", "--cache=local", "--import-realm", "--http-enabled=true",
                                    "--http-host=127.0.0.1", f"--http-port={port}", f"--hostname={url}", "--log-level=warn"],
                                   stdin=subprocess.DEVNULL, env={**os.environ, **JAVA})
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)

        def ready() -> bool:
            with self.assertRaises(subprocess.TimeoutExpired, msg="Keycloak has ended"):
                process.wait(1)
            try:
                with urllib.request.urlopen(url + "/realms/ez/.well-known/openid-configuration", timeout=30):
                    return True
            except OSError:
                return False
        wait_until(ready, "Keycloak", 600)

    def test_a_browser_and_a_terminal(self) -> None:
        original = next(installed("keycloak", PINNED, install).glob("keycloak-*/"))
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        (self.box.data / "client-secret").write_text(SECRET)
        provider = {"issuer": f"http://127.0.0.1:{port}/realms/ez", "client_id": "ez", "client_secret_file": "client-secret",
                    "rules": [{"group": "leads", "roles": ["maintainer"]}]}
        self.serve(json.dumps({"signin": {"providers": {"keycloak": provider}}}))
        self.start_keycloak(original, port)
        in_chromium(self, "keycloak.test.mjs", password=PASSWORD)
        for _ in range(2):
            before = self.laptop.login()["token"]
            self.laptop.make_refresh_due()
            self.output(self.laptop.ez("ps"))
            self.assertNotEqual(self.laptop.login()["token"], before)
        self.assertEqual(Client(self.server, self.laptop.login()["token"]).me()["account"]["groups"], ["leads"])


if __name__ == "__main__":
    unittest.main()
