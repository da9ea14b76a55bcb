"""Services with API keys, and people with passwords, codes and sessions."""
import http.client
import json
import re
import termios
import threading
import unittest

from harness import EZ, ez, wait_until
from people import MFA_FOR_APPROVALS, PASSWORD, Client, TeamTest, add_totp, first_indented, invite, run_to_approve, totp
from terminal import Terminal


class AccountTest(TeamTest):
    def setUp(self) -> None:
        super().setUp()
        self.serve(MFA_FOR_APPROVALS)

    def admin(self, *arguments: str) -> str:
        return self.output(ez(*arguments, data=self.box.data))

    def sign_in(self, name: str = "ada", password: str = PASSWORD, code: str = "") -> dict:
        return self.stranger.post("/v1/signin/password", name=name, password=password, code=code)


class Keys(AccountTest):
    def test_a_key_acts_as_its_account_within_its_scopes(self) -> None:
        self.assertEqual(list(self.box.data.glob("identity*")), [])
        self.admin("account", "add", "ci", "--service", "--role", "operator@web")
        key = self.admin("key", "create", "ci", "--scope", "run.*", "--ttl", "1h")
        client = Client(self.server, key)
        self.assertEqual(client.me(), {"principal": "service:ci"})
        self.assertEqual(client.call("GET", "/v1/runs?namespace=web")["items"], [])
        for path in ("/v1/runs", "/v1/workflows?namespace=web", "/v1/keys?namespace=web"):
            self.refused("PERMISSION_DENIED", client.call, "GET", path)
        self.refused("WRONG_STATE", client.post, "/v1/me/totp/options")
        self.refused("UNAUTHENTICATED", Client(self.server, key[:17] + "A" * 43).me)
        self.assertRegex(self.admin("key", "list"), key[:16] + " +ci +active")

        self.admin("account", "set", "ci", "--role", "viewer")
        file = self.box.root / "key"
        file.touch(0o600)
        file.write_text("\ufeff" + key + "\r\n")
        self.output(self.laptop.ez("ps", "--server", self.server.url, "--token-file", str(file)))
        self.admin("account", "set", "ci", "--disable")
        self.refused("UNAUTHENTICATED", client.me)
        self.admin("account", "set", "ci", "--enable")
        client.me()
        self.admin("account", "remove", "ci")
        self.admin("account", "add", "ci", "--service", "--role", "admin")
        self.refused("UNAUTHENTICATED", client.me)
        self.assert_never_written(key[17:])

    def test_rotation_overlaps_and_revocation_does_not(self) -> None:
        self.admin("account", "add", "ci", "--service", "--role", "viewer")
        first = self.admin("key", "create", "ci")
        second = self.admin("key", "rotate", first[:16])
        third = self.admin("key", "rotate", second[:16], "--overlap", "0s")
        Client(self.server, first).me()
        self.assertIn("expired", self.refused("UNAUTHENTICATED", Client(self.server, second).me))
        self.admin("key", "revoke", first)
        self.refused("UNAUTHENTICATED", Client(self.server, first).me)
        Client(self.server, third).me()
        self.assert_never_written(first[17:])

    def test_kill_in_the_middle_of_rotations(self) -> None:
        self.admin("account", "add", "ci", "--service", "--role", "viewer")
        keys = [self.admin("key", "create", "ci")]

        def rotate() -> None:
            try:
                while True:
                    keys.append(self.server.call("POST", f"/v1/keys/{keys[-1][:16]}/rotate", {})["key"])
            except (OSError, http.client.HTTPException):
                return
        rotating = threading.Thread(target=rotate)
        rotating.start()
        wait_until(lambda: len(keys) > 10, "some rotations")
        self.server.kill()
        rotating.join()
        self.server.start()
        for key in keys:
            Client(self.server, key).me()
        self.assertEqual([key["state"] for key in self.server.call("GET", "/v1/keys")["items"]].count("active"), 1)

    def test_bad_input_is_named_and_changes_nothing(self) -> None:
        self.admin("account", "add", "ci", "--service")
        before = self.admin("account", "list", "--json")
        for command, status, said in [
                ("account add Ada", 2, "no name"), ("account add corp:ada", 2, "no name"), ("account add ci", 3, "already"),
                ("account add ada --role admni", 2, "admni"), ("account set ci --role task", 2, "no role"), ("account set ci", 2, "--role"),
                ("account reset ci", 3, "service"), ("account remove cj", 3, "ACCOUNT_NOT_FOUND"), ("key create cj", 3, "ACCOUNT_NOT_FOUND"),
                ("key create ci --scope run.raed", 2, "run.raed"), ("key create ci --scope ,", 2, "empty"), ("key create ci --ttl soon", 2, "duration"),
                ("key create ci --ttl 0s", 2, "ttl"), ("key revoke ezk_0", 3, "CREDENTIAL_NOT_FOUND"), ("login", 3, "no people"),
                ("login --user ci", 2, "nothing was given"), ("login --provider corp", 2, "corp"), ("logout --everywhere", 5, "not signed in")]:
            with self.subTest(command):
                done = ez(*command.split(), data=self.box.data)
                self.assertEqual(done.returncode, status, done.stderr)
                self.assertIn(said, done.stderr)
        self.refused("REQUEST_INVALID", self.server.call, "POST", "/v1/keys", {"account": "ci", "scope": ["run.read"]})
        self.assertEqual(self.admin("account", "list", "--json"), before)
        self.assertEqual(self.server.call("GET", "/v1/keys")["items"], [])

    def test_a_damaged_store_is_not_taken_for_an_empty_one(self) -> None:
        self.server.stop()
        (self.box.data / "identity.db").write_text("no database " * 100)
        self.assertIn("IDENTITY_STORE_FAILED", ez("up", "--listen", "127.0.0.1:0", data=self.box.data).stderr)


class People(AccountTest):
    def test_from_the_invitation_to_an_approval_with_a_second_factor(self) -> None:
        link = json.loads(self.admin("account", "add", "ada", "--role", "maintainer", "--json"))["link"]
        self.assertIn("12 characters", self.laptop.ez("login", link, typed="short\n").stderr)
        self.assertIn("user:ada", self.output(self.laptop.ez("login", link, typed=PASSWORD + "\r\n")))
        self.assertIn("SIGN_IN_FAILED", self.laptop.ez("login", link, typed=PASSWORD).stderr)
        self.assertEqual(self.laptop.login_file.stat().st_mode & 0o777, 0o600)
        run = run_to_approve(self.server)
        secret, recovery = add_totp(Client(self.server, self.sign_in()["token"]))
        self.assertIn("MFA_REQUIRED", self.laptop.ez("approve", run, "release").stderr)
        self.assertIn("MFA_REQUIRED", self.laptop.ez("account", "totp", "--remove").stderr)
        self.output(self.laptop.ez("login", "--mfa", typed=totp(secret, 1)))
        self.output(self.laptop.ez("approve", run, "release"))
        self.assertIn("user:ada", json.dumps(self.server.wait_for_run(run)))
        login = self.laptop.login()
        self.output(self.laptop.ez("logout"))
        self.assertFalse(self.laptop.login_file.exists())
        self.refused("UNAUTHENTICATED", Client(self.server, login["token"]).me)
        self.refused("SIGN_IN_FAILED", self.sign_in, PASSWORD, "ada")
        self.assert_never_written(PASSWORD, secret, link.split("=")[1], login["token"], login["refresh_token"], *recovery)

    def test_each_code_counts_once_also_after_a_crash(self) -> None:
        invite(self.server, "ada", "viewer")
        self.output(self.laptop.ez("login", self.server.url, typed=f"ada\n{PASSWORD}\n"))
        with self.laptop.start("account", "totp") as setup:
            secret = first_indented(setup)
            recovery = re.findall(r"(?m)^[0-9a-f-]{23}$", setup.communicate(totp(secret))[0])
        self.assertEqual(len(set(recovery)), 10)
        self.assertEqual(self.sign_in(), {"state": "needs_code"})
        codes = [totp(secret, 1), recovery[0].upper()]
        for code in codes:
            self.output(self.laptop.ez("login", "--user", "ada", typed=f"{PASSWORD}\n{code}\n"))
        self.server.kill()
        self.server.start()
        self.assertEqual(Client(self.server, self.laptop.login()["token"]).me()["recovery_codes_left"], 9)
        for code in [*codes, "1", "abcdef", totp(secret, 9)]:
            self.refused("SIGN_IN_FAILED", self.sign_in, code=code)
        self.refused("SIGN_IN_THROTTLED", self.sign_in, code=recovery[1])

    def test_guessing_tells_nothing_and_is_slowed(self) -> None:
        invite(self.server, "ada", "viewer")
        said = {self.refused("SIGN_IN_FAILED", self.sign_in, name, "wrong") for name in ["ada", "nobody"] * 5}
        self.assertEqual(len(said), 1)
        for name in ("ada", "nobody"):
            self.refused("SIGN_IN_THROTTLED", self.sign_in, name)

    def test_one_address_cannot_fill_the_queue_of_sign_ins(self) -> None:
        invite(self.server, "ada", "viewer")
        crowd = [http.client.HTTPConnection(self.server.url.removeprefix("http://"), timeout=120, source_address=("127.0.0.2", 0))
                 for _ in range(100)]
        for number, connection in enumerate(crowd):
            self.addCleanup(connection.close)
            connection.request("POST", "/v1/signin/password", json.dumps({"name": f"guest-{number}", "password": "wrong"}))
        self.assertEqual(self.sign_in()["state"], "signed_in")
        self.assertEqual({json.load(connection.getresponse())["detail"] for connection in crowd},
                         {"the name or the password is wrong", "too many sign-ins from 127.0.0.2 are waiting"})
        crowd[0].request("POST", "/v1/signin/password", json.dumps({"name": "ada", "password": PASSWORD}))
        self.assertEqual(crowd[0].getresponse().status, 200)

    def test_ways_to_end_sessions(self) -> None:
        bob = invite(self.server, "bob", "viewer")
        ada = invite(self.server, "ada", "viewer")
        self.refused("CREDENTIAL_NOT_FOUND", bob.call, "DELETE", "/v1/me/sessions/" + ada.me()["sessions"][0]["id"])
        self.refused("SIGN_IN_FAILED", ada.post, "/v1/me/password", current="wrong", password=PASSWORD)
        for end in (lambda: self.output(self.laptop.ez("logout", "--everywhere")),
                    lambda: self.output(self.laptop.ez("account", "password", typed=f"{PASSWORD}\n{PASSWORD}\n")),
                    lambda: self.admin("account", "logout", "ada"), lambda: self.admin("account", "reset", "ada")):
            other = self.sign_in()
            self.output(self.laptop.ez("login", self.server.url, "--user", "ada", typed=PASSWORD))
            end()
            self.refused("UNAUTHENTICATED", Client(self.server, other["token"]).me)
            self.refused("SIGN_IN_FAILED", self.stranger.post, "/v1/signin/refresh", refresh_token=other["refresh_token"])
        self.refused("SIGN_IN_FAILED", self.sign_in)
        bob.me()

    def test_a_reused_refresh_token_ends_its_session(self) -> None:
        invite(self.server, "ada", "viewer")
        self.output(self.laptop.ez("login", self.server.url, "--user", "ada", typed=PASSWORD))
        old = self.laptop.login()
        self.refused("UNAUTHENTICATED", Client(self.server, old["refresh_token"]).me)
        self.refused("SIGN_IN_FAILED", self.stranger.post, "/v1/signin/refresh", refresh_token=old["token"])
        self.laptop.make_refresh_due()
        for command in [self.laptop.start("ps") for _ in range(4)]:
            self.assertEqual((command.communicate()[1], command.returncode), ("", 0))
        self.assertNotEqual(self.laptop.login()["token"], old["token"])
        Client(self.server, old["token"]).me()
        self.assertIn("used before", self.refused("SIGN_IN_FAILED", self.stranger.post, "/v1/signin/refresh", refresh_token=old["refresh_token"]))
        self.assertIn("ez login", self.laptop.ez("ps").stderr)

    def test_a_login_goes_to_its_own_server_only(self) -> None:
        invite(self.server, "ada", "viewer")
        self.output(self.laptop.ez("login", self.server.url + "/", "--user", "ada", typed=PASSWORD))
        self.output(self.laptop.ez("ps", "--server", self.server.url))
        self.assertIn("ez login", self.laptop.ez("ps", "--server", self.server.url.replace("127.0.0.1", "localhost")).stderr)
        self.laptop.login_file.write_text("{")
        self.assertIn("damaged", self.laptop.ez("ps").stderr)
        self.output(self.laptop.ez("logout"))

    def test_the_cookie_is_of_no_use_to_other_sites(self) -> None:
        invite(self.server, "ada", "admin")
        browser = Client.browser(self.server)
        self.assertEqual(set(browser.post("/v1/signin/password", name="ada", password=PASSWORD)), {"state", "principal", "expires_in_s"})
        self.assertIn("; HttpOnly; SameSite=Strict", browser.set_cookie)
        cookie = browser.headers["Cookie"]
        for code, headers in [("UNAUTHENTICATED", {"Cookie": cookie}), ("UNAUTHENTICATED", {**browser.headers, "Cookie": f"{cookie}; {cookie}"}),
                              ("ORIGIN_REFUSED", {**browser.headers, "Origin": "https://other.test"})]:
            self.refused(code, Client(self.server, headers=headers).post, "/v1/me/signout")
        for code, header in [("ORIGIN_REFUSED", "Origin"), ("HOST_REFUSED", "Host"), ("REQUEST_INVALID", "X-Ez-Console")]:
            self.refused(code, Client(self.server, headers={header: "other.test"}).post, "/v1/signin/password", name="ada", password=PASSWORD)
        self.assertEqual(browser.me()["principal"], "user:ada")
        behind_proxy = Client.browser(self.server, self.server.url.replace("http", "https"))
        behind_proxy.post("/v1/signin/password", name="ada", password=PASSWORD)
        self.assertRegex(behind_proxy.set_cookie, "^__Host-.*; Secure$")
        behind_proxy.me()

    def test_a_terminal_shows_no_password_and_is_left_as_it_was(self) -> None:
        invite(self.server, "ada", "viewer")
        for last, said in (("\x03", b"interrupted"), ("\n", b"Signed in")):
            terminal = Terminal([EZ, "login", self.server.url, "--user", "ada"], columns=200, env=self.laptop.env)
            self.addCleanup(terminal.close)
            wait_until(lambda: terminal.pump() or b"Password" in terminal.raw, "the question")
            terminal.press(PASSWORD + last)
            wait_until(lambda: terminal.pump() or said in terminal.raw, "the outcome")
            self.assertNotIn(b"plain", terminal.raw)
            self.assertEqual(termios.tcgetattr(terminal.slave), terminal.before)


if __name__ == "__main__":
    unittest.main()
