import hmac
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import permutations
from urllib.parse import parse_qsl

import pytest
from django.http import HttpResponse

from apps.billing.guards import paid_only


class StripeStub(BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.calls.append(
            (self.path, dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode())))
        )
        known = self.headers["Authorization"] == "Bearer sk_test_1"
        self.send_response(200 if known else 401)
        self.end_headers()
        self.wfile.write(json.dumps({"url": "https://stripe.example/s"} if known else {"error": {}}).encode())

    def log_message(self, *_):
        pass


@pytest.fixture
def calls(settings):
    with HTTPServer(("127.0.0.1", 0), StripeStub) as server:
        server.calls = []
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        settings.STRIPE_API_URL = f"http://127.0.0.1:{server.server_port}"
        settings.STRIPE_SECRET_KEY, settings.STRIPE_PRICE_ID = "sk_test_1", "price_1"
        yield server.calls
        server.shutdown()


@pytest.fixture
def notify(settings, visitor, team):
    settings.STRIPE_WEBHOOK_SECRET = "whsec_1"

    def notify(created, status, secret="whsec_1", age=0):
        data = {"id": "sub_1", "customer": "cus_1", "status": status, "metadata": {"team": team.slug}}
        body = json.dumps({"type": "customer.subscription.updated", "created": created, "data": {"object": data}})
        now = int(time.time()) - age
        signature = hmac.new(secret.encode(), f"{now}.{body}".encode(), "sha256").hexdigest()
        headers = {"Stripe-Signature": f"t={now},v1={signature}"}
        return visitor.client.post("/stripe/webhook", body, "application/json", headers=headers).status_code

    return notify


def test_checkout_then_the_portal(owner, team, calls, notify):
    assert owner.get("billing/").submit("Upgrade").location == "https://stripe.example/s"
    path, sent = calls.pop()
    assert path == "/v1/checkout/sessions"
    assert (sent["line_items[0][price]"], sent["subscription_data[metadata][team]"]) == ("price_1", team.slug)
    assert not team.is_paid
    notify(1, "active")
    owner.get("billing/").submit("Manage billing")
    owner.post("billing/checkout/")
    assert [(path, sent["customer"]) for path, sent in calls] == [("/v1/billing_portal/sessions", "cus_1")] * 2


def test_a_failure_at_stripe_is_explained(owner, calls, settings):
    settings.STRIPE_SECRET_KEY = "sk_test_revoked"
    assert "unavailable" in owner.get("billing/").submit("Upgrade")


def test_a_webhook_needs_a_fresh_signature(team, notify, settings):
    assert notify(1, "active", secret="wrong") == notify(1, "active", age=600) == 400
    settings.STRIPE_WEBHOOK_SECRET = ""
    assert notify(1, "active", secret="") == 400
    assert not team.is_paid


@pytest.mark.parametrize(
    "events, paid",
    [
        ([(1, "incomplete"), (1, "active")], True),
        ([(1, "active"), (2, "unpaid"), (3, "active")], True),
        ([(1, "active"), (2, "active"), (2, "canceled")], False),
    ],
)
def test_order_and_repetition_of_events_do_not_matter(team, notify, events, paid):
    for order in permutations(events):
        team.stripe_subscriptions.all().delete()
        assert {notify(*event) for event in (*order, order[0])} == {200}
        assert team.is_paid == paid


def test_the_plan_is_switched_by_a_button_in_development_only(owner, team, settings):
    owner.get("billing/").submit("Switch on the paid plan")
    assert team.is_paid
    settings.DEVELOPMENT = False
    assert owner.post("billing/pretend/").status == 404


def test_paid_only_leads_to_the_billing_page(owner, make):
    request, view = owner.get().response.wsgi_request, paid_only(lambda request: HttpResponse())
    assert view(request).url == f"{owner.home}billing/"
    make("stripe_subscription")
    assert view(request).status_code == 200
