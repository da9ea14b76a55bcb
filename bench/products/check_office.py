"""The owner's checks of areas 1 to 6 of large.md."""
from browser import Mail, has, need, uniq
from firm import DAY, NEXT_DAY, WORKED, check, customer_form, entry, item_form, job_form, line, visit

# ---------------------------------------------------------------- 1. Customers

@check("1.1", "customer page and alphabetical list")
def _(t):
    c = t.customer(uniq("Cedar"), phone="5550142")
    a, b = t.customer(uniq("Alder"), ""), t.customer(uniq("birch"))
    t.open(c.url).contains(c.name, c.email, "5550142")
    t.open("customers/").lists(a.name, b.name, c.name, ordered=True).follow(c.name).contains(c.email)


@check("1.2", "malformed and duplicate emails are refused")
def _(t):
    first, bad, twin = t.customer(), uniq("Bad"), uniq("Twin")
    t.press("customers/new/", "Save", customer_form(bad, "not-an-email"))
    t.press("customers/new/", "Save", customer_form(twin, first.email.upper()))
    blank = [t.customer(email="").name for _ in range(2)]
    t.open("customers/").lists(first.name, *blank, without=[bad, twin])


@check("1.3", "editing a customer")
def _(t):
    c, name = t.customer(phone="5550142"), uniq("Renamed")
    t.open(c.url).follow("Edit customer").press("Save", {"Name": name})
    t.open("customers/").lists(name, without=[c.name]).follow(name).contains(c.email, "5550142")


@check("1.4", "customer search")
def _(t):
    a, b = t.customer(), t.customer()
    t.open("customers/?q=" + a.name[5:11].upper()).lists(a.name, without=[b.name])
    t.open("customers/?q=" + b.email[5:11].upper()).lists(b.name, without=[a.name])


@check("1.5", "archiving and restoring")
def _(t):
    c, other, title = t.customer(), t.customer(), uniq("Job")
    new_job = t.form("jobs/new/", "Save")
    t.form(c.url, "Archive").submit(by=t.member)
    t.open("customers/").lists(c.name)
    t.press(c.url, "Archive")
    t.open("customers/").lists(other.name, without=[c.name])
    t.open("customers/?archived=1").lists(c.name, without=[other.name])
    new_job.submit(job_form(c, title))
    t.press(c.url, "Restore")
    t.open("customers/").lists(c.name)
    job = t.job(c)
    t.open("jobs/").lists(job.name, without=[title])


@check("1.6", "the free plan's ten customers")
def _(t):
    old = t.customer()
    t.press(old.url, "Archive")
    restore, new = t.form(old.url, "Restore"), t.form("customers/new/", "Save")
    names, extra = [t.customer().name for _ in range(10)], uniq("Extra")
    new.submit(customer_form(extra))
    restore.submit()
    t.open("customers/").lists(*names, without=[extra, old.name])
    t.upgrade()
    t.customer(extra)
    t.press(old.url, "Restore")
    t.open("customers/").lists(extra, old.name, *names)


@check("1.7", "deleting only unused customers")
def _(t):
    unused, with_job, with_quote = t.customer(), t.customer(), t.customer()
    forms = [t.form(c.url, "Delete customer") for c in (with_job, with_quote)]
    t.job(with_job)
    t.quote(with_quote)
    for form in forms:
        form.submit()
    t.form(unused.url, "Delete customer").submit(by=t.member)
    t.open("customers/").lists(unused.name, with_job.name, with_quote.name)
    t.press(unused.url, "Delete customer")
    t.open("customers/").lists(with_job.name, without=[unused.name])
    t.open("customers/?archived=1").lists(without=[unused.name])


# ---------------------------------------------------------------- 2. Sites and equipment

@check("2.1", "adding a site")
def _(t):
    t.open(t.site().url).contains("12 Mill Lane", t.regular().name)


@check("2.2", "site names are unique per customer")
def _(t):
    site, other = t.site(), t.customer()
    t.press(t.regular().url, "Add site", {"Site name": site.name.upper(), "Address": "9 Twin Road"})
    page = t.open(t.regular().url)
    need(not any(has(a.text, site.name.upper()) for a in page.links()), "a second site of that name was added")
    page.follow(site.name).contains("12 Mill Lane")
    t.press(other.url, "Add site", {"Site name": site.name, "Address": "3 Other Street"})
    t.open(other.url).follow(site.name).contains("3 Other Street")


@check("2.3", "adding equipment")
def _(t):
    site = t.site()
    name = t.equip(site, serial="SN4471X")
    t.open("equipment/").row(name, "SN4471X", site.name)


@check("2.4", "serials are in capitals and unique")
def _(t):
    first, twin = t.equip(t.site(), serial="ab12cd"), t.equip(t.site(t.customer()), serial="Ab12Cd")
    t.open("equipment/").lists(without=[twin]).row(first, "AB12CD")


@check("2.5", "interval limits and next service")
def _(t):
    site = t.site()
    for last, months, due in [("2023-08-31", "6", "2024-02-29"), ("2024-01-15", "60", "2029-01-15"),
                              ("2023-01-31", "1", "2023-02-28")]:
        t.open(t.listed("equipment/", t.equip(site, last, months))).shows({"Next service": due})
    bad = [t.equip(site, months=m) for m in ("0", "61", "1.5")]
    t.open("equipment/").lists(without=bad)


@check("2.6", "equipment due by a date")
def _(t):
    site = t.site()
    on, after, early = t.equip(site, "2024-01-10", "6"), t.equip(site, "2024-01-11", "6"), t.equip(site, "2024-02-01", "1")
    t.open("equipment/?due=2024-07-10").lists(early, on, without=[after], ordered=True)


@check("2.7", "recording a service")
def _(t):
    url = t.listed("equipment/", t.equip(t.site(), "2024-01-10", "6"))
    for day in ("2024-08-05", "2024-08-04"):
        t.press(url, "Record service", {"Service date": day})
        t.open(url).shows({"Last serviced": "2024-08-05", "Next service": "2025-02-05"})


# ---------------------------------------------------------------- 3. Price list

@check("3.1", "price list in code order")
def _(t):
    c, a, b = t.item("1234.5", code="CC1"), t.item(code="AA1"), t.item(code="BB1")
    t.open("prices/").lists(a.name, b.name, c.name, ordered=True).row("CC1", c.name, "1234.50")


@check("3.2", "codes are unique")
def _(t):
    first, twin = t.item(code="FIX1"), uniq("Twin")
    t.press("prices/new/", "Save", item_form(twin, code="fix1"))
    t.open("prices/").lists(first.name, without=[twin])


@check("3.3", "price and tax limits")
def _(t):
    good, bad = [t.item("0.00", "0").name, t.item("99999.99", "100").name], []
    for price, tax in [("-0.01", "0"), ("100000.00", "0"), ("1.005", "0"), ("abc", "0"), ("5.00", "101"), ("5.00", "-1")]:
        bad.append(uniq("Bad"))
        t.press("prices/new/", "Save", item_form(bad[-1], price, tax))
    t.open("prices/").lists(*good, without=bad)


@check("3.4", "only admins change prices")
def _(t):
    item, name = t.item("17.00", by=t.admin), uniq("Item")
    t.form("prices/new/", "Save").submit(item_form(name), by=t.member)
    t.open(item.url).follow("Edit item").form("Save").submit({"Unit price": "1.00"}, by=t.member)
    t.form("prices/", "Raise prices").submit({"Percent": "10"}, by=t.member)
    t.open("prices/", t.member).lists(without=[name]).row(item.name, "17.00")


@check("3.5", "editing an item leaves existing lines alone")
def _(t):
    item, job = t.item("10.00", "10"), t.job()
    t.press(job.url, "Add line", line(item))
    t.open(item.url).follow("Edit item").press("Save", {"Unit price": "30.00", "Tax percent": "20"})
    t.open(job.url).shows({"Total": "11.00"})
    t.press(job.url, "Add line", line(item))
    t.open(job.url).shows({"Net": "40.00", "Tax": "7.00", "Total": "47.00"})


@check("3.6", "raising all prices")
def _(t):
    a, b = t.item("10.10"), t.item("200.00")
    for percent in ("51", "-5", "5"):
        t.press("prices/", "Raise prices", {"Percent": percent})
    page = t.open("prices/")
    page.row(a.name, "10.61")
    page.row(b.name, "210.00")


@check("3.7", "retired items stay off new lines")
def _(t):
    item, job = t.item("12.00"), t.job()
    t.press(job.url, "Add line", line(item))
    form = t.form(job.url, "Add line")
    t.press(item.url, "Retire")
    form.submit(line(item, "2"))
    t.open(job.url).shows({"Total": "12.00"})


# ---------------------------------------------------------------- 4. Jobs

@check("4.1", "job numbers and page")
def _(t):
    a, b = t.job(), t.job(by=t.member)
    t.status(a, "Open").contains("J-0001", a.name, t.regular().name)
    t.status(b, "Open").contains("J-0002", b.name)


@check("4.2", "start, then complete")
def _(t):
    job = t.job()
    t.attempt(job.url, "Complete")
    start = t.status(job, "Open").form("Start")
    start.submit()
    t.status(job, "In progress").press("Complete")
    t.status(job, "Done")
    start.submit()
    t.status(job, "Done")


@check("4.3", "cancelling a job")
def _(t):
    job, done, reason = t.job(), t.job(), uniq("Why")
    t.form(job.url, "Cancel job").submit({"Reason": reason}, by=t.member)
    t.press(job.url, "Cancel job", {"Reason": ""})
    t.status(job, "Open").press("Cancel job", {"Reason": reason})
    t.status(job, "Cancelled").contains(reason)
    form = t.form(done.url, "Cancel job")
    t.finish(done)
    form.submit({"Reason": reason})
    t.status(done, "Done")


@check("4.4", "lines are rounded one by one")
def _(t):
    a, b, job = t.item("4.09", "10"), t.item("10.05", "10"), t.job()
    for item, quantity in [(a, "0.5"), (b, "1"), (b, "0"), (b, "-1"), (b, "1.005")]:
        t.press(job.url, "Add line", line(item, quantity))
    t.open(job.url).shows({"Net": "12.10", "Tax": "1.22", "Total": "13.32"})  # 2.05 + 10.05; 0.21 + 1.01


@check("4.5", "closed jobs take nothing more")
def _(t):
    item, part = t.item("10.00"), t.part(5)
    for close in (t.finish, lambda job: t.press(job.url, "Cancel job", {"Reason": "Not needed"})):
        job, note = t.job(), uniq("Note")
        t.press(job.url, "Add line", line(item))
        page = t.open(job.url)
        close(job)
        page.press("Add line", line(item))
        page.press("Book visit", visit(t.owner, "09:00", "10:00"))
        page.press("Log time", entry(30, note))
        page.press("Use part", {"Part": part.name, "Units": 1})
        t.open(job.url).shows({"Total": "10.00"})
        t.day().lists(without=["J-0001", "J-0002"])
        t.open("time/").lists(without=[note])
        t.open(part.url).shows({"On hand": 5})


@check("4.6", "completion mails the customer")
def _(t):
    job = t.job()
    t.press(job.url, "Start")
    mail = Mail(t.owner)
    t.press(job.url, "Complete")
    mail.expect(t.regular().email, "J-0001", job.name)
    t.finish(t.job(t.customer(email="")))


@check("4.7", "job list order and filters")
def _(t):
    low, first, urgent, second = [t.job(priority=p) for p in ("Low", "Normal", "Urgent", "Normal")]
    t.open("jobs/").lists(urgent.name, first.name, second.name, low.name, ordered=True).row("J-0003", urgent.name)
    t.finish(first)
    t.open("jobs/?status=done").lists(first.name, without=[low.name, urgent.name, second.name])
    t.open("jobs/?status=open").lists(low.name, urgent.name, second.name, without=[first.name])


# ---------------------------------------------------------------- 5. Schedule

@check("5.1", "a day's schedule")
def _(t):
    t.book(t.job(), t.owner, "13:00", "14:30")
    t.book(t.job(), t.owner, "08:15", "09:00")
    t.book(t.job(), t.owner, "10:00", "11:00", NEXT_DAY)
    t.day().lists("J-0002", "J-0001", without=["J-0003"], ordered=True).row("J-0001", t.owner.email, "13:00", "14:30")


@check("5.2", "visit hours")
def _(t):
    bad = t.job()
    for start, end in [("10:00", "10:00"), ("12:00", "11:00"), ("05:45", "07:00"), ("19:00", "20:15")]:
        t.book(bad, t.owner, start, end)
    t.book(t.job(), t.owner, "06:00", "20:00", NEXT_DAY)
    t.day().lists(without=["J-0001"])
    t.day(NEXT_DAY).lists("J-0002")


@check("5.3", "no double booking")
def _(t):
    member, (first, clash, after, beside) = t.member, [t.job() for _ in range(4)]
    t.book(first, t.owner, "09:00", "11:00")
    for start, end in [("10:30", "12:00"), ("08:00", "09:30"), ("09:30", "10:00"), ("08:00", "12:00")]:
        t.book(clash, t.owner, start, end)
    t.book(after, t.owner, "11:00", "12:00")
    t.book(beside, member, "09:00", "11:00")
    t.day().lists("J-0001", "J-0003", "J-0004", without=["J-0002"])


@check("5.4", "booking mails the technician")
def _(t):
    member, job = t.member, t.job()
    mail = Mail(t.owner)
    t.book(job, member, "09:45", "11:00")
    mail.expect(member.email, job.name, DAY, "09:45")


@check("5.5", "admins book and remove visits")
def _(t):
    member, first, second = t.member, t.job(), t.job()
    t.book(first, member, "09:00", "10:00")
    t.form(second.url, "Book visit").submit(visit(member, "14:00", "15:00"), by=member)
    page = t.day().lists(without=["J-0002"])
    remove = page.form("Remove", within=page.row("J-0001"))
    remove.submit(by=member)
    t.day().lists("J-0001")
    remove.submit()
    t.book(second, member, "09:00", "10:00")
    t.day().lists("J-0002", without=["J-0001"])


@check("5.6", "my own visits")
def _(t):
    member = t.member
    t.book(t.job(), member, "09:00", "10:00")
    t.book(t.job(), t.owner, "09:00", "10:00")
    t.open("schedule/mine/?date=" + DAY, member).lists("J-0001", without=["J-0002"])
    t.open("schedule/mine/?date=" + DAY).lists("J-0002", without=["J-0001"])


@check("5.7", "cancelling removes the visits")
def _(t):
    job = t.job()
    t.book(job, t.owner, "09:00", "10:00")
    t.day().lists("J-0001")
    t.press(job.url, "Cancel job", {"Reason": "Not needed"})
    t.book(t.job(), t.owner, "09:00", "10:00")
    t.day().lists("J-0002", without=["J-0001"])


# ---------------------------------------------------------------- 6. Time entries

@check("6.1", "logging time")
def _(t):
    note = t.log(t.job(), 37)
    t.open("time/").row("J-0001", t.owner.email, WORKED, "37", note)


@check("6.2", "1 to 720 whole minutes")
def _(t):
    job = t.job()
    bad = [t.log(job, m) for m in ("0", "-5", "721", "7.5")]
    good = [t.log(job, m, "2024-05-15") for m in (1, 720)]
    t.open("time/").lists(*good, without=bad)


@check("6.3", "960 minutes per person and date")
def _(t):
    a, b = t.job(), t.job()
    first, over, exact = t.log(a, 601), t.log(b, 360), t.log(b, 359)
    others = [t.log(b, 60, "2024-05-15"), t.log(b, 60, by=t.member)]
    t.open("time/").lists(first, exact, *others, without=[over])


@check("6.4", "billable minutes")
def _(t):
    job = t.job()
    for minutes in (1, 16, 30):
        t.log(job, minutes)
    t.log(job, 50, free=True)
    t.open(job.url).shows({"Billable minutes": 75})


@check("6.5", "hourly rate and labour")
def _(t):
    job = t.job()
    for _ in range(3):
        t.log(job, 15)
    t.form("rates/", "Save").submit({"Hourly rate": "1.00"}, by=t.member)
    t.open(job.url).shows({"Labour": "45.00"})
    t.press("rates/", "Save", {"Hourly rate": "50.06"})
    t.open(job.url).shows({"Labour": "37.55"})  # 37.545; entry by entry it would be 37.56


@check("6.6", "members see only their own time")
def _(t):
    job = t.job()
    owners, members = t.log(job, 20), t.log(job, 25, by=t.member)
    t.open("time/", t.member).lists(members, without=[owners])
    t.open("time/", t.admin).lists(members, owners)


@check("6.7", "deleting time until the job closes")
def _(t):
    job = t.job()
    gone, kept = t.log(job, 30), t.log(job, 45)
    page = t.open("time/")
    page.press("Delete", within=page.row(gone))
    page = t.open("time/").lists(kept, without=[gone])
    t.finish(job)
    page.press("Delete", within=page.row(kept))
    t.open("time/").lists(kept)
    t.open(job.url).shows({"Billable minutes": 45})
