"""The links that a server of large files (LFS) gives, and their redirects, are held to `outbound`."""
import hashlib
import json
import shutil
import ssl
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from forge_case import ForgeCase
from github_stand_in import GitHub
from harness import git
from repository_case import LARGE, RepositoryCase, commit, pointer

OUTBOUND = {"allow_internal": False, "allow": ["127.0.0.1"]}


def oid(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


class Store(ThreadingHTTPServer):
    """The batch API with its files. It is allowed as 127.0.0.1, and not as localhost."""

    def __init__(self, case: unittest.TestCase, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url, self.unlisted = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}", f"http://localhost:{self.server_port}"
        self.files: dict[str, bytes] = {}
        self.links: dict[str, str] = {}  # by action: where its link begins
        self.redirects: dict[str, str] = {}  # by action, or "objects" for the batch
        self.seen: list[tuple[str, str]] = []  # action and Authorization
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def settings(self) -> dict[str, str]:
        return {".gitattributes": "*.bin filter=lfs -text\n", ".lfsconfig": f"[lfs]\nurl = {self.url}/objects\nfetchexclude = left-out\n"}


class Handler(BaseHTTPRequestHandler):
    server: Store

    def do_GET(self) -> None:
        store, body = self.server, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        action, name = self.path.split("/")[1], self.path.split("/")[-1]
        store.seen.append((action, self.headers.get("Authorization", "")))
        answer = b""
        if action == "objects":
            asked = json.loads(body)
            kinds = ["download"] if asked["operation"] == "download" else ["upload", "verify"]
            answer = json.dumps({"objects": [one | {"actions": {kind: {
                "href": f"{store.links.get(kind, store.url)}/{kind}/{one['oid']}", "header": {"Authorization": "Signed"}} for kind in kinds}}
                for one in asked["objects"]]}).encode()
        elif action == "download":
            answer = store.files.get(name, b"")
        elif action == "upload" and action not in store.redirects:
            store.files[name] = body
        self.send_response(307 if action in store.redirects else 200)
        if action in store.redirects:
            self.send_header("Location", store.redirects[action] + self.path)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_POST = do_PUT = do_GET

    def log_message(self, *_: object) -> None:
        pass


@unittest.skipUnless(shutil.which("git-lfs"), "needs git-lfs")
class Downloads(RepositoryCase):
    def test_links_and_redirects_reach_only_hosts_that_are_allowed(self) -> None:
        api, storage = Store(self), Store(self)
        texts = [LARGE, *(f"small {number}" for number in range(120))]
        commit(self.app, {**api.settings(), "left-out/a.bin": pointer("absent"), **{f"{n}.bin": pointer(text) for n, text in enumerate(texts)}})
        self.serve(outbound=OUTBOUND)
        for api.links, api.redirects in (({"download": storage.unlisted}, {}), ({}, {"download": storage.unlisted}), ({}, {"objects": storage.unlisted})):
            self.refused("ADDRESS_REFUSED", "outbound.allow", self.url)
        self.assertEqual(storage.seen, [])
        api.links, api.redirects = {"download": f"file://{self.box.root}"}, {}
        self.refused("REMOTE_REFUSED", "no address of HTTP", self.url)
        api.links, api.redirects = {}, {"download": api.url}
        self.refused("REMOTE_REFUSED", "redirects more than", self.url)
        api.redirects = {"download": storage.url}
        storage.files = {oid(text): text.encode() + b"and more" for text in texts}
        self.refused("REMOTE_REFUSED", "more bytes", self.url)
        storage.files = {oid(text): text.encode() for text in texts}
        self.play(self.url, f"test $(wc -c < 0.bin) = {len(LARGE)} && grep -x 'small 119' 120.bin && grep oid left-out/a.bin")
        self.assertIn(("download", "Signed"), api.seen)
        self.assertEqual(set(storage.seen), {("download", "")})

    def test_tls_is_verified_as_git_is_told_and_no_redirect_leaves_it(self) -> None:
        certificate, key = self.near / "store.pem", self.near / "store.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", key, "-out", certificate, "-subj", "/CN=store",
                        "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        api, plain = Store(self, tls), Store(self)
        api.files[oid(LARGE)] = LARGE.encode()
        commit(self.app, {**api.settings(), "a.bin": pointer(LARGE)})
        self.serve()
        self.refused("REMOTE_UNREACHABLE", "certificate", self.url)
        (self.near / ".gitconfig").write_text(f'[http "{api.url}"]\nsslCAInfo = ~/store.pem\n')
        api.redirects = {"download": plain.url}
        self.refused("REMOTE_REFUSED", "has no TLS", self.url)
        api.redirects = {}
        self.play(self.url, f"test $(wc -c < a.bin) = {len(LARGE)}")

    def test_the_address_that_a_host_gives_over_ssh_is_checked_too(self) -> None:
        api = Store(self)
        api.files[oid(LARGE)] = LARGE.encode()
        commit(self.app, {".gitattributes": "*.bin filter=lfs -text\n", "a.bin": pointer(LARGE)})
        ssh, told = self.near / "ssh", self.near / "told"
        ssh.write_text(f'#!/bin/sh\nfor last; do :; done\ncase $last in "git-lfs-authenticate {self.app} download") cat {told};; *) sh -c "$last";; esac\n')
        ssh.chmod(0o700)
        self.serve(f"GIT_SSH_COMMAND={ssh}", outbound=OUTBOUND)
        told.write_text(json.dumps({"href": api.unlisted + "/objects"}))
        self.refused("ADDRESS_REFUSED", "outbound.allow", f"ssh://git@127.0.0.1{self.app}")
        told.write_text(json.dumps({"href": api.url + "/objects", "header": {"Authorization": "Remote"}}))
        self.play(f"git@127.0.0.1:{self.app}", f"test $(wc -c < a.bin) = {len(LARGE)}")
        self.assertEqual(api.seen, [("objects", "Remote"), ("download", "Signed")])


@unittest.skipUnless(shutil.which("git-lfs"), "needs git-lfs")
class Uploads(ForgeCase):
    def test_uploads_and_their_verification_reach_only_hosts_that_are_allowed(self) -> None:
        api, storage = Store(self), Store(self)
        (self.box.data / "security.yaml").write_text(json.dumps({"outbound": OUTBOUND}))
        self.up(forge := self.stand_in(GitHub))
        commit(forge.clone, api.settings())
        git(forge.clone, "push", "-q", str(forge.bare), "main")
        cases = [({"upload": storage.unlisted}, {}), ({}, {"upload": storage.unlisted}), ({"verify": storage.unlisted}, {})]
        for number, (api.links, api.redirects) in enumerate(cases):
            self.start([{"id": "one", "run": f"printf {number} > a.bin"}])
            self.until(lambda: "outbound.allow" in json.dumps(self.server.call("GET", f"/v1/runs/{self.run_id}/pull-requests")))
            self.ez("cancel", self.run_id)
        self.assertEqual((storage.seen, forge.requests), ([], []))
        api.links, api.redirects = {"verify": storage.url}, {"upload": storage.url}
        self.start([{"id": "one", "run": "printf 42 > a.bin"}])
        self.succeeds()
        self.assertEqual(storage.files[oid("42")], b"42")
        self.assertIn(("verify", "Signed"), storage.seen)


if __name__ == "__main__":
    unittest.main()
