import hmac
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl, urlsplit

import pytest
from django.core.management import call_command
from django.http import HttpResponse

from apps.billing.guards import paid_only
from apps.billing.jobs import sync_with_stripe, update_billing_address
from apps.billing.limits import LimitedQuerySet, LimitReached, limited_models
from apps.billing.plans import plans
from apps.teams.models import Membership, Team
from apps.teams.scope import in_team
from config import product
from tests.support.factory import PASSWORD


class StripeHandler(BaseHTTPRequestHandler):
    def do_GET(self):
        sent = dict(parse_qsl(self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()))
        path = urlsplit(self.path).path.split("/")[2:]
        answer = {"error": {}} if self.server.is_down else self.server.answer([self.command, *path], sent)
        self.send_response(500 if self.server.is_down else 200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_POST = do_DELETE = do_GET

    def log_message(self, *_):
        pass


class Stripe(HTTPServer):
    """An account with one customer."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), StripeHandler)
        self.sessions, self.subscriptions, self.amount, self.is_down = [], [], 900, False
        self.customer = {"id": "cus_1"}

    def answer(self, request, sent):
        match request:
            case [_, "customers", *_]:
                self.customer |= sent
                return {**self.customer, "metadata": {"team": self.customer["metadata[team]"]}}
            case ["GET", "prices", _]:
                return {
                    "unit_amount": self.amount,
                    "currency": product.CURRENCY.lower(),
                    "recurring": {"interval": "month"},
                }
            case ["GET", *_, kind]:
                return {"object": "list", "has_more": False, "data": getattr(self, kind)}
            case ["POST", "checkout", "sessions"]:
                self.sessions.append({"id": "cs_1", **sent})
            case [*_, "expire"]:
                self.sessions.pop()
            case ["DELETE", "subscriptions", _]:
                self.subscriptions.pop()
        return {"url": f"https://stripe.example/{request[1]}"}

    def pay(self):
        """Returns the path at which the customer comes back."""
        session = self.sessions.pop()
        items = {"data": [{"price": {"id": session["line_items[0][price]"]}, "current_period_end": 2_000_000_000}]}
        self.subscriptions.append(
            {
                "id": "sub_1",
                "customer": "cus_1",
                "status": "active",
                "items": items,
                "latest_invoice": None,
                "cancel_at": None,
                "cancel_at_period_end": False,
            }
        )
        return urlsplit(session["success_url"]).path


@pytest.fixture
def known_plans(monkeypatch):
    declared = [{"name": "Free", "price": 0, "limits": {"membership": 2}}, {"name": "Pro", "price": 9}]
    monkeypatch.setattr(product, "PLANS", declared, raising=False)
    monkeypatch.setattr(product, "CURRENCY", "USD", raising=False)


@pytest.fixture
def stripe(settings, known_plans):
    with Stripe() as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        settings.STRIPE_API_URL = f"http://127.0.0.1:{server.server_port}"
        settings.STRIPE_SECRET_KEY, settings.STRIPE_WEBHOOK_SECRET = "sk_test_1", "whsec_1"
        settings.STRIPE_PRICES = {"STRIPE_PRICE_ID": "price_1"}
        yield server
        server.shutdown()


@pytest.fixture
def bought(stripe, owner):
    """The owner has paid, and the product does not know yet."""
    assert owner.get("billing/").submit("Upgrade to Pro").location == "https://stripe.example/checkout"
    return stripe.pay()


def notify(browser, secret="whsec_1", age=0):
    body, now = json.dumps({"data": {"object": {"customer": "cus_1"}}}), int(time.time()) - age
    signature = hmac.new(secret.encode(), f"{now}.{body}".encode(), "sha256").hexdigest()
    headers = {"Stripe-Signature": f"t={now},v1={signature}"}
    return browser.client.post("/stripe/webhook", body, "application/json", headers=headers).status_code


def test_the_declared_plans_are_shown(owner):
    page = owner.get("billing/")
    assert all(f"{plan.name} {plan.price_text}" in page for plan in plans())


def test_the_plan_starts_on_return(owner, bought):
    page = owner.get(bought)
    assert "Current plan: Pro" in page
    assert page.submit("Manage billing").location == "https://stripe.example/billing_portal"


def test_an_old_tab_cannot_pay_again(owner, stripe):
    tab = owner.get("billing/")
    tab.submit("Upgrade to Pro")
    tab.submit("Upgrade to Pro")
    stripe.pay()
    assert "already has a subscription" in tab.submit("Upgrade to Pro")
    assert not stripe.sessions


def test_the_daily_sync_needs_no_event_and_a_test_purchase_ends_in_live_mode(bought, team, settings):
    sync_with_stripe()
    assert team.is_paid
    settings.STRIPE_SECRET_KEY = "sk_live_1"
    sync_with_stripe()
    assert not team.is_paid


def test_a_failed_payment_is_announced_once(bought, stripe, owner, visitor, team, mails):
    for status, is_paid in (("past_due", True), ("past_due", True), ("unpaid", False)):
        stripe.subscriptions[0]["status"] = status
        assert (notify(visitor), team.is_paid) == (200, is_paid)
    assert "payment has failed" in owner.get("members/")
    assert sum("failed" in mail.subject for mail in mails(owner.user.email)) == 1


def test_an_invoice_that_stripe_cannot_issue_is_reported(bought, stripe, visitor, team, caplog):
    failure = {"message": "The address is unknown."}
    invoice = {"status": "draft", "billing_reason": "subscription_cycle", "last_finalization_error": failure}
    stripe.subscriptions[0]["latest_invoice"] = invoice
    assert (notify(visitor), team.is_paid) == (200, True)
    assert "cannot issue its invoice: The address is unknown." in caplog.text


@pytest.mark.parametrize("currency, wrong, right", [("USD", 9000, 900), ("JPY", 900, 9), ("ISK", 9, 900)])
def test_only_the_declared_price_is_charged(owner, stripe, monkeypatch, currency, wrong, right):
    monkeypatch.setattr(product, "CURRENCY", currency)
    stripe.amount = wrong
    assert owner.get("billing/").submit("Upgrade to Pro").errors and not stripe.sessions
    stripe.amount = right
    assert owner.get("billing/").submit("Upgrade to Pro").location and stripe.sessions


@pytest.mark.parametrize("entered", ["", "accountant@example.com"])
def test_a_payer_who_leaves_is_warned_and_gets_no_more_invoices(bought, stripe, owner, make, entered):
    heir = make.join("owner").user
    stripe.customer["email"] = entered or stripe.customer["email"]
    owner.get(bought)
    assert all("same payment method" in owner.get(path) for path in ("leave/", "/accounts/delete/"))
    owner.post("/accounts/delete/", password=PASSWORD)
    update_billing_address()
    assert stripe.customer["email"] == (entered or heir.email)


def test_a_purchase_that_a_backup_lacks_is_recovered_or_named(bought, team, capsys):
    team.stripecustomers.all().delete()
    call_command("sync_billing")
    assert team.is_paid
    team.delete()
    call_command("sync_billing")
    assert "cus_1 pays" in capsys.readouterr().err


def test_bulk_writes_are_limited(known_plans, make, team):
    make.join("member")
    newcomer = make.new_user()
    with in_team(team, newcomer.pk), pytest.raises(LimitReached):
        team.memberships.bulk_create([Membership(team=team, user=newcomer)])
    assert team.memberships.count() == 2


def test_no_manager_bypasses_a_limit():
    for manager in (one for model in limited_models().values() for one in model._meta.managers):
        assert isinstance(manager.all(), LimitedQuerySet), f"The QuerySet of {manager} must extend LimitedQuerySet."


def test_a_webhook_needs_a_fresh_signature_and_an_answer_from_stripe(bought, stripe, visitor, team, settings):
    assert notify(visitor, secret="wrong") == notify(visitor, age=600) == 400
    stripe.is_down = True
    assert notify(visitor) == 503
    settings.STRIPE_WEBHOOK_SECRET = ""
    assert notify(visitor, secret="") == 400
    assert not team.is_paid


def test_a_team_is_deleted_only_with_its_subscription(bought, stripe, owner, team):
    for stripe.is_down in (True, False):
        owner.post("team-settings/delete/", name=team.name)
        assert Team.objects.filter(pk=team.pk).exists() == bool(stripe.subscriptions) == stripe.is_down


def test_a_limit_holds_and_replaces_the_actions_until_the_team_pays(known_plans, make, owner, outsider):
    inviting = owner.get("members/")
    accepting = outsider.get(f"/invitations/{make('invitation', email=outsider.user.email).token}/")
    assert "Open invitations count too" in inviting.submit("Invite", email="bob@example.com")
    make.join("member")
    assert "allows 2 members" in accepting.submit("Accept") and make.team.memberships.count() == 2
    for page, button in ((owner.get("members/"), "Invite"), (outsider.get(accepting.path), "Accept")):
        assert "allows 2 members" in page and button not in page
    make("stripe_subscription")
    assert "Invite" in owner.get("members/")
    assert outsider.get(accepting.path).submit("Accept").path == owner.home


def test_the_plan_is_switched_by_a_button_in_development_only(known_plans, owner, team, settings):
    owner.get("billing/").submit("Switch to Pro")
    assert team.is_paid
    settings.DEVELOPMENT = False
    assert owner.post("billing/pretend/").status == 404


def test_paid_only_leads_to_the_billing_page(owner, make):
    request, view = owner.get().response.wsgi_request, paid_only(lambda request: HttpResponse())
    assert view(request).url == f"{owner.home}billing/"
    assert not all(test(request) for test in view.tests)
    make("stripe_subscription")
    assert view(request).status_code == 200
    assert all(test(request) for test in view.tests)
