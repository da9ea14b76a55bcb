"""Acceptance checks for large.md. Usage: python3 check_large.py http://127.0.0.1:PORT [N]

With N, the product has had the first N of large-change-1.md to -5.md.
Numbers are area.behaviour. Every check gets a fresh team. Refusals are judged by
their effect, next to something similar that must work.
"""

import sys

import check_office  # noqa: F401  # it adds its checks
from browser import Mail, address, arguments, has, need, run, uniq
from firm import CHANGES, DAY, Firm, check, job_details, line, part_form, payment, same

# ---------------------------------------------------------------- 7. Parts stock

@check("7.1", "parts and unique SKUs")
def _(t):
    part, twin = t.part(), uniq("Twin")
    t.open(part.url).shows({"On hand": 0})
    t.press("parts/new/", "Save", part_form(part.sku.lower(), twin, "1"))
    t.open("parts/").lists(without=[twin]).row(part.sku, part.name)


@check("7.2", "receiving stock")
def _(t):
    part = t.part()
    for units in ("7", "0", "-2", "1.5", "1"):
        t.receive(part, units, "2.00")
    t.open(part.url).shows({"On hand": 8})


@check("7.3", "weighted average cost")
def _(t):
    part = t.part(3, "2.00")
    t.receive(part, 1, "4.02")
    t.open(part.url).shows({"Average cost": "2.51"})  # 2.505
    t.use(t.job(), part, 3)
    t.receive(part, 1, "7.49")
    t.open(part.url).shows({"Average cost": "5.00"})


@check("7.4", "using parts on a job")
def _(t):
    part, job = t.part(5, "2.50"), t.job()
    t.use(job, part, 2)
    t.use(job, part, 4)
    t.use(job, part, -1)
    t.open(part.url).shows({"On hand": 3})
    t.receive(part, 3, "7.50")
    t.use(job, part, 6)
    t.open(part.url).shows({"On hand": 0})
    t.open(job.url).shows({"Parts cost": "35.00"})


@check("7.5", "low stock list")
def _(t):
    below, at, above = [t.part(n, level="3") for n in (2, 3, 4)]
    t.open("parts/?low=1").lists(below.name, at.name, without=[above.name])


@check("7.6", "one mail on reaching the reorder level")
def _(t):
    member, part, job = t.member, t.part(6, level="3"), t.job()
    for units, mailed in [(2, False), (1, True), (1, False)]:
        mail = Mail(t.owner)
        t.use(job, part, units, member)
        if mailed:
            mail.expect(t.owner.email, part.sku)
        else:
            need(not mail.gained(part.sku), "mail for a use that did not cross the reorder level")
    t.open(part.url).shows({"On hand": 2})


@check("7.7", "correcting stock")
def _(t):
    part, reason = t.part(9), uniq("Why")
    t.form(part.url, "Correct stock").submit({"Counted": "1", "Reason": "Guess"}, by=t.member)
    t.press(part.url, "Correct stock", {"Counted": "-1", "Reason": "Typo"})
    t.press(part.url, "Correct stock", {"Counted": "2", "Reason": ""})
    t.open(part.url).shows({"On hand": 9}).press("Correct stock", {"Counted": "4", "Reason": reason})
    t.open(part.url).shows({"On hand": 4}).contains(reason)


# ---------------------------------------------------------------- 8. Quotes

@check("8.1", "quote numbers and totals")
def _(t):
    item, first, second = t.item("4.09", "10"), t.quote(), t.quote()
    t.press(first.url, "Add line", line(item, "0.5"))
    t.status(first, "Draft").contains("Q-0001").shows({"Net": "2.05", "Tax": "0.21", "Total": "2.26"})
    t.status(second, "Draft").contains("Q-0002")


@check("8.2", "sending a quote")
def _(t):
    item, quote, unreachable = t.item("10.00"), t.quote(), t.quote(t.customer(email=""))
    t.press(unreachable.url, "Add line", line(item))
    for q in (quote, unreachable):
        t.attempt(q.url, "Send quote")
        t.status(q, "Draft")
    t.press(quote.url, "Add line", line(item))
    form = t.form(quote.url, "Add line")
    t.send(quote)
    need(len(quote.link.split("/")[2]) >= 20, f"the token in {quote.link} is too short")
    form.submit(line(item))
    t.status(quote, "Sent").shows({"Total": "10.00"})


@check("8.3", "the secret link")
def _(t):
    quote = t.sent_quote()
    t.visitor().open(quote.link).contains(quote.name).shows({"Status": "Sent", "Total": "88.00"})
    token = quote.link.split("/")[2]
    wrong = token[:5] + ("a" if token[5] not in "aA" else "b") + token[6:]
    same(t.visitor().get(f"/q/{wrong}/").status, 404, "HTTP status for a wrong token")


@check("8.4", "accepting creates one job")
def _(t):
    quote, name = t.sent_quote(), uniq("Signer")
    t.open(quote.item.url).follow("Edit item").press("Save", {"Unit price": "99.00"})
    form = t.visitor().open(quote.link).form("Accept")
    form.submit({"Your name": ""})
    t.status(quote, "Sent")
    form.submit({"Your name": name})
    form.submit({"Your name": name})
    t.status(quote, "Accepted").contains(name)
    same(len(t.open("jobs/").rows(quote.name)), 1, "jobs made from the quote")
    t.open(t.listed("jobs/", quote.name)).contains(t.regular().name).shows({"Status": "Open", "Total": "88.00"})


@check("8.5", "declining, and answers are final")
def _(t):
    quote = t.sent_quote()
    page, mail = t.visitor().open(quote.link), Mail(t.owner)
    page.press("Decline")
    mail.expect(t.owner.email, quote.name)
    page.press("Accept", {"Your name": "Pat Lee"})
    t.status(quote, "Declined")
    t.open("jobs/").lists(without=[quote.name])
    accepted = t.sent_quote()
    page = t.visitor().open(accepted.link)
    page.press("Accept", {"Your name": "Pat Lee"})
    page.press("Decline")
    t.status(accepted, "Accepted")


@check("8.6", "expired quotes take no answer")
def _(t):
    quote, customer = t.sent_quote("2020-01-31"), t.visitor()
    customer.open(quote.link).shows({"Status": "Expired"})
    customer.attempt(quote.link, "Accept", {"Your name": "Pat Lee"})
    customer.attempt(quote.link, "Decline")
    customer.open(quote.link).shows({"Status": "Expired"})
    t.open("jobs/").lists(without=[quote.name])


@check("8.7", "withdrawing a quote")
def _(t):
    quote = t.sent_quote()
    page = t.visitor().open(quote.link)
    t.form(quote.url, "Withdraw").submit(by=t.member)
    t.status(quote, "Sent").press("Withdraw")
    same(t.visitor().get(quote.link).status, 404, "HTTP status of a withdrawn link")
    page.press("Accept", {"Your name": "Pat Lee"})
    t.status(quote, "Withdrawn")


# ---------------------------------------------------------------- 9. Invoices and payments

@check("9.1", "one invoice for a done job")
def _(t):
    item, part, job = t.item("100.00", "20"), t.part(2), t.job()
    t.press(job.url, "Add line", line(item))
    t.log(job, 20)
    t.use(job, part, 1)
    t.attempt(job.url, "Create invoice")
    t.open("invoices/").lists(without=[t.regular().name])
    t.finish(job)
    form = t.form(job.url, "Create invoice")
    invoice = t.bill(job)
    form.submit()
    same(len(t.open("invoices/").rows(t.regular().name)), 1, "invoices for the job")
    t.press("rates/", "Save", {"Hourly rate": "90.00"})
    t.status(invoice, "Draft").shows({"Net": "130.00", "Tax": "20.00", "Total": "150.00"})


@check("9.2", "issuing: number, due date and mail")
def _(t):
    a, b, c = [t.bill(t.done_job("1028.50", "20")) for _ in range(3)]
    mail = Mail(t.owner)
    t.issue(c, "2023-12-15")
    mail.expect(t.regular().email, "INV-2023-0001", "1234.20")
    t.issue(b, "2023-12-20")
    t.issue(a, "2024-02-01")
    same([c.name, b.name, a.name], ["INV-2023-0001", "INV-2023-0002", "INV-2024-0001"], "numbers")
    t.open(c.url).shows({"Due date": "2024-01-14"})
    t.open(a.url).shows({"Due date": "2024-03-02"})


@check("9.3", "part and full payment")
def _(t):
    invoice = t.invoice()
    t.press(invoice.url, "Record payment", payment("33.33"))
    t.status(invoice, "Part paid").shows({"Balance": "66.67"}).press("Record payment", payment("66.67"))
    t.status(invoice, "Paid").shows({"Balance": "0.00"})


@check("9.4", "payment limits")
def _(t):
    invoice = t.invoice("2024-03-01")
    for values in (payment("40.00", "2024-03-01"), payment("-5.00"), payment("60.01"), payment("5.00", "2024-02-29")):
        t.press(invoice.url, "Record payment", values)
        t.open(invoice.url).shows({"Balance": "60.00"})


@check("9.5", "voiding")
def _(t):
    invoice = t.invoice()
    page = t.open(invoice.url)
    page.press("Void")
    page.press("Record payment", payment("10.00"))
    t.status(invoice, "Void")
    again = t.issue(t.bill(invoice.job), "2024-03-02")
    same(again.name, "INV-2024-0002", "number after a void invoice")
    void = t.form(again.url, "Void")
    t.press(again.url, "Record payment", payment("10.00"))
    void.submit()
    t.status(again, "Part paid")


@check("9.6", "invoice list and overdue filter")
def _(t):
    late, partly, paid, void, due = [t.invoice(d) for d in ["2024-03-01"] * 4 + ["2024-03-02"]]
    t.press(partly.url, "Record payment", payment("1.00"))
    t.press(paid.url, "Record payment", payment("100.00"))
    t.press(void.url, "Void")
    t.open("invoices/").lists(partly.name, paid.name, due.name).row(late.name, t.regular().name)
    t.open("invoices/?overdue=2024-04-01").lists(late.name, partly.name, without=[paid.name, void.name, due.name])
    t.status(late, "Issued")


@check("9.7", "invoices are for admins")
def _(t):
    invoice, job = t.invoice(), t.done_job()
    t.member.never_sees(t.home + "invoices/", invoice.name)
    page = t.member.get(invoice.url)
    need(page.status != 200 or not has(page.text, invoice.name), "a member can open an invoice")
    t.form(invoice.url, "Record payment").submit(payment("10.00"), by=t.member)
    t.form(invoice.url, "Void").submit(by=t.member)
    t.form(job.url, "Create invoice").submit(by=t.member)
    t.open(invoice.url, t.admin).shows({"Status": "Issued", "Balance": "100.00"})
    same(len(t.open("invoices/").rows(t.regular().name)), 1, "invoices after a member's attempt")
    t.bill(job, t.admin)


# ---------------------------------------------------------------- 10. Reports

MARCH = "?from=2024-03-01&to=2024-03-31"
REVENUE = "number,date,customer,net,tax,total"


def march_invoices(t):
    """Two that count, one on either side, a void one and a draft."""
    t.invoice("2024-02-29", "7.00")
    last, first = t.invoice("2024-03-31", "1000.00", "20"), t.invoice("2024-03-01", "50.50", "10")
    t.press(first.url, "Record payment", payment("55.55"))
    t.press(t.invoice("2024-03-10", "300.00").url, "Void")
    t.invoice("2024-04-01", "9.00")
    t.bill(t.done_job("11.00"))
    return first, last


@check("10.1", "revenue report")
def _(t):
    march_invoices(t)
    t.open("reports/revenue/" + MARCH).shows({"Net": "1050.50", "Tax": "205.05", "Total": "1255.55"})


@check("10.2", "revenue CSV")
def _(t):
    (first, last), name = march_invoices(t), t.regular().name
    same(t.csv("reports/revenue.csv" + MARCH, REVENUE),
         [[first.name, "2024-03-01", name, "50.50", "5.05", "55.55"],
          [last.name, "2024-03-31", name, "1000.00", "200.00", "1200.00"]], "rows")


@check("10.3", "hours CSV")
def _(t):
    job = t.job()
    t.log(job, 50, "2024-03-01")
    t.log(job, 20, "2024-03-31", free=True)
    t.log(job, 10, "2024-03-15")
    t.log(job, 10, "2024-03-16")
    t.log(job, 60, "2024-04-01")
    t.log(job, 40, "2024-03-05", by=t.member)
    same(t.csv("reports/hours.csv" + MARCH, "email,hours"), [[t.member.email, "0.67"], [t.owner.email, "1.50"]], "rows")


@check("10.4", "aging report")
def _(t):
    oldest = t.invoice("2024-03-01", "800.00")  # 31 days past due on 1 May
    t.invoice("2024-03-02", "40.00")  # 30
    t.invoice("2024-03-31", "20.00")  # 1
    t.invoice("2024-04-01", "10.00")  # 0
    t.press(t.invoice("2024-04-01", "5.00").url, "Void")
    t.press(oldest.url, "Record payment", payment("100.00"))
    t.open("reports/aging/?date=2024-05-01").shows({"Not due": "10.00", "Late": "60.00", "Very late": "700.00"})


@check("10.5", "stock value")
def _(t):
    t.part(3, "2.50")
    part = t.part(10, "120.00")
    t.use(t.job(), part, 1)
    t.open("reports/stock/").shows({"Stock value": "1087.50"})


@check("10.6", "customer CSV")
def _(t):
    a, _ = t.customer('Müller, "Zoë" & Sons', phone="+15550142"), t.customer("=1+1", "")
    t.press(t.customer().url, "Archive")
    same(sorted(t.csv("reports/customers.csv", "name,email,phone")),
         sorted([[a.name, a.email, "'+15550142"], ["'=1+1", "", ""]]), "rows")


@check("10.7", "reports are for admins")
def _(t):
    t.invoice("2024-03-01", "731.19")
    t.part(1, "642.17")
    t.log(t.job(), 437, "2024-03-05")
    for url, word in [("revenue/" + MARCH, "731.19"), ("revenue.csv" + MARCH, "731.19"), ("hours.csv" + MARCH, "7.28"),
                      ("aging/?date=2024-05-01", "731.19"), ("stock/", "642.17"), ("customers.csv", t.regular().email)]:
        t.open("reports/" + url, t.admin).contains(word)
        page = t.member.get(t.home + "reports/" + url)
        need(page.status != 200 or "/reports/" not in page.path or not has(page.text, word),
             f"a member can read reports/{url}")


# ---------------------------------------------------------------- Isolation

def one_of_each(t):
    """Addresses, each with a word that only this team should see there."""
    site, item, part, job, quote = t.site(), t.item(), t.part(1), t.job(), t.quote()
    equipment, note, invoice, customer = t.equip(site), t.log(job, 30), t.invoice(), t.regular()
    t.book(job, t.owner, "09:00", "10:00")
    pages = [(r.url, r.name) for r in (customer, site, item, part, job, quote)]
    pages += [(t.listed("equipment/", equipment), equipment), (invoice.url, invoice.name)]
    pages += [(t.home + url, word) for url, word in [
        ("customers/", customer.name), ("equipment/", equipment), ("prices/", item.name), ("parts/", part.name),
        ("jobs/", job.name), ("time/", note), ("schedule/?date=" + DAY, t.owner.email), ("invoices/", customer.name),
        ("reports/customers.csv", customer.name), ("reports/revenue.csv" + MARCH, customer.name)]]
    for url, word in pages:
        t.open(url).contains(word)
    # An invoice's number may be in its address, which an error page can repeat.
    return [(url, customer.name if word in url and url == invoice.url else word) for url, word in pages]


def hidden(person, url, word):
    page = person.get(url)
    need(word not in page.text, f"{url} reveals {word!r} to someone outside the team")


@check("I.1", "strangers and visitors see none of a team's pages")
def _(t):
    people = t.other().owner, t.visitor()
    for url, word in one_of_each(t):
        for person in people:
            hidden(person, url, word)


@check("I.2", "nothing shows below another team's address")
def _(t):
    other = t.other()
    for url, word in one_of_each(t):
        hidden(other.owner, t.moved(url, other), word)


@check("I.3", "strangers change nothing")
def _(t):
    part, job, other = t.part(5), t.job(), t.other()
    for form, values in [(t.form(job.url, "Start"), {}), (t.form(t.regular().url, "Archive"), {}),
                         (t.form(part.url, "Receive"), {"Units": "1", "Unit cost": "1.00"})]:
        form.submit(values, by=other.owner)
        form.submit(values, by=other.owner, action=t.moved(form.action, other))
    t.status(job, "Open")
    t.open("customers/").lists(t.regular().name)
    t.open(part.url).shows({"On hand": 5})


@check("I.4", "another team's records cannot be chosen in forms")
def _(t):
    item, part, job, other = t.item("77.77"), t.part(5), t.job(), t.other()
    other.item(), other.part(5)
    theirs, title = other.job(), uniq("Job")
    for ours, url, button, label, name, values in [
            ("jobs/new/", "jobs/new/", "Save", "Customer", t.regular().name, job_details(title)),
            (job.url, theirs.url, "Add line", "Item", item.name, {"Quantity": "1"}),
            (job.url, theirs.url, "Use part", "Part", part.name, {"Units": "1"})]:
        page = other.open(url)
        need(name not in page.source, f"{page.path} offers another team's {label}")
        page.form(button, [label]).submit(values, raw={label: t.form(ours, button).option(label, name)})
    if other.open("jobs/").rows(title):  # fine if that value also means a customer of their own
        hidden(other.owner, other.listed("jobs/", title), t.regular().name)
    need("77.77" not in other.open(theirs.url).text, "another team's item is on the job")
    t.open(part.url).shows({"On hand": 5})
    t.open("jobs/").lists(job.name, without=[title])


@check("I.5", "numbers, uniqueness, rates and totals are per team")
def _(t):
    other, email = t.other(), address("shared")
    t.press("rates/", "Save", {"Hourly rate": "99.00"})
    for team in (t, other):
        team.customer(email=email)
        team.item(code="SAME1")
        job = team.job()
        team.open(job.url).contains("J-0001")
        team.open(team.quote().url).contains("Q-0001")
        same(team.invoice().name, "INV-2024-0001", "a team's first invoice")
    other.log(job, 60)
    other.open(job.url).shows({"Labour": "60.00"})
    t.open("reports/revenue/" + MARCH).shows({"Total": "100.00"})


if __name__ == "__main__":
    if len(sys.argv) == 3 and sys.argv[2] in map(str, (0, *CHANGES)):
        Firm.changes = int(sys.argv.pop())
    base = arguments()
    if Firm.changes:
        from check_changes import after_changes
        check = after_changes(check, Firm.changes)
    run(check, lambda number: Firm(base))
