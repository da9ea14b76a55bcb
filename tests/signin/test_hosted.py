"""The recipes of docs/security/sign-in.md, as they are written, against the stand-ins of hosted.py."""
import re
import subprocess
import unittest

import hosted
from hosted import FOREIGN, PARTNER, TENANT, Person
from providers import visit
from harness import ROOT, Sandbox, ez
from people import Client, TeamTest


class Recipes(TeamTest):
    @classmethod
    def setUpClass(cls) -> None:
        box = Sandbox()
        cls.addClassCleanup(box.close)
        cls.key = box.root / "key.pem"
        subprocess.run(["openssl", "genrsa", "-out", cls.key, "2048"], check=True, capture_output=True)

    def follow(self, heading: str, kind: type[hosted.Hosted]) -> None:
        self.provider = kind(self.key)
        self.addCleanup(self.provider.server_close)
        self.addCleanup(self.provider.shutdown)
        recipe = re.search(rf"(?s)## {heading}\n.*?```yaml\n(.*?)```", (ROOT / "docs/security/sign-in.md").read_text())[1]
        recipe, issuers = re.subn(r"issuer: https://[^/\s]+", f"issuer: {self.provider.url}", recipe)
        self.assertEqual(issuers, 1)
        self.recipe = recipe.replace("TENANT_ID", TENANT).replace("PARTNER_ID", PARTNER)
        (self.box.data / "corp.secret").write_text(hosted.SECRET + "\n")
        self.serve(self.recipe)

    def sign_in(self, person: Person, **wishes: bool) -> Client:
        self.provider.person = person
        browser = Client.browser(self.server)
        begun = browser.post("/v1/signin/oidc", provider="corp", **wishes)
        browser.post("/v1/signin/oidc/finish", ticket=begun["ticket"], provider="corp", **visit(begun["url"]))
        return browser

    def terminal_of(self, browser: Client) -> dict:
        begun = self.stranger.post("/v1/signin/device", provider="corp")
        self.assertEqual(begun["url"], self.server.url + "/terminal")
        browser.post("/v1/me/terminal/decide", code=begun["user_code"], confirm=True)
        return self.stranger.post("/v1/signin/device/finish", ticket=begun["ticket"])

    def refresh(self, login: dict) -> dict:
        return self.stranger.post("/v1/signin/refresh", refresh_token=login["refresh_token"])

    def check_roles_and_terminals(self) -> None:
        self.assertEqual(self.sign_in(Person("bob")).me()["account"]["effective_roles"], ["viewer"])
        self.assertIn("no verified address", self.refused("SIGN_IN_FAILED", self.sign_in, Person("eve", verified=False)))
        ada = Person("ada", ("platform",))
        browser = self.sign_in(ada, terminal=True)
        login = self.refresh(self.refresh(self.terminal_of(browser)))
        me = Client(self.server, login["token"]).me()
        self.assertEqual((me["principal"], me["account"]["effective_roles"]), ("oidc:corp:ada@example.com", ["admin", "viewer"]))
        self.assertNotIn("second_factor_at", me)
        self.assertNotIn("refresh_token", self.terminal_of(browser))  # the first terminal has the provider's
        self.assert_never_written(*self.provider.grants)
        ada.active = False
        self.refused("SIGN_IN_FAILED", self.refresh, login)
        self.refused("UNAUTHENTICATED", Client(self.server, login["token"]).me)

    def test_entra_id(self) -> None:
        self.follow("Entra ID", hosted.Entra)
        self.check_roles_and_terminals()
        self.assertIn("issuer", self.refused("SIGN_IN_FAILED", self.sign_in, Person("eve", tenant=FOREIGN)))
        self.provider.overrides = {"xms_edov": None}
        self.assertIn("no verified address", self.refused("SIGN_IN_FAILED", self.sign_in, Person("eve")))

    def test_entra_id_with_several_tenants(self) -> None:
        self.follow("Several tenants", hosted.EntraTenants)
        self.check_roles_and_terminals()
        guest = Client(self.server, self.terminal_of(self.sign_in(Person("pat", ("platform",), tenant=PARTNER)))["token"])
        self.assertEqual(guest.me()["account"]["effective_roles"], ["viewer"])
        eve = Person("eve", ("platform",), tenant=FOREIGN)
        self.assertIn(FOREIGN, self.refused("SIGN_IN_FAILED", self.sign_in, eve))
        self.refused("WRONG_STATE", self.sign_in, Person("ada", tenant=PARTNER))  # the same subject is another person there
        self.provider.overrides = {"tid": TENANT}
        self.assertIn("issuer", self.refused("SIGN_IN_FAILED", self.sign_in, eve))
        self.provider.jwk["issuer"] = f"{self.provider.url}/{FOREIGN}/v2.0"
        self.assertIn("key", self.refused("SIGN_IN_FAILED", self.sign_in, Person("bob")))
        self.serve(self.recipe.replace(PARTNER, TENANT))
        self.refused("UNAUTHENTICATED", guest.me)
        self.server.stop()
        (self.box.data / "security.yaml").write_text(self.recipe.replace(f"tenant: {PARTNER}, ", ""))
        self.assertIn("needs `tenant`", ez("up", "--listen", "127.0.0.1:0", data=self.box.data).stderr)

    def test_okta(self) -> None:
        self.follow("Okta", hosted.Okta)
        self.check_roles_and_terminals()
        self.assertIn("second_factor_at", self.sign_in(Person("bob"), mfa=True).me())

    def test_google(self) -> None:
        self.follow("Google", hosted.Google)
        self.check_roles_and_terminals()
        self.assertIn("no verified address", self.refused("SIGN_IN_FAILED", self.sign_in, Person("eve", managed=False)))
        self.provider.overrides = {"iss": self.provider.url.removeprefix("http://")}
        self.assertEqual(self.sign_in(Person("bob")).me()["principal"], "oidc:corp:bob@example.com")
        self.follow("Google", hosted.GoogleForDevices)
        self.assertEqual(self.stranger.post("/v1/signin/device", provider="corp")["url"], self.provider.url + "/device")

    def test_auth0(self) -> None:
        self.follow("Auth0", hosted.Auth0)
        self.check_roles_and_terminals()
        self.serve(self.recipe.replace(self.provider.url + "/", self.provider.url))
        self.assertIn("second_factor_at", self.sign_in(Person("bob"), mfa=True).me())
        unverified = self.sign_in(Person("dan", ("platform",), verified=False))
        self.assertEqual(unverified.me()["account"]["effective_roles"], ["admin"])
        self.output(ez("account", "set", "corp:auth0|dan", "--disable", data=self.box.data))
        self.refused("UNAUTHENTICATED", unverified.me)

    def test_cognito(self) -> None:
        self.follow("Cognito", hosted.Cognito)
        self.check_roles_and_terminals()
        self.serve(self.recipe + "      scopes: [email, offline_access]\n")
        self.assertEqual(self.sign_in(Person("bob")).me()["principal"], "oidc:corp:bob@example.com")


if __name__ == "__main__":
    unittest.main()
