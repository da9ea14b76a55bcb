"""Secrets in a real Vault, with a real PostgreSQL behind it. ez has the policy that the manual gives. Only the
TokenReview endpoint of Kubernetes is a stand-in."""
import base64
import json
import re
import shlex
import subprocess
import sys
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

from harness import ROOT, wait_until
from secret_case import PLANTED, SecretCase, digest

sys.path.insert(0, str(ROOT / "tests/servers"))
from certificates import Certificates  # noqa: E402
from gate import Gate  # noqa: E402
from postgres import PASSWORD, USER, Postgres  # noqa: E402
from processes import Unavailable  # noqa: E402
from vault import Vault  # noqa: E402

ACCOUNT = "system:serviceaccount:ci:ez"
LEASE_S = 12
DYNAMIC = {"dynamic": [{"name": "db", "path": "database/creds/readonly"}]}


class TokenReview(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(201)
        self.end_headers()
        status = {"authenticated": True, "audiences": ["vault"], "user": {"username": ACCOUNT, "uid": "1"}}
        self.wfile.write(json.dumps({"status": status}).encode())

    def log_message(self, *_: object) -> None:
        pass


def signed_token(key_file: str) -> str:
    def part(content: bytes) -> bytes:
        return base64.urlsafe_b64encode(content).rstrip(b"=")

    claims = {"sub": ACCOUNT, "aud": ["vault"], "iat": int(time.time()), "exp": int(time.time()) + 3600,
              "kubernetes.io": {"namespace": "ci", "serviceaccount": {"name": "ez", "uid": "1"}}}
    message = part(b'{"alg":"RS256"}') + b"." + part(json.dumps(claims).encode())
    return (message + b"." + part(subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key_file], input=message))).decode()


class VaultTest(SecretCase):
    @classmethod
    def setUpClass(cls) -> None:
        try:
            cls.postgres = Postgres().start()
            cls.addClassCleanup(cls.postgres.stop)
            cls.remote = Vault().start()
        except Unavailable as reason:
            raise unittest.SkipTest(str(reason)) from None
        cls.addClassCleanup(cls.remote.stop)
        call = cls.remote.call
        call("sys/policies/acl/ez", {"policy": re.search(r"```hcl\n(.*?)```", (ROOT / "docs/security/secrets.md").read_text(), re.S)[1]})
        for method in ("approle", "jwt", "kubernetes"):
            call("sys/auth/" + method, {"type": method})
        for engine in ("transit", "database"):
            call("sys/mounts/" + engine, {"type": engine})
        for name, kind in (("ez", "aes256-gcm96"), ("backups", "aes256-gcm96"), ("releases", "ed25519")):
            call("transit/keys/" + name, {"type": kind})
        call("auth/approle/role/ez", {"token_policies": "ez", "token_period": LEASE_S})
        call("database/config/pg", {
            "plugin_name": "postgresql-database-plugin", "allowed_roles": "readonly", "username": USER, "password": PASSWORD,
            "connection_url": "postgresql://{{username}}:{{password}}@127.0.0.1:" + f"{cls.postgres.port}/postgres?sslmode=disable"})

    def setUp(self) -> None:
        super().setUp()
        self.gate = Gate(("127.0.0.1", self.remote.port))
        self.addCleanup(self.gate.close)
        self.store = {"store": "vault", "prefix": "ez/" + self.box.root.name}
        self.lease_for(3600)

    def lease_for(self, seconds: int) -> None:
        self.remote.call("database/roles/readonly", {"db_name": "pg", "default_ttl": seconds, "creation_statements": [
            "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"]})

    def vault(self, auth: dict | None = None) -> dict:
        return {"address": f"http://127.0.0.1:{self.gate.port}", "timeout": "30s", "auth": auth or self.token(3600)}

    def token(self, seconds: int) -> dict:
        made = self.remote.call("auth/token/create", {"policies": ["ez"], "ttl": f"{seconds}s"})["auth"]
        self.accessor = {"accessor": made["accessor"]}
        return {"token_file": self.file("token", made["client_token"] + "\n")}

    def approle(self) -> dict:
        return {"method": "approle", "role_id": self.remote.call("auth/approle/role/ez/role-id")["data"]["role_id"],
                "secret_id_file": self.file("secret-id", self.remote.call("auth/approle/role/ez/secret-id", {})["data"]["secret_id"])}

    def wait_for_revocation(self) -> None:
        wait_until(lambda: self.postgres.query("select count(*) from pg_roles where rolname like 'v-%'") == "0", "the users' removal")

    def test_an_engine_of_version_1_is_refused_before_a_write(self) -> None:
        self.remote.call("sys/mounts/old", {"type": "kv"})
        self.remote.call("old/other", {"a": "b"})
        self.remote.call("sys/policies/acl/old", {"policy": 'path "old/data/ez/*" { capabilities = ["create", "update", "read"] }'})
        token = self.remote.call("auth/token/create", {"policies": ["old"]})["auth"]["client_token"]
        self.start(vault=self.vault({"token_file": self.file("token", token)}), secrets={**self.store, "mount": "old"})
        self.ez("secrets", "set", "a", given=PLANTED, fails="version 2")
        self.assertEqual(self.remote.call("old/?list=true")["data"]["keys"], ["other"])

    def test_a_token_file_is_replaced(self) -> None:
        self.start(vault=self.vault(), secrets=self.store)
        self.ez("secrets", "set", "deploy", given=PLANTED)
        self.remote.call("auth/token/revoke-accessor", self.accessor)
        self.ez("secrets", "list", fails="VAULT_")
        self.token(3600)
        self.assertIn("deploy", self.ez("secrets", "list"))

    def test_store_over_tls(self) -> None:
        files = Certificates(self.box.root / "tls")
        secure = Gate(("127.0.0.1", self.remote.port), (files.path("server.pem"), files.path("server.key")))
        self.addCleanup(secure.close)
        vault = {**self.vault(), "address": f"https://127.0.0.1:{secure.port}"}
        self.start(vault=vault, secrets=self.store)
        self.ez("secrets", "list", fails="certificate")
        self.server.wrapper = ["env", "SSL_CERT_FILE=" + files.path("ca.pem")]
        self.start(vault=vault, secrets=self.store)
        self.check_store("vault")
        self.assertFalse((self.box.data / "secrets.db").exists())
        self.remote.call(f"secret/data/{self.store['prefix']}/default/theirs", {"data": {"user": "somebody", "port": 5432}})
        self.assertEqual(self.fetch(self.lease("theirs")), {"theirs": {"user": "somebody", "port": "5432"}})
        self.assertIn("last_renewal", self.remote.call("auth/token/lookup-accessor", self.accessor)["data"])

    def test_every_way_to_sign_in(self) -> None:
        key = self.file("signer", subprocess.check_output(["openssl", "genrsa", "2048"], text=True))
        public = subprocess.check_output(["openssl", "pkey", "-in", key, "-pubout"], text=True)
        authority = subprocess.check_output(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=cluster"], text=True)
        cluster = HTTPServer(("127.0.0.1", 0), TokenReview)
        threading.Thread(target=cluster.serve_forever, daemon=True).start()
        self.addCleanup(cluster.server_close)
        self.addCleanup(cluster.shutdown)
        call = self.remote.call
        call("auth/jwt/config", {"jwt_validation_pubkeys": [public]})
        call("auth/jwt/role/ez", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "vault", "token_policies": "ez"})
        call("auth/kubernetes/config", {"kubernetes_host": f"http://127.0.0.1:{cluster.server_port}", "pem_keys": [public],
                                        "disable_local_ca_jwt": True, "kubernetes_ca_cert": authority})
        call("auth/kubernetes/role/ez", {"bound_service_account_names": "ez", "bound_service_account_namespaces": "ci", "token_policies": "ez"})
        by_jwt = {"role": "ez", "jwt_file": self.file("jwt", signed_token(key))}
        for proof, auth in (("token", self.token(3600)), ("secret-id", self.approle()), ("jwt", {"method": "jwt", **by_jwt}),
                            ("jwt", {"method": "kubernetes", **by_jwt})):
            with self.subTest(auth.get("method")):
                right = (self.box.root / proof).read_text()
                self.file(proof, right[:-12] + "0000" + right[-8:])
                self.start(vault=self.vault(auth), secrets=self.store)
                self.ez("secrets", "list", fails="VAULT_REFUSED")
                self.file(proof, right)
                self.ez("secrets", "set", "token", "--random")
                if "method" in auth:
                    call(f"sys/leases/revoke-prefix/auth/{auth['method']}", {"sync": True})
                self.ez("secrets", "remove", "token")

    def test_a_task_has_a_database_user_of_its_own(self) -> None:
        self.server.agents = 1
        self.start(vault=self.vault(), secrets=DYNAMIC)
        self.ez("secrets", "set", "db", "--random", fails="anew for each attempt")
        self.ez("secrets", "show", "db", "--namespace", "other", fails="SECRET_NOT_FOUND")
        script = "PGUSER=$DB_USERNAME PGPASSWORD=$DB_PASSWORD " + shlex.join([*self.postgres.psql(), "select 6 * 7, current_user"])
        run = self.start_task(run=script, secrets=["db"], sandbox={"network": True, "shared_ports": True})
        self.assertIn("42|[redacted]", self.log_at_end(run))
        self.wait_for_revocation()

    def test_a_lease_and_its_token_are_renewed_also_after_a_kill(self) -> None:
        self.lease_for(LEASE_S)
        self.start(vault=self.vault(self.approle()), secrets=DYNAMIC)
        item = self.lease("db")
        user = self.fetch(item)["db"]
        self.server.kill()
        self.server.start()
        self.assertEqual(self.fetch(item)["db"], user)
        folder = "database/creds/readonly/"
        [lease] = self.remote.call(f"sys/leases/lookup/{folder}?list=true")["data"]["keys"]
        renewals = set()

        def outlived_its_time() -> bool:
            renewals.add(self.remote.call("sys/leases/lookup", {"lease_id": folder + lease})["data"]["last_renewal"])
            return len(renewals - {None}) >= 5  # three in a lifetime

        wait_until(outlived_its_time, "renewals")
        self.assertEqual(self.postgres.query("select 1", **user), "1")
        self.ez("cancel", item["run"])
        self.wait_for_revocation()

    def test_while_vault_is_away_work_goes_on_and_then_it_mends(self) -> None:
        self.server.agents = 1
        self.start(vault=self.vault(), secrets={**self.store, **DYNAMIC})
        self.ez("secrets", "set", "token", given=PLANTED)
        item = self.lease("db")
        user = self.fetch(item)["db"]
        self.gate.fault("cut")
        self.ez("secrets", "list", fails="VAULT_UNREACHABLE")
        self.assertEqual(self.postgres.query("select 1", **user), "1")
        self.ez("cancel", item["run"])
        self.server.kill()
        self.server.start()
        waiting = self.start_task(run='echo "$TOKEN"; printf %s "$TOKEN" | sha256sum', secrets=["token"])
        wait_until(lambda: "VAULT_UNREACHABLE" in str(self.server.call("GET", f"/v1/runs/{waiting}/tasks/use")), "the task to be put off")
        self.assertIn("needs none", self.log_at_end(self.start_task(run="echo needs none")))
        self.gate.fault("none")
        self.assertIn(digest(PLANTED), self.log_at_end(waiting))
        self.wait_for_revocation()
        self.assert_nowhere(waiting)

    def test_master_key_in_transit(self) -> None:
        security = {"vault": self.vault(), "master_key": {"transit": {"key": "ez"}}}
        self.start(**security)
        self.ez("secrets", "set", "token", given="under transit")
        self.remote.call("transit/keys/ez/rotate", {})
        self.ez("secrets", "rekey")
        self.remote.call("transit/keys/ez/config", {"min_decryption_version": 2})
        self.gate.fault("cut")
        self.start(**security)
        self.ez("secrets", "rekey", fails="VAULT_UNREACHABLE")
        self.gate.fault("none")
        self.assertEqual(self.value_of("token"), "under transit")
        self.assertFalse((self.box.data / "master.key").exists())

    def test_a_silent_vault_is_given_up_on(self) -> None:
        self.gate.fault("half_open")
        self.start(vault={**self.vault(), "timeout": "200ms"}, secrets=self.store)
        self.ez("secrets", "set", "token", "--random", fails="VAULT_UNREACHABLE")

    def test_transit(self) -> None:
        self.start(vault=self.vault(), secrets={"transit": [{"key": "backups"}, {"key": "releases"}]})
        first = self.ez("secrets", "transit", "encrypt", "backups", given="bytes\0\n")
        self.remote.call("transit/keys/backups/rotate", {})
        second = self.ez("secrets", "transit", "rewrap", "backups", given=first)
        self.assertEqual((first[:9], second[:9]), ("vault:v1:", "vault:v2:"))
        self.assertEqual(self.ez("secrets", "transit", "decrypt", "backups", given=second), "bytes\0\n")
        signature = self.ez("secrets", "transit", "sign", "releases", given="one").strip()
        self.assertTrue(self.remote.call("transit/verify/releases", {"input": "b25l", "signature": signature})["data"]["valid"])
        self.ez("secrets", "transit", "decrypt", "backups", given="vault:v1:AAAA", fails="VAULT_REFUSED")
        self.ez("secrets", "transit", "decrypt", "ez", given=second, fails="SECRET_NOT_FOUND")
        self.ez("secrets", "transit", "decrypt", "backups", "--namespace", "other", given=second, fails="SECRET_NOT_FOUND")


if __name__ == "__main__":
    unittest.main()
