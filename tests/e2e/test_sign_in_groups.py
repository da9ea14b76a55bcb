"""Groups that an OpenID provider does not tell are never taken for no groups. The provider is a stand-in that says what it is given."""
import base64
import json
import subprocess
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from people import Client, TeamTest

OUTSIDE = {"groups": ["outside"]}
OVERAGE = {"_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": {"endpoint": "{issuer}/members"}}}


def encoded(data: bytes | dict) -> str:
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).rstrip(b"=").decode()


class Issuer(ThreadingHTTPServer):
    def __init__(self, key: Path) -> None:
        super().__init__(("127.0.0.1", 0), Answers)
        self.key, self.url, self.paths = key, f"http://127.0.0.1:{self.server_port}", set()
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", key], check=True)
        self.public = subprocess.check_output(["openssl", "pkey", "-in", key, "-pubout", "-outform", "DER"])[-32:]
        self.says()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def says(self, id_token: dict | None = None, user_info: dict | None = None, access_token: dict | None = None, without: str = "") -> None:
        """`without`: "id_token" or "user_info"."""
        self.id_token, self.user_info, self.access_token, self.without = id_token or {}, user_info or {}, access_token or {}, without

    def signed(self, claims: dict) -> str:
        now = int(time.time())
        text = json.dumps({"iss": self.url, "aud": "ez", "sub": "ada", "iat": now, "exp": now + 600, **claims}).replace("{issuer}", self.url)
        message = self.key.with_name("message")
        message.write_text(encoded({"alg": "EdDSA", "kid": "one"}) + "." + encoded(text.encode()))
        return message.read_text() + "." + encoded(subprocess.check_output(["openssl", "pkeyutl", "-sign", "-rawin", "-inkey", self.key, "-in", message]))

    def answer(self, path: str) -> dict | None:
        self.paths.add(path)
        if path == "/token":
            return {"access_token": self.signed(self.access_token), "refresh_token": "again",
                    **({} if self.without == "id_token" else {"id_token": self.signed(self.id_token)})}
        return {
            "/.well-known/openid-configuration": {"issuer": self.url, "jwks_uri": self.url + "/keys", "token_endpoint": self.url + "/token",
                                                  "userinfo_endpoint": self.url + "/user", "device_authorization_endpoint": self.url + "/device"},
            "/keys": {"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "one", "x": encoded(self.public)}]},
            "/device": {"device_code": "code", "user_code": "CODE", "verification_uri": self.url},
            "/user": None if self.without == "user_info" else {"sub": "ada", **self.user_info}}.get(path)


class Answers(BaseHTTPRequestHandler):
    server: Issuer

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        answer = self.server.answer(self.path)
        self.send_response(503 if answer is None else 200)
        self.end_headers()
        self.wfile.write(json.dumps(answer or {}).encode())

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Groups(TeamTest):
    def setUp(self) -> None:
        super().setUp()
        self.issuer = Issuer(self.box.root / "issuer.pem")
        self.addCleanup(self.issuer.server_close)
        self.addCleanup(self.issuer.shutdown)
        provider = {"issuer": self.issuer.url, "client_id": "ez", "rules": [{"group": "*", "roles": ["maintainer"]}]}
        self.serve(json.dumps({"signin": {"providers": {"corp": provider, "apps": {**provider, "groups_claim": "realm.roles"}}}}))

    def sign_in(self, provider: str = "corp", **said: object) -> dict:
        self.issuer.says(**said)
        return self.stranger.post("/v1/signin/device/finish", ticket=self.stranger.post("/v1/signin/device", provider=provider)["ticket"])

    def refresh(self, login: dict, **said: object) -> dict:
        self.issuer.says(**said)
        return self.stranger.post("/v1/signin/refresh", refresh_token=login["refresh_token"])

    def groups(self, login: dict) -> list[str]:
        return Client(self.server, login["token"]).me()["account"]["groups"]

    def test_unknown_groups_refuse_a_sign_in_and_end_a_session(self) -> None:
        unknown = [({place: claims}, "overage") for place in ("id_token", "user_info", "access_token") for claims in (OVERAGE, {"hasgroups": True})]
        unknown += [({"id_token": {**OVERAGE, "groups": ["some"]}}, "overage"), ({"id_token": OVERAGE, "user_info": {"groups": []}}, "overage")]
        unknown += [({"id_token": {"groups": shape}}, "list of names") for shape in ({"outside": True}, 7, ["some", 7], [{"name": "outside"}])]
        for said, words in unknown:
            with self.subTest(said):
                self.assertIn(words, self.refused("SIGN_IN_FAILED", self.sign_in, **said))
                login = self.sign_in()
                self.assertIn(words, self.refused("SIGN_IN_FAILED", self.refresh, login, **said))
                self.refused("UNAUTHENTICATED", Client(self.server, login["token"]).me)
        self.refused("SIGN_IN_FAILED", self.sign_in, "apps", id_token={"realm": "roles"})
        self.refused("SIGN_IN_FAILED", self.sign_in, "apps", id_token={"_claim_names": {"realm": "src1"}})
        self.refused("IDENTITY_PROVIDER_FAILED", self.sign_in, without="user_info")
        self.assertNotIn("/members", self.issuer.paths)

    def test_a_refresh_that_is_silent_about_groups_does_not_clear_them(self) -> None:
        login = self.sign_in(user_info=OUTSIDE)
        self.refused("IDENTITY_PROVIDER_FAILED", self.refresh, login, without="user_info")
        self.assertEqual(self.groups(login), ["outside"])
        for said in ({}, {"without": "id_token"}):
            self.assertIn("not known", self.refused("SIGN_IN_FAILED", self.refresh, self.sign_in(id_token=OUTSIDE), **said))
        self.assertEqual(self.groups(self.refresh(self.sign_in(id_token=OUTSIDE), id_token={"groups": []})), [])

    def test_groups_that_are_known_are_taken(self) -> None:
        for said, groups in (({}, []), ({"id_token": {"groups": None, "hasgroups": False}}, []), ({"id_token": {"groups": "outside"}}, ["outside"]),
                             ({"id_token": {"_claim_names": {"address": "src1"}}}, []), ({"id_token": OVERAGE, "user_info": OUTSIDE}, ["outside"]),
                             ({"id_token": OUTSIDE, "user_info": {"groups": []}, "access_token": OVERAGE}, ["outside"])):
            self.assertEqual(self.groups(self.sign_in(**said)), groups, said)
        self.assertEqual(self.groups(self.sign_in("apps", id_token={**OVERAGE, "realm": {"roles": ["lead"]}})), ["lead"])


if __name__ == "__main__":
    unittest.main()
