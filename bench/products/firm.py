"""A firm in the product of large.md, as its owner's checks use it."""
import csv
import io
import re

from browser import Checks, Mail, Team, address, has, need, uniq

check = Checks()
DAY, NEXT_DAY, WORKED = "2041-03-12", "2041-03-13", "2024-05-14"
PART_NUMBERS, CONTACTS, KEPT_RATES, NO_PRIORITIES, CREDITS = CHANGES = range(1, 6)  # large-change-N.md


class Record:
    def __init__(self, url, name, **more):
        self.url, self.name = url, name
        vars(self).update(more)


def customer_form(name, email="", phone=""):
    return {"Name": name, "Email": email, "Phone": phone}


def item_form(name, price="10.00", tax="0", code=None):
    return {"Code": code or uniq("C").upper(), "Name": name, "Unit price": price, "Tax percent": tax}


def job_details(title, priority="Normal"):
    return {"Title": title} if Firm.changes >= NO_PRIORITIES else {"Title": title, "Priority": priority}


def job_form(customer, title, priority="Normal"):
    return {"Customer": customer.name, **job_details(title, priority)}


def part_form(sku, name, level):
    return {"Part number" if Firm.changes >= PART_NUMBERS else "SKU": sku, "Name": name, "Reorder level": level}


def line(item, quantity="1"):
    return {"Item": item.name, "Quantity": quantity}


def visit(person, start, end, day=DAY):
    return {"Technician": person.email, "Visit date": day, "From": start, "Until": end}


def entry(minutes, note="", day=WORKED, free=False):
    return {"Work date": day, "Minutes": minutes, "Note": note, "No charge": free}


def payment(amount, day="2024-03-15"):
    return {"Amount": amount, "Paid on": day}


def credit(amount, reason="Goodwill"):
    return {"Credit amount": amount, "Reason": reason}


class Firm(Team):
    changes = 0  # how many the product has had
    usual = None

    def customer(self, name=None, email=None, phone=""):
        name, email = name or uniq("Cust"), address("cust") if email is None else email
        return Record(self.create("customers/new/", customer_form(name, email, phone)), name, email=email)

    def regular(self):
        self.usual = self.usual or self.customer()
        return self.usual

    def contact(self, customer, kind="Email", detail=None, by=None):
        detail = detail or address("contact")
        self.press(customer.url, "Add contact", {"Kind": kind, "Detail": detail}, by)
        return detail

    def contacts(self, customer):
        """The rows of the customer's contacts."""
        page = self.open(customer.url)
        return [row for row in page.rows() if any("remove contact" in form.button.names for form in page.forms(row))]

    def site(self, customer=None):
        customer, name = customer or self.regular(), uniq("Site")
        self.press(customer.url, "Add site", {"Site name": name, "Address": "12 Mill Lane"})
        return Record(self.open(customer.url).href(name), name)

    def equip(self, site, last="2024-01-10", months="6", serial=None):
        name = uniq("Boiler")
        self.press(site.url, "Add equipment", {"Equipment name": name, "Serial": serial or uniq("S").upper(),
                                               "Last serviced": last, "Interval months": months})
        return name

    def listed(self, url, name):
        """The address of the record in the list's row with that name."""
        page = self.open(url)
        row = page.row(name)
        for link in page.links(row):
            if has(link.text, name):
                return page.href(name, row)
        numbers = re.findall(r"J-\d{4}", row.text)
        return page.href(numbers[0] if numbers else name, row)

    def item(self, price="10.00", tax="0", code=None, by=None):
        name = uniq("Item")
        return Record(self.create("prices/new/", item_form(name, price, tax, code), by), name)

    def job(self, customer=None, priority="Normal", by=None):
        title = uniq("Job")
        return Record(self.create("jobs/new/", job_form(customer or self.regular(), title, priority), by), title)

    def status(self, record, status):
        return self.open(record.url).shows({"Status": status})

    def finish(self, job):
        self.press(job.url, "Start")
        self.press(job.url, "Complete")
        self.status(job, "Done")

    def book(self, job, *args):
        self.press(job.url, "Book visit", visit(*args))

    def day(self, day=DAY):
        return self.open("schedule/?date=" + day)

    def log(self, job, minutes, day=WORKED, free=False, by=None):
        note = uniq("Note")
        self.press(job.url, "Log time", entry(minutes, note, day, free), by)
        return note

    def part(self, units=0, cost="2.00", level="0"):
        name, sku = uniq("Part"), uniq("K").upper()
        part = Record(self.create("parts/new/", part_form(sku, name, level)), name, sku=sku)
        if units:
            self.receive(part, units, cost)
        return part

    def receive(self, part, units, cost):
        self.press(part.url, "Receive", {"Units": units, "Unit cost": cost})

    def use(self, job, part, units, by=None):
        self.press(job.url, "Use part", {"Part": part.name, "Units": units}, by)

    def quote(self, customer=None, until=DAY):
        title = uniq("Offer")
        values = {"Customer": (customer or self.regular()).name, "Title": title, "Valid until": until}
        return Record(self.create("quotes/new/", values), title)

    def send(self, quote):
        mail = Mail(self.owner)
        self.press(quote.url, "Send quote")
        links = [p for p in mail.links(self.regular().email) if p.startswith("/q/")]
        need(links, "the quote's mail has no /q/<token>/ link")
        quote.link = links[0]

    def sent_quote(self, until=DAY):
        """A quote for 2 x 40.00 plus 10% tax."""
        item = self.item("40.00", "10")
        quote = self.quote(until=until)
        quote.item = item
        self.press(quote.url, "Add line", line(item, "2"))
        self.send(quote)
        return quote

    def done_job(self, price="100.00", tax="0"):
        item, job = self.item(price, tax), self.job()
        self.press(job.url, "Add line", line(item))
        self.finish(job)
        return job

    def bill(self, job, by=None):
        page = self.press(job.url, "Create invoice", by=by).shows({"Status": "Draft"})
        return Record(page.url, None, job=job)

    def issue(self, invoice, day):
        page = self.press(invoice.url, "Issue", {"Issue date": day})
        # The description does not promise that the draft's address outlives the draft.
        if self.owner.get(invoice.url).status == 404:
            invoice.url = page.url
        number = re.search(r"Number\s*:?\s*(INV-\d{4}-\d{4})", self.status(invoice, "Issued").text)
        need(number, "the issued invoice does not show 'Number: INV-YYYY-NNNN'")
        invoice.name = number.group(1)
        return invoice

    def invoice(self, day="2024-03-01", price="100.00", tax="0"):
        return self.issue(self.bill(self.done_job(price, tax)), day)

    def csv(self, url, header, by=None):
        page = self.open(url, by)
        need(page.headers.get_content_type() == "text/csv", f"{url} is not text/csv")
        rows = [r for r in csv.reader(io.StringIO(page.source, newline="")) if r]
        same(rows[:1], [header.split(",")], "header")
        return rows[1:]


def same(got, expected, what):
    need(got == expected, f"{what}: expected {expected}, got {got}")
