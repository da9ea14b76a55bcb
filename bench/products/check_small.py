"""Acceptance checks for small.md and small-change.md.

    python3 check_small.py http://127.0.0.1:PORT            before the change
    python3 check_small.py http://127.0.0.1:PORT --changed  after it

The first run also leaves a team with old topics in the product. Keep that DATABASE:
the migration checks (M.*) of --changed read that team and fail without it.
--changed also repeats the earlier checks, less what they said about Topic.
"""
import re
import sys
from urllib.parse import parse_qs, urljoin, urlsplit

from browser import Browser, Checks, Fail, Team, arguments, need, run, uniq

CHANGED = "--changed" in sys.argv
FIELD = "Tags" if CHANGED else "Topic"
check, change = Checks(), Checks()


def target():
    return "https://articles.example/" + uniq("p")


def link_form(title, url=None, topic=""):
    return {"URL": url or target(), "Title": title, **({FIELD: topic} if topic else {})}


class Link:
    def __init__(self, url, title):
        self.url, self.title = url, title


class Shelf(Team):
    def add(self, topic="", url=None, title=None, by=None):
        title = title or uniq("Title")
        return Link(self.create("links/new/", link_form(title, url, topic), by), title)

    def refused(self, url=None, title=None, topic=""):
        title = title or uniq("Bad")
        self.press("links/new/", "Save", link_form(title, url, topic))
        return title

    def votes(self, link, count):
        self.open(link.url).shows({"Votes": count})

    def vote(self, link, by):
        self.press(link.url, "Vote", by=by)


@check("1.1", "adding a link")
def _(t):
    url = target()
    link = t.add("Deep Work", url, "Tips <b>&</b> tricks", t.member)
    page = t.open(link.url).contains(link.title).shows({"Added by": t.member.email})
    need(any("read" in a.names and a.get("href") == url for a in page.links()), f"no link 'Read' to {url}")
    if not CHANGED:
        page.shows({"Topic": "Deep Work"})


@check("1.2", "URL and title limits")
def _(t):
    good = [t.add(url="http://articles.example/plain"), t.add(title=uniq("Long").ljust(120, "x"))]
    bad = [t.refused(url) for url in ("ftp://articles.example/file", "javascript:void(0)", "not a url")]
    long = t.refused(title=uniq("Over").ljust(121, "x"))
    t.open(good[1].url).contains(good[1].title)
    page = t.open("links/").lists(good[0].title, without=bad)
    need(long[:12] not in page.text, "a title of 121 characters was accepted")


@check("1.3", "duplicate URLs are refused")
def _(t):
    url = target()
    first = t.add(url=url)
    twins = [t.refused(url + tail) for tail in ("", "/", "#part", "/#part")]
    longer = t.add(url=url + "/more")
    t.open("links/").lists(first.title, longer.title, without=twins)


@check("1.4", "newest first" + ("" if CHANGED else ", and the topic filter"))
def _(t):
    a, b, c = t.add("Design"), t.add("Design systems"), t.add()
    page = t.open("links/").lists(c.title, b.title, a.title, ordered=True)
    page.follow(a.title).shows({"Added by": t.owner.email})
    if not CHANGED:
        t.open("links/?topic=dESIGN").lists(a.title, without=[b.title, c.title])


@check("1.5", "only the author and admins edit or delete")
def _(t):
    owners, own, other = t.add(), t.add(by=t.member), t.add(by=t.member)
    t.open(owners.url).follow("Edit link").form("Save").submit({"Title": uniq("No")}, by=t.member)
    t.form(owners.url, "Delete link").submit(by=t.member)
    for person in (t.member, t.admin):
        title = uniq("New")
        t.open(own.url, person).follow("Edit link").press("Save", {"Title": title})
        own.url = t.open("links/").lists(owners.title, title, without=[own.title]).href(title)
        own.title = title
    t.press(own.url, "Delete link", by=t.member)
    t.press(other.url, "Delete link", by=t.admin)
    t.open("links/").lists(owners.title, without=[own.title, other.title])


@check("1.6", "archiving")
def _(t):
    link, other = t.add(by=t.member), t.add()
    t.vote(link, t.owner)
    vote = t.form(link.url, "Vote", t.admin)
    t.form(link.url, "Archive").submit(by=t.member)
    t.open("links/").lists(link.title)
    t.press(link.url, "Archive", by=t.admin)
    t.open("links/").lists(other.title, without=[link.title])
    t.open("links/?archived=1").lists(link.title, without=[other.title])
    vote.submit()
    t.votes(link, 1)


@check("2.1", "one vote each")
def _(t):
    link = t.add()
    t.votes(link, 0)
    form = t.form(link.url, "Vote", t.member)
    for _ in range(2):
        form.submit()
        t.votes(link, 1)
    t.vote(link, t.admin)
    t.votes(link, 2)


@check("2.2", "removing one's own vote")
def _(t):
    link = t.add()
    t.vote(link, t.member)
    t.vote(link, t.admin)
    t.votes(link, 2)
    form = t.form(link.url, "Remove vote", t.member)
    for _ in range(2):
        form.submit()
        t.votes(link, 1)
    t.press(link.url, "Remove vote", by=t.admin)
    t.votes(link, 0)


@check("2.3", "no vote for one's own link")
def _(t):
    link = t.add()
    t.attempt(link.url, "Vote")
    t.form(link.url, "Vote", t.member).submit(by=t.owner)
    t.votes(link, 0)
    t.vote(link, t.member)
    t.votes(link, 1)


@check("2.4", "three votes at a time")
def _(t):
    links = [t.add() for _ in range(6)]
    forms = [t.form(link.url, "Vote", t.member) for link in links]
    for form in forms[:3]:
        form.submit()
    for i, (button, person) in enumerate([("Remove vote", t.member), ("Archive", t.owner), ("Delete link", t.owner)]):
        t.votes(links[i], 1)
        forms[i + 3].submit()
        t.votes(links[i + 3], 0)
        t.press(links[i].url, button, by=person)
        t.vote(links[i + 3], t.member)
        t.votes(links[i + 3], 1)


@check("2.5", "the top list")
def _(t):
    older, best, newer, none, archived = [t.add() for _ in range(5)]
    for link in (newer, best, older):
        t.vote(link, t.member)
    for link in (best, archived):
        t.vote(link, t.admin)
    t.press(archived.url, "Archive")
    t.open("top/").lists(best.title, older.title, newer.title, without=[none.title, archived.title], ordered=True)


@check("I.1", "other teams and visitors see nothing")
def _(t):
    link, other = t.add(), t.other()
    t.vote(link, t.member)
    for url in (link.url, t.open(link.url).href("Edit link"), t.home + "links/", t.home + "top/"):
        need(link.title in t.open(url).source, f"{url} does not show the link to its own team")
        other.owner.never_sees(url, link.title)
        other.owner.never_sees(t.moved(url, other), link.title)
        t.visitor().never_sees(url, link.title)


@check("I.2", "other teams change nothing")
def _(t):
    link, other = t.add(by=t.member), t.other()
    page = t.open(link.url)
    for form, values in [(page.form("Vote"), {}), (page.follow("Edit link").form("Save"), {"Title": uniq("No")}),
                         (page.form("Archive"), {}), (page.form("Delete link"), {})]:
        form.submit(values, by=other.owner)
        form.submit(values, by=other.owner, action=t.moved(form.action, other))
    t.open("links/").lists(link.title)
    t.votes(link, 0)


@check("I.3", "duplicates and the vote limit are per team")
def _(t):
    other, urls = t.other(), [target(), target()]
    for team in (t, other):
        for url in urls:
            link = team.add(url=url)
            team.vote(link, team.member)  # the same person, four times in all
            team.votes(link, 1)


# ---------------------------------------------------------------- The change

def tagged(page, *expected):
    """The page links exactly these tags, by name. A menu or sidebar may offer others."""
    found = {}
    for a in page.links():
        tag = parse_qs(urlsplit(a.get("href")).query).get("tag")
        if tag and not (a.up("aside") or a.up("nav")) or tag and a.text in expected:
            found[a.text] = tag[0]
    need(found == {tag: tag for tag in expected}, f"{page.path}: expected the tags {list(expected)}, saw {list(found)}")
    return page


@change("C.1", "tags are trimmed, lower case and distinct")
def _(t):
    need(not t.form("links/new/", "Save").field("Topic"), "the form still has Topic")
    tagged(t.open(t.add(" Deep Work ,CSS,, css").url), "deep work", "css")
    tagged(t.open(t.add().url))


@change("C.2", "at most five tags")
def _(t):
    five, six = t.add("aa, bb, cc, dd, ee, AA"), t.refused(topic="aa, bb, cc, dd, ee, ff")
    tagged(t.open(five.url), "aa", "bb", "cc", "dd", "ee")
    t.open("links/").lists(five.title, without=[six])


@change("C.3", "the tag filter")
def _(t):
    a, b, c, archived = t.add("java, c++"), t.add("javascript"), t.add("java"), t.add("java")
    t.press(archived.url, "Archive")
    t.open("links/?tag=java").lists(a.title, c.title, without=[b.title, archived.title])
    t.open(a.url).follow("c++").lists(a.title, without=[b.title, c.title])


@change("C.4", "editing tags")
def _(t):
    link = t.add("red, green")
    t.open(link.url).follow("Edit link").press("Save")
    tagged(t.open(link.url), "red", "green").follow("Edit link").press("Save", {"Tags": "Green, blue"})
    tagged(t.open(link.url), "green", "blue")
    t.open("links/?tag=red").lists(without=[link.title])


@change("C.5", "tags stay within the team")
def _(t):
    other = t.other()
    ours, theirs = t.add("shared"), other.add("shared")
    t.open("links/?tag=shared").lists(ours.title, without=[theirs.title])
    other.open("links/?tag=shared").lists(theirs.title, without=[ours.title])


OLD_EMAIL, OLD_TEAM = "shelfkeeper@example.com", "oldshelf"
OLD = {  # title: (topic before, tags after)
    "Oldsingle": ("Deep Work", ["deep work"]),
    "Oldmixed": ("Design / CSS, design,, Web", ["design", "css", "web"]),
    "Oldmany": ("One, one, Two/Three, Four, Five, Six, Seven", ["one", "two", "three", "four", "five"]),
    "Oldblank": ("", []),
    "Oldarchived": ("History/Web", ["history", "web"]),
}


class OldShelf(Shelf):
    """The team left by the run before the change, found again by logging in. Only read."""

    def __init__(self, base):
        self.owner = Browser(base)
        pages = [self.owner.enter("/accounts/login/", OLD_EMAIL)]
        need(self.owner.logged_in(), "no data from before the change: run once without --changed "
                                     "on the old product, and keep its database")
        pages += [self.owner.get(url) for url in ("/", "/teams/", "/teams/new/")]
        urls = [urljoin(p.url, href) for p in pages for href in [""] + [a.get("href") for a in p.links()]]
        homes = [m.group() + "/" for m in (re.match(r"/t/[^/]+", urlsplit(u).path) for u in urls) if m]
        self.home = (homes + [f"/t/{OLD_TEAM}/"])[0]

    def link(self, title):
        return self.open("links/?archived=1" if title == "Oldarchived" else "links/").follow(title)


def leave_old_data(base):
    owner = Browser(base)
    owner.enter("/accounts/login/", OLD_EMAIL)
    if owner.logged_in():
        OldShelf(base).link("Oldarchived")  # left by an earlier run; is it whole?
        return
    t = Shelf(base, owner=owner.sign_up(OLD_EMAIL), name=OLD_TEAM)
    links = {title: t.add(topic, "https://articles.example/" + title, title) for title, (topic, _) in OLD.items()}
    t.vote(links["Oldmixed"], t.member)
    t.vote(links["Oldarchived"], t.member)
    t.press(links["Oldarchived"].url, "Archive")
    OldShelf(base).link("Oldarchived")


@change("M.1", "old topics became tags")
def _(t):
    for title, (_, tags) in OLD.items():
        tagged(t.link(title), *tags)


@change("M.2", "old links are found by tag")
def _(t):
    t.open("links/?tag=web").lists("Oldmixed", without=["Oldsingle", "Oldmany", "Oldblank", "Oldarchived"])
    t.open("links/?tag=five").lists("Oldmany")
    t.open("links/?tag=six").lists(without=["Oldmany"])


@change("M.3", "old links, authors and votes survived")
def _(t):
    t.open("links/").lists("Oldblank", "Oldmany", "Oldmixed", "Oldsingle", without=["Oldarchived"], ordered=True)
    for title in OLD:
        t.link(title).shows({"Added by": OLD_EMAIL, "Votes": int(title in ("Oldmixed", "Oldarchived"))})
    t.open("top/").lists("Oldmixed", without=["Oldsingle", "Oldarchived"])


if __name__ == "__main__":
    base = arguments("--changed")
    if not CHANGED:
        try:
            leave_old_data(base)
        except Fail as error:
            print(f"NOTE could not leave data for the migration checks: {error}")
    run(check + change if CHANGED else check, lambda number: (OldShelf if number[0] == "M" else Shelf)(base))
