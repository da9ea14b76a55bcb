"""HashiCorp Vault (conda-forge) in its development mode."""
import json
import urllib.error
import urllib.request

from processes import Process, Server, free_port, from_conda_forge

ROOT_TOKEN = "root-of-the-test"


class Vault(Server):
    def __init__(self) -> None:
        vault = from_conda_forge("vault", "2.0.1") / "bin/vault"
        super().__init__()
        self.port = free_port(also=1)
        command = [str(vault), "server", "-dev", "-dev-no-store-token", f"-dev-root-token-id={ROOT_TOKEN}",
                   f"-dev-listen-address=127.0.0.1:{self.port}"]
        self.nodes = [Process(command, self.folder / "log", env={"HOME": str(self.folder)})]

    def call(self, path: str, body: dict | None = None) -> dict:
        """As root: GET without a body, otherwise POST."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/v1/{path}", headers={"X-Vault-Token": ROOT_TOKEN},
                                         data=None if body is None else json.dumps(body).encode())
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return json.loads(answer.read() or "{}")
        except urllib.error.HTTPError as error:
            raise OSError(f"{path}: {error.code} {error.read().decode()}") from None

    def ready(self, node: int) -> bool:
        try:
            return "data" in self.call("secret/config")
        except OSError:
            return False
