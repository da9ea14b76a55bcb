"""A Stripe account with default settings, on loopback. Like Stripe, it lets a customer subscribe twice."""
import copy
import functools
import hmac
import itertools
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

from stripe_description import Invalid, document, read_request, sample, schema_of

KEY, WEBHOOK_SECRET = "sk_test_1", "whsec_1"
ENDED = ("canceled", "incomplete_expired")
OUTAGE = 500, {"error": {"type": "api_error", "message": "The test has made this request fail."}}
DAY = 86400
PREFIXES = {"customer": "cus", "checkout.session": "cs", "subscription": "sub", "subscription_item": "si", "invoice": "in",
            "billing_portal.session": "bps", "price": "price", "product": "prod", "event": "evt"}
LISTS = {"GetCustomers": "customer", "GetCheckoutSessions": "checkout.session", "GetSubscriptions": "subscription",
         "GetPrices": "price", "GetProducts": "product", "GetInvoices": "invoice"}
READS = {"GetCustomersCustomer": "customer", "GetCheckoutSessionsSession": "checkout.session", "GetPricesPrice": "price",
         "GetSubscriptionsSubscriptionExposedId": "subscription", "GetProductsId": "product", "GetInvoicesInvoice": "invoice"}


class Refused(Exception):
    """A well-formed request that the account's state does not allow."""

    def __init__(self, status: int, message: str, **more: str) -> None:
        self.answer = status, {"error": {"type": "invalid_request_error", "message": message, **more}}


def signed(event: dict, secret: str = WEBHOOK_SECRET, age_s: int = 0) -> tuple[bytes, dict]:
    """The body and the headers of a webhook."""
    body, at = json.dumps(event, indent=2), int(time.time()) - age_s
    signature = hmac.new(secret.encode(), f"{at}.{body}".encode(), "sha256").hexdigest()
    return body.encode(), {"Stripe-Signature": f"t={at},v1={signature}", "Content-Type": "application/json"}


def undisturbed(_request: str, execute):
    return execute()


class Stripe(ThreadingHTTPServer):
    """Sends no webhook: the test takes them from `events`. Every request passes through `network`, which a test can replace."""

    def __init__(self) -> None:
        self.version = document("spec3")["info"]["version"]
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.objects: dict[str, dict] = {}
        self.events: list[dict] = []
        self.invalid: list[str] = []
        self.network = undisturbed
        self.orders: dict[str, dict] = {}  # by session: its price, and its subscription_data
        self._answers: dict[str, tuple] = {}  # by idempotency key
        self._numbers = itertools.count(1000)
        self._lock = threading.RLock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def add_price(self, **given) -> dict:
        product = self._find("product", given["product"]) if "product" in given else self._create("product", given.get("product_data"))
        recurring = {"interval_count": 1, "usage_type": "licensed"} | given["recurring"] if "recurring" in given else None
        return self._create("price", given, product=product["id"], recurring=recurring)

    def pay(self, session: dict, status: str = "active") -> dict | None:
        """Completes a Checkout session, and returns its subscription. None: the session is not open."""
        with self._lock:
            if session["status"] != "open":
                return None
            order, now = self.orders[session["id"]], int(time.time())
            customer = session["customer"] or self._create("customer", email=session["customer_email"])["id"]
            made = self._create("subscription", {"metadata": order.get("metadata", {}), "cancel_at_period_end": False}, customer=customer, status=status,
                                collection_method="charge_automatically")
            made["items"]["data"] = [self._create("subscription_item", subscription=made["id"], price=order["price"],
                                                  current_period_start=now, current_period_end=now + 30 * DAY)]
            session.update(status="complete", payment_status="paid" if status == "active" else "unpaid", customer=customer, subscription=made["id"], url=None)
            self._announce("customer.subscription.created", made | {"status": "incomplete"})
            self.charge(made, status)
            self._announce("checkout.session.completed", session)
            return made

    def charge(self, subscription: dict, status: str) -> None:
        """An attempt to collect the open invoice, or a new one, after which the subscription has this status."""
        with self._lock:
            invoice = self.objects.get(subscription["latest_invoice"])
            if not invoice or invoice["status"] == "paid":
                details = {"subscription": subscription["id"], "metadata": subscription["metadata"]}
                invoice = self._create("invoice", customer=subscription["customer"], parent={"type": "subscription_details", "subscription_details": details},
                                       billing_reason="subscription_cycle" if invoice else "subscription_create")
            invoice.update(status="paid" if status == "active" else "open", attempt_count=invoice["attempt_count"] + 1)
            self._announce("invoice.paid" if status == "active" else "invoice.payment_failed", invoice)
            self.change(subscription, status=status, latest_invoice=invoice["id"])

    def void(self, subscription: dict) -> dict:
        """Voids the latest invoice, as when a first bank debit fails days later. The subscription stays as it is. Returns the event."""
        with self._lock:
            invoice = self.objects[subscription["latest_invoice"]]
            invoice["status"] = "void"
            self._announce("invoice.voided", invoice)
            return self.events[-1]

    def change(self, subscription: dict, price: dict | None = None, **fields) -> dict:
        with self._lock:
            [item] = subscription["items"]["data"]
            item["price"] = price or item["price"]
            subscription.update(fields)
            if subscription["status"] in ENDED:
                subscription["ended_at"] = int(time.time())
            self._announce("customer.subscription." + ("deleted" if subscription["status"] == "canceled" else "updated"), subscription)
            return subscription

    def expire(self, session: dict) -> dict:
        with self._lock:
            if session["status"] != "open":
                raise Refused(400, f"This session is {session['status']}, and only an open one can be expired.")
            session.update(status="expired", url=None)
            self._announce("checkout.session.expired", session)
            return session

    def answer(self, method: str, path: str, form: str, key: str | None = None) -> tuple[int, dict]:
        with self._lock:
            try:
                request = operation, ids, given = read_request(method, path, form)
                if method == "POST" and key in self._answers:
                    first, answer = self._answers[key]
                    return answer if first == request else Refused(400, "This key was used with other parameters.", type="idempotency_error").answer
                answer = 200, copy.deepcopy(self._execute(operation, "".join(ids), {name: given[name] for name in given if name != "expand"}))
                for fields in given.get("expand", []):
                    if fields.count(".") >= 4:
                        raise Invalid(f"{fields} has more than four levels")
                    self._expand(answer[1], *fields.split("."))
            except Invalid as error:
                self.invalid.append(f"{method} {path}: {error}")
                return Refused(400, str(error)).answer
            except Refused as refusal:
                answer = refusal.answer
            if method == "POST" and key:
                self._answers[key] = request, answer
            return answer

    def _execute(self, operation: str, name: str, given: dict) -> dict:
        if operation in LISTS:
            return self._list(LISTS[operation], **given)
        if operation in READS:
            return self._find(READS[operation], name, or_deleted=True)
        match operation:
            case "PostCustomers":
                return self._create("customer", given)
            case "PostCustomersCustomer":
                self._find("customer", name).update(given)
                return self.objects[name]
            case "DeleteCustomersCustomer":
                for subscription in self._list("subscription", customer=self._find("customer", name)["id"], limit=100)["data"]:
                    self.change(subscription, status="canceled")
                self.objects[name] = {"id": name, "object": "customer", "deleted": True}
                return self.objects[name]
            case "PostProducts":
                return self._create("product", given)
            case "PostPrices":
                return self.add_price(**given)
            case "PostCheckoutSessions":
                return self._open_checkout(given)
            case "PostCheckoutSessionsSessionExpire":
                return self.expire(self._find("checkout.session", name))
            case "PostBillingPortalSessions":
                self._find("customer", given.get("customer", ""))
                return self._with_page(self._create("billing_portal.session", given))
            case "PostSubscriptionsSubscriptionExposedId":
                price = next((self._price_of(item) for item in given.get("items", [])), None)
                return self.change(self._find("subscription", name), price, **{key: given[key] for key in given.keys() & {"metadata", "cancel_at"}})
            case "DeleteSubscriptionsSubscriptionExposedId":
                return self.change(self._find("subscription", name), status="canceled")
        raise Invalid("the stand-in lacks this operation")

    def _open_checkout(self, given: dict) -> dict:
        customer = self._find("customer", given["customer"]) if "customer" in given else None
        saved = {name for name, how in given.get("customer_update", {}).items() if how == "auto"}
        tax, tax_id = (given.get(name, {}).get("enabled") for name in ("automatic_tax", "tax_id_collection"))
        now = int(time.time())
        expires_at = given.get("expires_at", now + DAY)
        # Rules that Stripe states in words or in its errors, and not in the schema.
        for is_broken, rule in (
                (given.get("mode") != "subscription" or len(given.get("line_items", [])) != 1, "the stand-in sells one subscription"),
                (not urlsplit(given.get("success_url", "")).netloc, "success_url has to be absolute"),
                (customer and "customer_email" in given, "customer and customer_email exclude each other"),
                ("customer_creation" in given, "customer_creation is not for subscriptions"),
                (not customer and "customer_update" in given, "customer_update needs a customer"),
                (customer and (tax or tax_id) and not customer["address"] and not saved & {"address", "shipping"}, "tax needs customer_update[address]"),
                (customer and tax_id and "name" not in saved, "tax_id_collection needs customer_update[name]"),
                (not 1800 <= expires_at - now <= DAY, "a session expires after 30 minutes to 24 hours")):
            if is_broken:
                raise Invalid(rule)
        price = self._price_of(given.pop("line_items")[0])
        session = self._create("checkout.session", given, status="open", expires_at=expires_at, amount_total=price["unit_amount"], currency=price["currency"])
        self.orders[session["id"]] = given.get("subscription_data", {}) | {"price": price}
        return self._with_page(session)

    def _price_of(self, item: dict) -> dict:
        price = self.add_price(**item["price_data"]) if "price_data" in item else self._find("price", item.get("price", ""))
        if not price["recurring"]:
            raise Invalid("a subscription needs a recurring price")
        return price

    def _with_page(self, session: dict) -> dict:
        session["url"] = f"{self.url}/pages/{session['id']}"
        return session

    def _list(self, kind: str, limit: int = 10, starting_after: str = "", **filters) -> dict:
        if not 1 <= limit <= 100 or "" in filters.values():
            raise Invalid("a filter is empty, or the limit is not between 1 and 100")
        wanted = {name: [value] for name, value in filters.items() if name != "lookup_keys"}
        if "lookup_keys" in filters:
            wanted["lookup_key"] = filters["lookup_keys"]
        if "customer" in filters:
            self._find("customer", filters["customer"], or_deleted=True)
        if kind == "subscription":
            every, status = set(schema_of(kind)["properties"]["status"]["enum"]), filters.get("status")
            wanted["status"] = {None: every - {"canceled"}, "all": every, "ended": ENDED}.get(status, [status])
        if lacking := wanted.keys() - {"customer", "status", "email", "active", "product", "lookup_key"}:
            raise Invalid(f"the stand-in cannot filter by {lacking}")
        older = itertools.takewhile(lambda one: one["id"] != starting_after, self.objects.values())
        found = [one for one in older if one["object"] == kind and "deleted" not in one and all(one[name] in wanted[name] for name in wanted)][::-1]
        return {"object": "list", "url": f"/v1/{kind.replace('.', '/')}s", "has_more": len(found) > limit, "data": found[:limit]}

    def _expand(self, parent: dict, field: str, *rest: str) -> None:
        if field not in (["data"] if parent["object"] == "list" else schema_of(parent["object"])["x-expandableFields"]):
            raise Invalid(f"{field} of a {parent['object']} cannot be expanded")
        if field not in parent:
            raise Invalid(f"the stand-in cannot expand {field}")
        if isinstance(parent[field], str):
            parent[field] = copy.deepcopy(self.objects[parent[field]])
        for child in parent[field] if isinstance(parent[field], list) else [parent[field]]:
            if child and rest:
                self._expand(child, *rest)

    def _find(self, kind: str, name: str, or_deleted: bool = False) -> dict:
        found = self.objects.get(name, {})
        if found.get("object") != kind or ("deleted" in found and not or_deleted):
            raise Refused(404, f"No such {kind}: '{name}'", code="resource_missing")
        return found

    def _create(self, kind: str, given: dict | None = None, **fields) -> dict:
        """Keeps those of the `given` parameters that are also fields of the object."""
        usual = {"id": f"{PREFIXES[kind]}_{next(self._numbers)}", "created": int(time.time()), "livemode": False, "metadata": {}}
        made = sample(kind, **{name: value for name, value in (usual | (given or {})).items() if name in schema_of(kind)["properties"]} | fields)
        self.objects[made["id"]] = made
        return made

    def _announce(self, what: str, subject: dict) -> None:
        self.events.append(self._create("event", type=what, api_version=self.version, data={"object": copy.deepcopy(subject)}))


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlsplit(self.path)
        form = f"{url.query}&{self.rfile.read(int(self.headers.get('Content-Length', 0))).decode()}"
        execute = functools.partial(self.server.answer, self.command, url.path, form, self.headers.get("Idempotency-Key"))
        has_key = self.headers.get("Authorization") == f"Bearer {KEY}"
        status, answer = self.server.network(f"{self.command} {url.path}", execute) if has_key else Refused(401, "The key is wrong.").answer
        body = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Stripe-Should-Retry", "false")  # a failure reaches the product, and not only its library
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_DELETE = do_GET

    def log_message(self, *_) -> None:
        pass
