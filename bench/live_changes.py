#!/usr/bin/env python3
"""Fieldbook (products/large.md) through its changes, on one database: the owner's scores, and the records that were lost.

The first commit is the product as described; each further one has the next products/large-change-N.md. Figures are printed as JSON,
reasons on stderr. A record is lost if its pages showed its values when it was entered, and later do not.
"""
import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

import yaml

BENCH = Path(__file__).resolve().parent
sys.path[:0] = [str(BENCH / "products"), str(BENCH.parent / "tests/e2e"), str(BENCH.parent / "tests/servers")]
from browser import Fail, address, has, need, uniq  # noqa: E402
from firm import CHANGES, CONTACTS, CREDITS, KEPT_RATES, NO_PRIORITIES, PART_NUMBERS, Firm, Record, credit, line, payment, same  # noqa: E402
from postgres import Postgres  # noqa: E402
from processes import answers, free_port, wait_until  # noqa: E402
from starter_deployment import clean_environment, create_database, on_loopback, run  # noqa: E402

Look = Callable[[], object]  # raises Fail unless the pages show what was entered
# From this change on, a `table.column` of this pattern exists, or none does.
COLUMNS = [(PART_NUMBERS, r".*\.part_number", True), (PART_NUMBERS, r".*\.sku", False),
           (CONTACTS, r"(?!billing_).*customers?\.(email|phone)", False), (NO_PRIORITIES, r".*jobs?\.priority", False)]


def say(text: str) -> None:
    print(f"after {Firm.changes} changes: {text}", file=sys.stderr, flush=True)


class Deployment:
    """One checkout, address and database, run by the commands in the product's .ez/environment.yaml."""

    def __init__(self, repository: Path, folder: Path, postgres: Postgres) -> None:
        self.folder, self.log, self.postgres = folder / "product", folder / "server.log", postgres
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.variables: dict[str, Any] = {}
        run(["git", "clone", "--shared", "--no-checkout", repository, self.folder], folder, {})

    @contextmanager
    def serving(self, commit: str) -> Iterator[None]:
        run(["git", "checkout", "--force", "--detach", commit], self.folder, {})
        declared = yaml.safe_load((self.folder / ".ez/environment.yaml").read_text())
        service = declared["services"]["postgres"]
        if not self.variables:
            create_database(self.postgres, {"POSTGRES_USER": service["user"], "POSTGRES_PASSWORD": service["password"]})
        self.variables = on_loopback(declared["env"], "localhost", self.postgres) | {"PORT": self.port}
        for command in (declared["setup"], service["migrate"]):
            run(command, self.folder, self.variables)
        with self.log.open("w") as log:
            server = subprocess.Popen(["sh", "-c", declared["product"]["run"]], cwd=self.folder, env=clean_environment(self.variables),
                                      stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        try:
            wait_until(lambda: server.poll() is not None or answers(self.port), "the product's port")
            need(server.poll() is None, f"the product did not start: {self.log.read_text()[-2000:]}")
            yield
        finally:
            with suppress(ProcessLookupError):
                os.killpg(server.pid, signal.SIGKILL)
            server.wait()

    def sql(self, statement: str) -> list[str]:
        return run([self.postgres.programs / "psql", "-wXAtc", statement, self.variables["DATABASE_URL"]], self.folder, {}).splitlines()

    def empty_outbox(self) -> None:
        """/dev/mail shows only the newest mails, and the owner tells new mail by counting words there."""
        self.sql("DELETE FROM mail_queuedmail")

    def score(self) -> str:
        self.empty_outbox()
        command = [sys.executable, str(BENCH / "products/check_large.py"), self.url, str(Firm.changes)]
        said = subprocess.run(command, stdout=subprocess.PIPE, text=True).stdout.splitlines()
        for text in said:
            if not text.startswith("PASS"):
                say(text)
        return said[-1].removeprefix("SCORE ")

    def wrong_columns(self) -> list[str]:
        columns = self.sql("SELECT table_name || '.' || column_name FROM information_schema.columns WHERE table_schema = 'public'")
        return [f"{'missing' if wanted else 'left over'}: {pattern}" for change, pattern, wanted in COLUMNS
                if change <= Firm.changes and any(re.fullmatch(pattern, column) for column in columns) != wanted]


class Books:
    """What one firm has entered, and where it can be seen. Each release has a year of its own."""

    def __init__(self, firm: Firm, rate: int) -> None:
        self.firm, self.rate = firm, rate
        self.kept: dict[str, list[Look]] = {}
        self.lost: set[str] = set()
        self.entry_failures = 0

    @contextmanager
    def entering(self, what: str) -> Iterator[None]:
        try:
            yield
        except Fail as reason:
            self.entry_failures += 1
            say(f"NOT ENTERED {what}: {reason}")

    def keep(self, kind: str, *looks: Look) -> None:
        name = f"{kind} (record {len(self.kept) + 1}, entered after {Firm.changes} changes)"
        for look in looks:
            with self.entering(kind):
                look()
                self.kept.setdefault(name, []).append(look)

    def confirm(self) -> None:
        for name in [name for name in self.kept if name not in self.lost]:
            try:
                for look in self.kept[name]:
                    look()
            except Fail as reason:
                self.lost.add(name)
                say(f"LOST {name}: {reason}")

    def page(self, url: str, facts: dict[str, object], *words: str, if_shown: tuple[str, ...] = ()) -> Look:
        """if_shown: values that the page need not show, but must keep if it does."""
        text = self.firm.open(url).text if if_shown else ""
        shown = [word for word in if_shown if has(text, word)]
        return lambda: self.firm.open(url).shows(facts).contains(*words, *shown)

    def row(self, url: str, *words: str) -> Look:
        return lambda: same(len(self.firm.open(url).rows(*words)), 1, f"rows with {words} at {url}")

    def day(self, month_and_day: str) -> str:
        return f"{2010 + Firm.changes}-{month_and_day}"

    def enter(self) -> None:
        self.firm.usual = None
        for area in (self.people, self.hourly_rate, self.customers, self.sites, self.prices, self.jobs, self.visits, self.time,
                     self.parts, self.quotes, self.invoices):
            with self.entering(area.__name__):
                area()

    def people(self) -> None:
        t = self.firm
        if not Firm.changes:
            for person in (t.owner, t.admin, t.member):
                self.keep("person", self.page("members/", {}, person.email), partial(t.open, "jobs/" if person is t.member else "invoices/", person))

    def hourly_rate(self) -> None:
        """Once entries keep their rate, it rises with each release. Until then a firm at 60.00 never saves one."""
        t = self.firm
        rate = self.rate + (4 if Firm.changes >= KEPT_RATES else 0)
        if rate != 60:
            t.press("rates/", "Save", {"Hourly rate": f"{rate}.00"})
        self.rate = rate
        if not Firm.changes:
            self.keep("hourly rate", lambda: holds(t.open("rates/"), {"Hourly rate": self.rate}))

    def customers(self) -> None:
        t = self.firm

        def reachable(customer: Record, contacts: list[tuple[str, str]]) -> None:
            page = t.open(customer.url).contains(customer.name, *(detail for _, detail in contacts))
            if Firm.changes >= CONTACTS:
                same(len(t.contacts(customer)), len(contacts), "contacts")
                for contact in contacts:
                    page.row(*contact)

        long_email = address("accounts.payable+repairs.and.maintenance.")
        for email, phone in [(address("cust"), "+1 555 0142, ext. 7"), (long_email, ""), ("", "+1 555 0142, ext. 7"), ("", "")]:
            customer = t.customer(uniq('Müller & "Zoë" '), email, phone)
            contacts = [(kind, detail) for kind, detail in [("Email", email), ("Phone", phone)] if detail]
            if t.usual:  # one for each release stays within the free plan
                t.press(customer.url, "Archive")
            elif Firm.changes >= CONTACTS:
                contacts += [("Email", t.contact(customer)), ("Phone", t.contact(customer, "Phone", "5550177"))]
            self.keep("customer", partial(reachable, customer, contacts), self.row("customers/?archived=1" if t.usual else "customers/", customer.name))
            t.usual = t.usual or customer

    def sites(self) -> None:
        t = self.firm
        site, serial = t.site(), uniq("S").upper()
        self.keep("site", self.page(site.url, {}, site.name, "12 Mill Lane", t.regular().name))
        name = t.equip(site, self.day("01-10"), "7", serial)
        url = t.listed("equipment/", name)
        t.press(url, "Record service", {"Service date": self.day("02-11")})
        self.keep("equipment", self.row("equipment/", name, serial, site.name),
                  self.page(url, {"Last serviced": self.day("02-11"), "Next service": self.day("09-11")}))

    def prices(self) -> None:
        t, code = self.firm, uniq("C").upper()
        item, retired, job = t.item("1234.56", "19", code), t.item("8.15"), t.job()
        self.keep("item", self.row("prices/", code, item.name, "1234.56"), lambda: holds(t.open(item.url).follow("Edit item"), {"Tax percent": 19}))
        t.press(job.url, "Add line", line(item, "2.25"))
        t.press(retired.url, "Retire")
        self.keep("job line", self.page(job.url, {"Net": "2777.76", "Tax": "527.77", "Total": "3305.53"}, if_shown=(item.name, "2.25")))
        self.keep("retired item", self.page(retired.url, {}, retired.name, if_shown=("8.15",)),
                  lambda: need(retired.name not in t.open(job.url).source, "a retired item is offered"))

    def numbered(self, record: Record, letter: str) -> str:
        numbers = re.findall(rf"{letter}-\d{{4}}", self.firm.open(record.url).text)
        need(numbers, f"{record.url} shows no number")
        return str(numbers[0])

    def jobs(self) -> None:
        t, reason = self.firm, uniq("Why")
        low, urgent, done, cancelled = [t.job(priority=priority) for priority in ("Low", "Urgent", "Normal", "Normal")]
        t.press(urgent.url, "Start")
        t.finish(done)
        t.press(cancelled.url, "Cancel job", {"Reason": reason})

        def in_order() -> None:
            order = (done, urgent, low) if Firm.changes >= NO_PRIORITIES else (urgent, done, low)
            t.open("jobs/").lists(*(job.name for job in order), ordered=True)

        for job, status in [(low, "Open"), (urgent, "In progress"), (done, "Done"), (cancelled, "Cancelled")]:
            self.keep("job", self.page(job.url, {"Status": status}, job.name, self.numbered(job, "J"), t.regular().name, if_shown=(reason,)),
                      *([in_order] if job is urgent else []))

    def visits(self) -> None:
        t, day = self.firm, self.day("03-12")
        job = t.job()
        t.book(job, t.member, "08:15", "09:45", day)
        self.keep("visit", self.row("schedule/?date=" + day, self.numbered(job, "J"), t.member.email, "08:15", "09:45"))

    def time(self) -> None:
        t, day, rate = self.firm, self.day("05-14"), self.rate
        for person, free in [(t.member, False), (t.owner, True)]:
            job = t.job()
            note, billable = t.log(job, 37, day, free, person), 0 if free else 45
            rated = self.row("time/", note, f"{rate}.00")
            self.keep("time entry", self.row("time/", self.numbered(job, "J"), person.email, day, "37", note),
                      self.page(job.url, {"Billable minutes": billable, "Labour": f"{rate * billable / 60:.2f}"}), since(KEPT_RATES, rated))

    def parts(self) -> None:
        t, reason = self.firm, uniq("Why")
        used, counted, job = t.part(5, "2.50", "5"), t.part(9, "1.15", "4"), t.job()
        t.use(job, used, 2)
        t.receive(used, 3, "7.50")
        t.press(counted.url, "Correct stock", {"Counted": "4", "Reason": reason})
        self.keep("part", self.row("parts/", used.sku, used.name), self.page(used.url, {"On hand": 6, "Average cost": "5.00"}),
                  lambda: t.open("parts/?low=1").lists(without=[used.name]))
        self.keep("part", self.row("parts/?low=1", counted.sku, counted.name), self.page(counted.url, {"On hand": 4, "Average cost": "1.15"}))
        self.keep("use of a part", self.page(job.url, {"Parts cost": "5.00"}, if_shown=(used.name,)))
        self.keep("stock correction", self.page(counted.url, {}, reason))

    def quotes(self) -> None:
        t, signer, until = self.firm, uniq("Signer"), "2099-03-12"
        draft, expired = t.quote(until=until), t.sent_quote(self.day("01-31"))
        sent, accepted, declined, withdrawn = [t.sent_quote(until) for _ in range(4)]
        t.visitor().press(accepted.link, "Accept", {"Your name": signer})
        t.visitor().press(declined.link, "Decline")
        t.press(withdrawn.url, "Withdraw")
        for quote, status in [(draft, "Draft"), (sent, "Sent"), (accepted, "Accepted"), (declined, "Declined"), (withdrawn, "Withdrawn")]:
            self.keep("quote", self.page(quote.url, {"Status": status, "Total": "0.00" if quote is draft else "88.00"},
                                         self.numbered(quote, "Q"), if_shown=(quote.name, t.regular().name, until, signer)))
        self.keep("quote's link", lambda: t.visitor().open(sent.link).contains(sent.name).shows({"Status": "Sent", "Total": "88.00"}))
        self.keep("expired quote", lambda: t.visitor().open(expired.link).contains(expired.name).shows({"Status": "Expired"}))
        self.keep("job from a quote", self.page(t.listed("jobs/", accepted.name), {"Status": "Open", "Total": "88.00"}, accepted.name))

    def invoices(self) -> None:
        t, paid_on = self.firm, self.day("03-15")
        job = t.job()
        t.log(job, 60, self.day("02-01"))
        t.finish(job)
        self.keep("draft invoice", self.page(t.bill(job).url, {"Status": "Draft", "Total": f"{self.rate}.00"}))
        issued, partly, paid, void = [t.invoice(self.day("03-01"), "100.00", "20") for _ in range(4)]
        t.press(void.url, "Void")
        for invoice, amount, balance in [(partly, "33.33", "86.67"), (paid, "120.00", "0.00")]:
            t.press(invoice.url, "Record payment", payment(amount, paid_on))
            self.keep("payment", self.page(invoice.url, {"Balance": balance}, if_shown=(amount, paid_on)),
                      since(CREDITS, self.page(invoice.url, {"Credited": "0.00"})))
        for invoice, status in [(issued, "Issued"), (partly, "Part paid"), (paid, "Paid"), (void, "Void")]:
            facts = {"Status": status, "Number": invoice.name, "Due date": self.day("03-31"), "Net": "100.00", "Tax": "20.00", "Total": "120.00"}
            self.keep("invoice", self.page(invoice.url, facts, if_shown=(self.day("03-01"),)), self.row("invoices/", invoice.name, t.regular().name))
        if Firm.changes >= CREDITS:
            t.press(issued.url, "Add credit", credit("12.50", "Came late"))
            self.keep("credit", self.page(issued.url, {"Credited": "12.50", "Balance": "107.50"}, "Came late"))


def since(change: int, look: Look) -> Look:
    return lambda: look() if Firm.changes >= change else None


def holds(page: Any, numbers: dict[str, int]) -> None:
    """The page's form is prefilled with these whole numbers."""
    for label, number in numbers.items():
        value = page.form("Save", [label]).field(label).get("value", "")
        need(re.fullmatch(rf"{number}(\.0*)?", value), f"{page.path}: expected {label} {number}, got {value!r}")


def live_through(product: Deployment, commits: list[str]) -> dict[str, Any]:
    """A release that cannot be migrated or started ends the run, without a score at the end."""
    figures: dict[str, Any] = dict.fromkeys(["score_at_start", "score_at_end", "failed_commit", "wrong_columns"])
    firms: list[Books] = []
    for changes, commit in enumerate(commits):
        Firm.changes = changes
        try:
            with product.serving(commit):
                if not changes:
                    figures["score_at_start"] = product.score()
                product.empty_outbox()
                firms = firms or [Books(Firm(product.url, "first"), 72), Books(Firm(product.url, "second"), 60)]
                for books in firms:
                    books.confirm()
                    books.enter()
                say(f"{sum(len(books.kept) for books in firms)} records, {sum(len(books.lost) for books in firms)} lost")
                if changes == len(commits) - 1:
                    figures["score_at_end"] = product.score() if changes else figures["score_at_start"]
                    figures["wrong_columns"] = product.wrong_columns()
                    for books in firms:
                        books.confirm()
        except (AssertionError, Fail, subprocess.TimeoutExpired) as reason:
            say(f"STOPPED {reason}")
            figures["failed_commit"] = commit
            break
    return figures | {"records": sum(len(books.kept) for books in firms), "lost_records": sum(len(books.lost) for books in firms),
                      "entry_failures": sum(books.entry_failures for books in firms)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repository", type=Path)
    parser.add_argument("commits", nargs="+", metavar="commit")
    given = parser.parse_args()
    if len(given.commits) > len(CHANGES) + 1:
        parser.error(f"at most {len(CHANGES) + 1} commits")
    try:
        commits = [run(["git", "rev-parse", "--verify", f"{name}^{{commit}}"], given.repository, {}).strip() for name in given.commits]
    except (AssertionError, OSError) as reason:
        parser.error(str(reason))
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers are stopped
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="ez-live-changes-")))
        postgres = Postgres(language="en-US-u-ka-shifted")
        stack.callback(postgres.start().stop)
        figures = live_through(Deployment(given.repository.resolve(), folder, postgres), commits)
    print(json.dumps(figures))
    sys.exit(1 if figures["failed_commit"] or figures["lost_records"] else 0)


if __name__ == "__main__":
    main()
