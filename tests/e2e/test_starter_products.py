"""What a product of either starter promises its owner, tested from outside: billing, the separation of teams, and usable pages."""
import json
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

import browser_tools
from starter_billing import History
from starter_leaks import IMPOSSIBLE, Leak, impossible_together, outcome_of
from starter_product import Product, copy_released_starter
from starter_visitor import Visitor
from stripe_stand_in import KEY, WEBHOOK_SECRET, Stripe, signed

FIRST = int(os.environ.get("EZ_FIRST_SEED", 1))
SEEDS = range(FIRST, FIRST + int(os.environ.get("EZ_BILLING_SEEDS", 4)))
TEAMS_OF_AN_OWNER = 8  # their mails fit on /dev/mail
ORDER = "mode=subscription&success_url=http://localhost/&line_items[0][price]=price_1&line_items[0][quantity]=1"


class StripeCase(unittest.TestCase):
    def open_account(self, prices: int = 1) -> Stripe:
        stripe = Stripe()
        self.addCleanup(stripe.close)
        for n in range(1, prices + 1):
            stripe.add_price(id=f"price_{n}", unit_amount=2000 * n - 1100, currency="usd", recurring={"interval": "month"})
        return stripe

    def start_selling(self, product: Product) -> Stripe:
        prices = dict.fromkeys(["STRIPE_PRICE_ID", *re.findall(r"(STRIPE_PRICE_\w+)=", (product.folder / ".env.example").read_text())])
        stripe = self.open_account(len(prices))
        product.variables |= {"STRIPE_API_URL": stripe.url, "STRIPE_SECRET_KEY": KEY, "STRIPE_WEBHOOK_SECRET": WEBHOOK_SECRET}
        product.variables |= {name: f"price_{n}" for n, name in enumerate(prices, 1)}
        product.run("migrate")
        product.start()
        return stripe


class StandIn(StripeCase):
    def test_it_refuses_what_stripes_description_does_not_allow(self):
        stripe = self.open_account()
        for path, form, words in (("checkout/session", ORDER, "no such operation"), ("customers", "mail=a", "[mail] is unknown"),
                                  ("checkout/sessions", ORDER + ".5", "[quantity] cannot be"), ("checkout/sessions", "mode=monthly", "[mode] cannot be"),
                                  ("prices", "unit_amount=1", "[currency] is missing"), ("customers", "expand[]=email", "cannot be expanded"),
                                  ("checkout/sessions", ORDER + "&expires_at=1", "30 minutes")):
            self.assertEqual(stripe.answer("POST", f"/v1/{path}", form)[0], 400)
            self.assertIn(words, stripe.invalid.pop())

    def test_a_key_replays_its_first_answer_and_a_paid_session_cannot_expire(self):
        stripe = self.open_account()
        _, first = stripe.answer("POST", "/v1/checkout/sessions", ORDER, "key")
        subscription = stripe.pay(stripe.objects[first["id"]])
        self.assertEqual(stripe.answer("POST", "/v1/checkout/sessions", ORDER, "key"), (200, first | {"status": "open"}))
        self.assertEqual(stripe.answer("POST", "/v1/checkout/sessions", ORDER + "0", "key")[1]["error"]["type"], "idempotency_error")
        self.assertEqual(stripe.answer("POST", f"/v1/checkout/sessions/{first['id']}/expire", "")[0], 400)
        stripe.answer("DELETE", f"/v1/subscriptions/{subscription['id']}", "")
        self.assertEqual([stripe.answer("GET", "/v1/subscriptions", form)[1]["data"] for form in ("", "status=all")], [[], [subscription]])


class Starter:
    name: str

    def test_billing(self):
        product = Product(self, self.name)
        stripe = self.start_selling(product)
        try:
            for start in range(0, len(SEEDS), TEAMS_OF_AN_OWNER):
                owner = product.sign_up(f"ann{start}@example.org")
                histories = [History(seed, stripe, owner) for seed in SEEDS[start:start + TEAMS_OF_AN_OWNER]]
                for history in histories:
                    history.play()
                product.run("sync")
                for history in histories:
                    history.expect_the_truth()
            History(0, stripe, product.sign_up("bo@example.org")).play_a_debit_that_fails()
        except AssertionError as error:
            error.add_note(product.log.read_text()[-2000:])
            raise
        # The account also sells something else.
        stripe.pay(stripe.objects[stripe.answer("POST", "/v1/checkout/sessions", ORDER)[1]["id"]])
        for how, hundreds in (({}, 2), ({"secret": "whsec_2"}, 4), ({"age_s": 3600}, 4)):
            self.assertEqual(history.outsider.open("/stripe/webhook", *signed(stripe.events[-1], **how)).status // 100, hundreds, how)

    def test_the_histories_find_the_released_starters_double_charge(self):
        product = Product(self, self.name, copy_released_starter)
        for settings in product.folder.glob("config/settings.py"):
            settings.write_text(settings.read_text() + 'STRIPE_API_URL = env.str("STRIPE_API_URL")\n')
        stripe = self.start_selling(product)
        owner = product.sign_up("ann@example.org")
        for seed in range(1, 5):
            history = History(seed, stripe, owner)
            history.expect_the_truth = lambda: None  # its page has other words
            with self.assertRaisesRegex(AssertionError, "^the team can pay twice"):
                history.play()
            history.pay()
            self.assertGreater(len(history.subscriptions), 1)

    def test_leaks(self):
        product = Product(self, self.name)
        leaks = [Leak(folder) for folder in sorted((product.fixtures / "leaks").iterdir())]
        self.assertGreaterEqual(len(leaks), 10)
        if chosen := os.environ.get("EZ_LEAKS"):
            leaks = [Leak(product.fixtures / "leaks" / name) for name in chosen.split(",")]
        product.add_area()
        product.run("access_test")
        impossible = impossible_together(product, leaks)
        for leak in leaks:
            with self.subTest(leak.name):
                print(f"{self.name}: {leak.name}", IMPOSSIBLE if leak in impossible else outcome_of(product, leak), flush=True)

    def tours(self, product: Product) -> list[dict]:
        """Who looks at the pages, and where each begins: also at links that only a mail has."""
        visitor, owner = Visitor(product.url), Visitor(product.url)
        home = owner.press(owner.open("/"), "Try it with sample data").path

        def invite(email: str) -> str:
            owner.press(owner.open(f"{home}members/"), "Invite", email=email)
            return product.mailed_link("/invitations/")
        member = product.sign_up("ann@example.org")
        self.assertEqual(member.press(member.open(invite("ann@example.org")), "Accept|Join").path, home)
        address = "robert.with.a.rather.long.address@workshop.example.org"
        newcomer, invitation = product.sign_up(address, confirm=False), invite(address)
        empty = newcomer.press(newcomer.open("/teams/new/"), "Create team", name="The Northern Guild of Potters and Tile Makers")
        sent = visitor.press(visitor.open("/accounts/password/reset/"), "Reset|Send", email="ann@example.org").path
        more = ["/no-such-page/", *product.declared.get("pages", [])]
        return [{"who": who, "first": first, "optional": optional, "cookies": [{"name": one.name, "value": one.value} for one in person.cookies]}
                for who, person, first, optional in (
                    ("visitor", visitor, ["/", invitation, sent, product.mailed_link("/reset/.")], more),
                    ("owner", owner, [home], more),
                    ("member", member, [home, f"{home}members/"], [*more, "/operator/"]),
                    ("newcomer", newcomer, [product.mailed_link("confirm|verif"), invitation, *(one for one in empty.links if one.startswith(empty.path))], more))]

    def test_pages(self):
        modules = browser_tools.shown().split(",")[0]
        product = Product(self, self.name)
        product.add_area()
        for key in ("add_limit", "migrate", "seed", "seed"):
            product.run(key)
        product.start()
        done = subprocess.run(["node", Path(__file__).with_name("starter_pages.mjs"), modules, shutil.which("chromium"), product.url,
                               json.dumps(self.tours(product))], capture_output=True, text=True, timeout=1200)
        self.assertEqual(done.returncode, 0, done.stderr + product.log.read_text()[-2000:])
        report = json.loads(done.stdout)
        self.assertFalse(report["problems"], "\n" + "\n".join(report["problems"]))
        for page in ("visitor /accounts/signup", "visitor /pricing", "owner /t/.*/billing", "owner /t/.*/members/ID", "owner /operator",
                     "visitor /accounts/password/reset/.*ID", "newcomer /accounts/confirm-email/ID", "newcomer /invitations/ID"):
            self.assertRegex("\n".join(report["pages"]), page)


class Django(Starter, StripeCase):
    name = "django"


class ReactRouter(Starter, StripeCase):
    name = "react-router"


if __name__ == "__main__":
    unittest.main()
