"""A seeded history of one team's billing: an owner with two tabs, a card that fails, and an unreliable network to and from Stripe."""
import contextlib
import itertools
import random
import re
import threading
from concurrent.futures import ThreadPoolExecutor, wait

from starter_visitor import Page, Visitor, local
from stripe_stand_in import ENDED, OUTAGE, Stripe, signed, undisturbed

STEPS = 40
FAILED = re.compile("payment.*failed", re.I | re.S)
# How long a request is held for a second one. A product that takes a lock never sends it, and passes with any value.
RACE_S = 0.3


class History:
    def __init__(self, seed: int, stripe: Stripe, owner: Visitor) -> None:
        self.random, self.stripe, self.owner, self.outsider = random.Random(seed), stripe, owner, Visitor(owner.url)
        self.name, self.told = f"Pottery {seed:05}", [f"EZ_FIRST_SEED={seed} EZ_BILLING_SEEDS=1"]
        self.address = owner.press(owner.open("/teams/new/"), "Create team", name=self.name).path + "billing/"
        self.tabs = [owner.open(self.address) for _ in range(2)]  # never reloaded, so they keep offering every plan
        self.prices: dict[str, dict] = {}  # by the plan's name
        self.sessions: list[dict] = []
        self.subscriptions: list[dict] = []
        self.failures = 0

    def expect(self, holds, otherwise: str) -> None:
        assert holds and not self.stripe.invalid, "\n  ".join([*(self.stripe.invalid[:3] or [otherwise]), *self.told])

    def play(self) -> None:
        self.stripe.events.clear()  # what an earlier team has not got by now is lost
        for _ in range(STEPS):
            acts = [self.upgrade, self.upgrade_in_both_tabs, self.upgrade_in_an_outage]
            if self.open_sessions():
                acts += [self.pay, self.pay_and_return, self.pay_during_an_upgrade, self.abandon]
            if self.stripe.events:
                acts += [self.deliver, self.deliver, self.deliver_twice_at_once, self.deliver_in_an_outage, self.lose_events]
            if self.current():
                acts += [self.charge, self.charge, self.cancel, self.use_the_portal, self.overtake_a_webhook]
            act = self.random.choice(acts)
            self.told.append(act.__name__)
            act()
            self.expect(not (self.current() and self.open_sessions()) and len(self.open_sessions()) < 2, "the team can pay twice")
        self.told.append("the daily sync")
        if self.current():
            self.random.choice([self.charge, self.cancel])()
        else:
            self.upgrade()
            self.pay()

    def current(self) -> dict | None:
        return next((one for one in self.subscriptions if one["status"] not in ENDED), None)

    def open_sessions(self) -> list[dict]:
        return [one for one in self.sessions if one["status"] == "open"]

    def expect_the_truth(self) -> None:
        with self.network(lambda *_: OUTAGE):  # or looking at the page could correct it
            page = self.owner.open(self.address)
        status, plan = (self.current() or {}).get("status"), "Free"
        if status in ("active", "past_due"):
            amount = self.current()["items"]["data"][0]["price"]["unit_amount"]
            plan = next(name for name, price in self.prices.items() if price["unit_amount"] == amount)
        problem = f"the subscription is {status}, for the plan {plan}, but the page says: {page.text[:600]}"
        self.expect(re.search(rf"Current plan: {plan}\b", page.text), problem)
        has_failed = status in ("past_due", "unpaid")
        self.expect(status == "incomplete" or bool(FAILED.search(page.text)) == has_failed, problem)
        if has_failed:
            self.expect_mails()

    def expect_mails(self) -> None:
        mails = sum(self.name in mail and bool(FAILED.search(mail)) for mail in self.outsider.open("/dev/mail").body.partition("</main>")[0].split("<h2"))
        self.expect(1 <= mails <= self.failures, f"{mails} mails tell of {self.failures} failed payments")

    def play_a_debit_that_fails(self) -> None:
        """The plan ends, and can be bought again. A later invoice that is forgiven ends nothing."""
        for is_first_invoice in (True, False):
            self.upgrade()
            self.subscriptions.append(self.stripe.pay(*self.open_sessions()))
            self.deliver(self.fresh_event())
            if not is_first_invoice:
                self.stripe.charge(self.current(), "active")
            self.deliver(self.stripe.void(self.current()))
            self.expect(bool(self.current()) != is_first_invoice, f"the subscription is {self.subscriptions[-1]['status']}")
        self.failures = 1
        self.expect_mails()

    @contextlib.contextmanager
    def network(self, passage):
        self.stripe.network = passage
        try:
            yield
        finally:
            self.stripe.network = undisturbed

    def outage(self):
        """Begins at one of the next requests. Stripe may still carry them out, and only the answers are lost."""
        count, first, executes = itertools.count(), self.random.randrange(5), self.random.random() < 0.5

        def passage(request, execute):
            if next(count) < first:
                return execute()
            self.told.append(f"  {request} fails" + " after it is carried out" * executes)
            if executes:
                execute()
            return OUTAGE
        return self.network(passage)

    def at_once(self, act, arguments: list) -> list:
        """Keeps the requests of two acts in step, as far as the product lets them."""
        both = threading.Barrier(2, timeout=RACE_S)

        def passage(_request, execute):
            with contextlib.suppress(threading.BrokenBarrierError):
                both.wait()
            return execute()
        with self.network(passage), ThreadPoolExecutor(2) as pool:
            return list(pool.map(act, arguments))

    def offer(self, tab: Page) -> tuple[Page, str]:
        return tab, self.random.choice(tab.buttons("Upgrade"))

    def follow(self, tab: Page, button: str) -> dict | None:
        """The session at Stripe to which the button leads."""
        page = self.owner.press(tab, re.escape(button))
        self.expect(page.status != 500, f"'{button}' answers 500")
        return self.stripe.objects.get(page.headers.get("Location", "").rpartition("/")[2])

    def choose(self, offer: tuple[Page, str]) -> None:
        session = self.follow(*offer)
        self.told.append(f"  {offer[1]}: {session and session['id']}")
        if session and session["object"] == "checkout.session":
            plan, price = re.match(r"(?:Upgrade to )?(\w+)", offer[1])[1], self.stripe.orders[session["id"]]["price"]
            self.prices.setdefault(plan, price)
            self.expect([name for name, one in list(self.prices.items()) if one["unit_amount"] == price["unit_amount"]] == [plan], "Checkout has another plan's price")
            if session not in self.sessions:
                self.sessions.append(session)

    def upgrade(self) -> None:
        self.choose(self.offer(self.random.choice(self.tabs)))
        self.expect(self.current() or self.open_sessions(), "the team cannot pay")
        self.expect_the_truth()

    def upgrade_in_both_tabs(self) -> None:
        self.at_once(self.choose, [self.offer(tab) for tab in self.tabs])

    def upgrade_in_an_outage(self) -> None:
        with self.outage():
            self.choose(self.offer(self.tabs[0]))

    def pay(self) -> None:
        status = self.random.choice(["active"] * 7 + ["incomplete"])
        for session in self.open_sessions():
            self.told.append(f"  {session['id']} is completed: {status}")
            self.subscriptions.append(self.stripe.pay(session, status))
            self.failures += status != "active"

    def pay_and_return(self) -> None:
        [session] = self.open_sessions()
        self.pay()
        self.expect(self.owner.open(local(session["success_url"]).replace("{CHECKOUT_SESSION_ID}", session["id"])).status == 200, "success_url fails")
        self.expect_the_truth()

    def pay_during_an_upgrade(self) -> None:
        count, moment = itertools.count(), self.random.randrange(1, 6)

        def passage(request, execute):
            if next(count) == moment or request.endswith("/expire"):
                self.pay()
            self.told.append(f"  {request}")
            return execute()
        with self.network(passage):
            self.choose(self.offer(self.tabs[1]))

    def abandon(self) -> None:
        self.stripe.expire(*self.open_sessions())

    def charge(self) -> None:
        before = self.current()["status"]
        status = self.random.choice({"active": ["active", "past_due", "past_due"], "past_due": ["active", "past_due", "unpaid"]}.get(before, ["active"]))
        self.told.append(f"  {status}")
        self.failures += (before, status) == ("active", "past_due")
        self.stripe.charge(self.current(), status)

    def cancel(self) -> None:
        self.stripe.change(self.current(), status="incomplete_expired" if self.current()["status"] == "incomplete" else "canceled")

    def use_the_portal(self) -> None:
        subscription = self.current()
        self.deliver(self.fresh_event())
        page = self.owner.open(self.address)
        portal = next((self.follow(page, button) for button in page.buttons("Manage")), None)
        self.expect(portal and portal["customer"] == subscription["customer"], "the owner cannot reach the subscription in the portal")
        if subscription["status"] == "active":
            plan, ends = self.random.choice(sorted(self.prices)), self.random.choice([None, subscription["items"]["data"][0]["current_period_end"]])
            self.told.append(f"  changes to {plan}, ending at {ends}")
            self.stripe.change(subscription, self.prices[plan], cancel_at=ends)

    def fresh_event(self) -> dict:
        self.stripe.change(self.current())
        return self.stripe.events[-1]

    def send(self, event: dict) -> bool:
        status = self.outsider.open("/stripe/webhook", *signed(event)).status
        self.told.append(f"  {event['type']} {event['id']}: {status}")
        return status < 300

    def deliver(self, event: dict | None = None) -> None:
        """Any event of the past. It stays in the list, so it can come again."""
        self.expect(self.send(event or self.random.choice(self.stripe.events)), "the webhook fails")
        self.expect_the_truth()

    def deliver_twice_at_once(self) -> None:
        self.expect(any(self.at_once(self.send, [self.random.choice(self.stripe.events)] * 2)), "both webhooks fail")
        self.expect_the_truth()

    def deliver_in_an_outage(self) -> None:
        with self.network(lambda *_: OUTAGE):
            is_accepted = self.send(self.random.choice(self.stripe.events))
        if is_accepted:  # Stripe will not send it again
            self.expect_the_truth()

    def lose_events(self) -> None:
        self.stripe.events.clear()

    def overtake_a_webhook(self) -> None:
        """The subscription ends, and that webhook arrives, while an answer with its earlier state is under way."""
        later = []

        def passage(request, execute):
            answer = execute()
            if request.startswith("GET /v1/subscriptions") and self.current():
                self.cancel()
                later.append(pool.submit(self.send, self.stripe.events[-1]))
                wait(later, RACE_S)
            return answer
        with self.network(passage), ThreadPoolExecutor(1) as pool:
            self.send(self.fresh_event())
        if all(one.result() for one in later):
            self.expect_the_truth()
