"""The owner's checks of large-change-1.md to -5.md, numbered Cchange.behaviour. ../live_changes.py checks existing data and columns."""
import re

from browser import Checks, Mail, address, need, uniq
from firm import KEPT_RATES, NO_PRIORITIES, credit, customer_form, line, part_form, payment, same

check = Checks()
REPLACED = {"6.5": KEPT_RATES, "4.7": NO_PRIORITIES}


def after_changes(original, count):
    gone = [number for number, change in REPLACED.items() if change <= count]
    return [c for c in original if c[0] not in gone] + [c for c in check if int(c[0][1]) <= count]


def never_says(page, pattern):
    need(not re.search(rf"\b({pattern})\b", page.text, re.I), f"{page.path} still says {pattern}")


def remove_contact(t, customer, detail, by=None):
    page = t.open(customer.url, by)
    page.press("Remove contact", within=page.row(detail))


@check("C1.1", "part numbers instead of SKUs")
def _(t):
    part, job = t.part(2, level="1"), t.job()
    t.open(part.url).shows({"Part number": part.sku})
    need(any("part number" in th.names for th in t.open("parts/").root.all("th")), "parts/ has no column Part number")
    never_says(t.press("parts/new/", "Save", part_form(part.sku, uniq("Twin"), "1")), "SKUs?")
    mail = Mail(t.owner)
    t.use(job, part, 1)
    need(not mail.gained("SKU", mail.expect(t.owner.email)), "the reorder mail still says SKU")
    for url in ("", "parts/", "parts/new/", part.url, job.url, "reports/stock/"):
        never_says(t.open(url), "SKUs?")


@check("C2.1", "adding and removing contacts")
def _(t):
    c = t.customer()
    phone, email = t.contact(c, "Phone", "555 0142 ext. 7", t.member), t.contact(c)
    t.open(c.url).lists(c.email, phone, email, ordered=True).row("Phone", phone)
    remove_contact(t, c, c.email, t.member)
    t.open(c.url).lists(phone, without=[c.email]).row("Email", email)


@check("C2.2", "contacts come and go with their customer")
def _(t):
    c, blank = t.customer(phone="5550142"), t.customer(email="")
    same([len(t.contacts(c)), len(t.contacts(blank))], [2, 0], "contacts")
    form = t.open(c.url).follow("Edit customer").form("Save", ["Name"])
    need(not form.field("Email") and not form.field("Phone"), "Edit customer still has Email or Phone")
    t.press(c.url, "Delete customer")
    t.contact(blank, "Email", c.email)
    t.open(blank.url).row("Email", c.email)


@check("C2.3", "contacts' emails are well formed and unique")
def _(t):
    a, b, twin = t.customer(phone="5550142"), t.customer(), uniq("Twin")
    second = t.contact(a)
    for detail in ("not-an-email", second.upper(), b.email.upper()):
        t.contact(b, "Email", detail)
    same(len(t.contacts(b)), 1, "contacts after three refusals")
    t.contact(b, "Phone", "5550142")
    t.open(b.url).row("Phone", "5550142")
    t.press("customers/new/", "Save", customer_form(twin, second.upper()))
    t.open("customers/").lists(a.name, without=[twin])


@check("C2.4", "mail goes to every email")
def _(t):
    c = t.regular()
    second, removed, draft = t.contact(c), t.contact(c), t.bill(t.done_job())
    remove_contact(t, c, removed)
    for act in (t.done_job, t.sent_quote, lambda: t.issue(draft, "2024-03-01")):
        mail = Mail(t.owner)
        act()
        need(not mail.gained(removed, mail.expect(c.email, second)), "a removed contact was mailed")
    item, quote = t.item(), t.quote(t.customer(email="", phone="5550142"))
    t.press(quote.url, "Add line", line(item))
    t.attempt(quote.url, "Send quote")
    t.status(quote, "Draft")


@check("C2.5", "contacts in search and export")
def _(t):
    c, blank, word = t.customer(phone="5550199"), t.customer(email=""), uniq("desk")
    older, _ = [t.contact(c, "Email", address(start + word)) for start in "za"]
    t.contact(c, "Phone", "5550100")
    for text in (word.upper(), c.name):
        same(len(t.open("customers/?q=" + text).lists(without=[blank.name]).rows(c.name)), 1, "rows of the customer")
    remove_contact(t, c, c.email)
    same(sorted(t.csv("reports/customers.csv", "name,email,phone")), sorted([[c.name, older, "5550199"], [blank.name, "", ""]]), "rows")


@check("C2.I", "strangers change no contacts")
def _(t):
    c, other, email = t.customer(), t.other(), address("stranger")
    for button, values in [("Add contact", {"Kind": "Email", "Detail": email}), ("Remove contact", {})]:
        form = t.form(c.url, button)
        form.submit(values, by=other.owner)
        form.submit(values, by=other.owner, action=t.moved(form.action, other))
    t.open(c.url).lists(c.email, without=[email])


@check("C3.1", "entries keep the rate that admins had set")
def _(t):
    job = t.job()
    t.form("rates/", "Save").submit({"Hourly rate": "1.00"}, by=t.member)
    first = t.log(job, 30)
    t.press("rates/", "Save", {"Hourly rate": "90.00"})
    second = t.log(job, 15, "2020-01-06")
    t.open("time/").row(first, "60.00")
    t.open("time/").row(second, "90.00")


@check("C3.2", "labour is valued and rounded entry by entry")
def _(t):
    job = t.job()
    t.log(job, 20)
    t.press("rates/", "Save", {"Hourly rate": "50.02"})
    for free in (False, False, True):
        t.log(job, 15, free=free)
    t.press("rates/", "Save", {"Hourly rate": "99.00"})
    t.open(job.url).shows({"Labour": "55.02"})  # 30.00 and twice 12.505
    t.finish(job)
    t.open(t.bill(job).url).shows({"Total": "55.02"})


@check("C4.1", "no priorities")
def _(t):
    for url in (t.job().url, "jobs/", "jobs/new/", t.regular().url, ""):
        never_says(t.open(url), "Priority|Urgent|Normal")


@check("C4.2", "newest jobs first, also in the filters")
def _(t):
    a, b, c, d = [t.job() for _ in range(4)]
    t.finish(c)
    t.finish(a)
    t.open("jobs/").lists(d.name, c.name, b.name, a.name, ordered=True).row("J-0003", c.name)
    t.open("jobs/?status=done").lists(c.name, a.name, without=[b.name, d.name], ordered=True)
    t.open("jobs/?status=open").lists(d.name, b.name, without=[a.name, c.name], ordered=True)


@check("C5.1", "admins credit issued invoices")
def _(t):
    invoice, void, reasons = t.bill(t.done_job()), t.invoice(), [uniq("Why"), uniq("Why")]
    t.attempt(invoice.url, "Add credit", credit("1.00"))
    t.issue(invoice, "2024-03-01")
    t.form(invoice.url, "Add credit").submit(credit("2.00"), by=t.member)
    t.press(invoice.url, "Add credit", credit("3.00", ""))
    t.open(invoice.url).shows({"Credited": "0.00"})
    for reason in reasons:
        t.press(invoice.url, "Add credit", credit("10.25", reason))
    t.open(invoice.url).shows({"Credited": "20.50"}).contains(*reasons)
    page = t.open(void.url)
    page.press("Void")
    page.press("Add credit", credit("5.00"))
    t.status(void, "Void").shows({"Credited": "0.00"})


@check("C5.2", "credits lower the balance")
def _(t):
    invoice = t.invoice()
    for amount in ("30.00", "-5.00", "1.005", "70.01"):
        t.press(invoice.url, "Add credit", credit(amount))
    t.press(invoice.url, "Record payment", payment("70.01"))
    t.status(invoice, "Issued").shows({"Balance": "70.00"}).press("Record payment", payment("50.00"))
    form = t.status(invoice, "Part paid").form("Add credit")
    for _ in range(2):
        form.submit(credit("20.00"))
    t.status(invoice, "Paid").shows({"Balance": "0.00", "Credited": "50.00"})


@check("C5.3", "credited invoices cannot be voided")
def _(t):
    invoice = t.invoice()
    page = t.open(invoice.url)
    page.press("Add credit", credit("1.00"))
    page.press("Void")
    t.status(invoice, "Issued")


@check("C5.4", "credits in reports")
def _(t):
    march, april = t.invoice("2024-03-01", "100.00", "20"), t.invoice("2024-04-01", "50.00")
    for invoice, amount in [(march, "10.00"), (march, "5.00"), (april, "7.00")]:
        t.press(invoice.url, "Add credit", credit(amount))
        t.press(invoice.url, "Record payment", payment("1.00", "2024-04-02"))
    t.open("reports/aging/?date=2024-05-01").shows({"Not due": "42.00", "Very late": "103.00"})
    for url in (march.url, "reports/revenue/?from=2024-03-01&to=2024-03-31"):
        t.open(url).shows({"Net": "100.00", "Tax": "20.00", "Total": "120.00", "Credited": "15.00"})
