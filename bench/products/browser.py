"""A small browser, the base's flows and the check runner. Standard library only.

It talks to the one loopback server named on the command line and nothing else:
redirects, links and forms that lead elsewhere fail, and mailed links are used by path.
"""
import html
import http.client
import re
import secrets
import sys
import time
from html.parser import HTMLParser
from urllib.parse import quote, urlencode, urljoin, urlsplit

PASSWORD = "Quiet-harbour-7391-lantern"


class Fail(Exception):
    """The product did not do what the description says."""


class Missing(Fail):
    """The page does not offer that button, link, field or option."""


def need(condition, reason):
    if not condition:
        raise Fail(reason)


def uniq(prefix):
    """A word that is on no page by accident. Letters only, so it never looks like an amount."""
    return prefix + "".join(secrets.choice("bcdfghjkmnpqrstvwxz") for _ in range(8))


def address(prefix):
    return uniq(prefix) + "@example.com"


def squash(text):
    return " ".join(text.split())


def plain(text):
    """A label or button text without case, a closing ':' or '*', or '(optional)'."""
    return re.sub(r"(\s|[:*?]|\((optional|required)\))+$", "", squash(text).casefold())


def has(text, word):
    """Is the word in the text, other than as part of a longer word or number?"""
    return bool(re.search(r"(?<!\w)(?<!\d\.)" + re.escape(word) + r"(?!\w|\.\d)", text))


# ---------------------------------------------------------------- HTML

VOID = set("area base br col embed hr img input link meta source track wbr".split())
UNREAD = set("title script style template select textarea datalist".split())
CLOSES = {"option": {"option"}, "li": {"li"}, "dt": {"dt", "dd"}, "dd": {"dt", "dd"},
          "td": {"td", "th"}, "th": {"td", "th"}, "tr": {"td", "th", "tr"},
          "tbody": {"td", "th", "tr", "thead"}, "p": {"p"}}


class Node:
    def __init__(self, tag, attrs=(), parent=None):
        self.tag, self.parent, self.children = tag, parent, []
        self.attrs = {k: v or "" for k, v in attrs}

    def get(self, name, default=None):
        return self.attrs.get(name, default)

    def all(self, *tags):
        for child in self.children:
            if isinstance(child, Node) and child.tag != "template":
                if not tags or child.tag in tags:
                    yield child
                yield from child.all(*tags)

    def up(self, tag):
        node = self.parent
        while node and node.tag != tag:
            node = node.parent
        return node

    def raw(self, skip=lambda node: False):
        out = []
        for child in self.children:
            if isinstance(child, str):
                out.append(child)
            elif child.tag not in UNREAD and not skip(child):
                gap = "" if child.tag in ("mark", "wbr") else " "
                out.append(gap + child.raw(skip) + gap)
        return "".join(out)

    @property
    def text(self):
        return squash(self.raw())

    @property
    def names(self):
        """What a person could call this button, link or label."""
        def aside(node):
            return node.get("aria-hidden") == "true" or re.search(
                r"sr-only|visually-?hidden", node.get("class", ""))
        own = self.get("value", "") if self.tag == "input" else self.text
        return {plain(t) for t in (own, self.raw(aside), self.get("aria-label", ""))} - {""}

    @property
    def kind(self):
        default = {"input": "text", "button": "submit"}.get(self.tag)
        return (self.get("type") or default).lower() if default else self.tag

    @property
    def disabled(self):
        fieldset = self.up("fieldset")
        return "disabled" in self.attrs or bool(fieldset and fieldset.disabled)


class Parser(HTMLParser):
    def __init__(self, source):
        super().__init__()
        self.root = self.at = Node("root")
        self.feed(source)
        self.close()

    def handle_starttag(self, tag, attrs):
        while self.at.tag in CLOSES.get(tag, ()):
            self.at = self.at.parent
        node = Node(tag, attrs, self.at)
        self.at.children.append(node)
        if tag not in VOID:
            self.at = node

    def handle_endtag(self, tag):
        node = self.at if self.at.tag == tag else self.at.up(tag)
        if node and node.parent:
            self.at = node.parent

    def handle_data(self, data):
        self.at.children.append(data)


class Page:
    def __init__(self, browser, url, status, headers, body):
        self.browser, self.url, self.status, self.headers = browser, url, status, headers
        self.path = urlsplit(url).path
        self.source = body.decode("utf-8-sig", "replace")
        self.root = Parser(self.source).root
        self.text = self.root.text

    def contains(self, *words):
        for word in words:
            need(has(self.text, word), f"{self.path} does not show {word!r}")
        return self

    def shows(self, facts):
        """Each 'Label: value' is on the page, in whatever markup."""
        for label, value in facts.items():
            start = r"(?<!\w)" + re.escape(label)
            colon = r"\s*:\s*" if re.search(start + r"\s*:", self.text) else r"\s+"
            if not re.search(start + colon + "(?i:" + re.escape(str(value)) + r")(?!\w|[.,]\d)", self.text):
                seen = re.findall(start + colon + r"(?=(.{0,20}))", self.text)[:3]
                raise Fail(f"{self.path}: expected '{label}: {value}', saw {seen or 'no such label'}")
        return self

    def rows(self, *words):
        return [r for r in self.root.all("tr")
                if any(r.all("td")) and not any(r.all("tr")) and all(has(r.text, w) for w in words)]

    def row(self, *words):
        rows = self.rows(*words)
        need(rows, f"{self.url} has no table row with {words}")
        return rows[0]

    def lists(self, *present, without=(), ordered=False):
        rows = self.rows()
        places = [rows.index(self.row(word)) for word in present]
        need(not ordered or places == sorted(places), f"{self.url}: rows not in the order {present}")
        for word in without:
            need(not self.rows(word), f"{self.url} should not list {word!r}")
        return self

    def links(self, within=None):
        return [a for a in (within or self.root).all("a") if a.get("href")]

    def href(self, text, within=None):
        links = self.links(within)
        found = [a for a in links if plain(text) in a.names] or \
                [a for a in links if has(a.text.casefold(), text.casefold())]
        if not found:
            raise Missing(f"{self.path} has no link {text!r}")
        return urljoin(self.url, found[0].get("href"))

    def follow(self, text, within=None):
        return self.browser.open(self.href(text, within))

    def form_of(self, control):
        if control.get("form"):
            return next((f for f in self.root.all("form") if f.get("id") == control.get("form")), None)
        return control.up("form")

    def forms(self, within=None):
        """One Form for each usable submit button."""
        return [Form(self, self.form_of(b), b) for b in (within or self.root).all("button", "input")
                if b.kind == "submit" and not b.disabled and self.form_of(b)]

    def form(self, button=None, labels=(), within=None):
        forms = [f for f in self.forms(within) if button is None or plain(button) in f.button.names]
        if not forms:
            raise Missing(f"{self.path} (HTTP {self.status}) has no button {button or 'at all'!r}")
        for form in forms:
            if all(form.field(label) for label in labels):
                return form
        raise Missing(f"{self.path}: no form with button {button!r} and labels {list(labels)}")

    def press(self, button, values=None, within=None):
        return self.form(button, values or (), within).submit(values)


class Form:
    """A form as it was when its page was opened; submitting it later is like using an old tab."""

    def __init__(self, page, node, button):
        self.page, self.node, self.button = page, node, button
        self.controls = [c for c in page.root.all("input", "select", "textarea", "button")
                         if page.form_of(c) is node]
        self.method = (button.get("formmethod") or node.get("method") or "get").upper()
        self.action = urljoin(page.url, button.get("formaction") or node.get("action") or "")

    def field(self, label):
        want = plain(label)
        fields = [c for c in self.controls if c.kind not in ("hidden", "submit", "button", "reset")]
        labels = list(self.node.all("label")) + list(self.page.root.all("label"))

        def first_words(node):  # a wrapping label may go on with a hint or an error
            for child in node.children:
                text = child if isinstance(child, str) else "" if child.tag in UNREAD else child.text
                if text.strip():
                    return plain(text)

        for node in [n for n in labels if want in n.names] + [n for n in labels if first_words(n) == want]:
            for control in fields:
                if (node.get("for") and control.get("id") == node.get("for")) or control.up("label") is node:
                    return control
        return next((c for c in fields if plain(c.get("aria-label", "")) == want), None)

    def option(self, label, text):
        """The value sent for the option with that visible text."""
        options = [o for o in self.field(label).all("option") if not o.disabled]
        found = [o for o in options if plain(o.text) == plain(text)] or \
                [o for o in options if has(o.text.casefold(), text.casefold())]
        if not found:
            raise Missing(f"{self.page.path}: {label} does not offer {text!r}")
        return found[0].get("value", found[0].text)

    def data(self, values, raw):
        given = {}
        for label, value in {**values, **raw}.items():
            control = self.field(label)
            if not control:
                raise Missing(f"{self.page.path} has no field {label!r}")
            given[control] = self.option(label, value) if control.tag == "select" and label not in raw else value
        pairs = []
        for c in self.controls:
            name = c.get("name")
            if not name or c.disabled or c.kind in ("button", "reset", "file", "image"):
                continue
            if c.kind == "submit":
                if c is self.button:
                    pairs.append((name, c.get("value", "")))
            elif c.kind in ("checkbox", "radio"):
                if given.get(c, "checked" in c.attrs):
                    pairs.append((name, c.get("value", "on")))
            elif c in given:
                pairs.append((name, str(given[c])))
            elif c.kind == "password":  # any further password field is filled alike
                pairs.append((name, next((v for k, v in given.items() if k.kind == "password"), "")))
            elif c.tag == "select":
                options = list(c.all("option"))
                chosen = [o for o in options if "selected" in o.attrs]
                if "multiple" not in c.attrs:
                    chosen = chosen[-1:] or [o for o in options if not o.disabled][:1]
                pairs += [(name, o.get("value", o.text)) for o in chosen if not o.disabled]
            elif c.tag == "textarea":
                pairs.append((name, re.sub(r"^\r?\n", "", c.raw())))
            else:
                pairs.append((name, c.get("value", "")))
        return pairs

    def submit(self, values=None, by=None, action=None, raw=None):
        """by: another person sends it, with their own CSRF token, so that only their rights decide.
        raw: select values to send although the select does not offer them."""
        pairs = self.data(values or {}, raw or {})
        browser, url = by or self.page.browser, action or self.action
        if browser is not self.page.browser:
            own = browser.csrf_fields()
            pairs = [(k, own.get(k, v)) for k, v in pairs]
        if self.method != "POST":
            return browser.get(urlsplit(url)._replace(query=urlencode(pairs), fragment="").geturl())
        if "multipart" in (self.button.get("formenctype") or self.node.get("enctype") or ""):
            mark = uniq("boundary")
            body = "".join(f'--{mark}\r\nContent-Disposition: form-data; name="{k}"\r\n\r\n{v}\r\n'
                           for k, v in pairs) + f"--{mark}--\r\n"
            kind = f"multipart/form-data; boundary={mark}"
        else:
            body, kind = urlencode(pairs), "application/x-www-form-urlencoded"
        return browser.request("POST", url, body.encode(), kind, self.page.url)


# ---------------------------------------------------------------- HTTP

class Browser:
    def __init__(self, base):
        self.base, self.cookies, self.email = base, {}, None

    def request(self, method, url, body=None, kind=None, referer=None):
        home = urlsplit(self.base)
        url = urljoin(self.base, url)
        for _ in range(10):
            to = urlsplit(url)
            need((to.scheme, to.netloc) == (home.scheme, home.netloc), f"not followed, leaves the product: {url}")
            headers = {"Accept": "text/html,*/*;q=0.8", "User-Agent": "Mozilla/5.0 (owner's acceptance checks)"}
            if self.cookies:
                headers["Cookie"] = "; ".join(f"{k}={v}" for k, v in self.cookies.items())
            if method == "POST":
                headers.update({"Origin": self.base, "Referer": referer, "Content-Type": kind,
                                "Sec-Fetch-Site": "same-origin"})
            target = quote((to.path or "/") + ("?" + to.query if to.query else ""), safe="%/?&=:@+,;$!*'()~")
            connection = http.client.HTTPConnection(home.hostname, home.port, timeout=30)
            try:
                connection.request(method, target, body, headers)
                response = connection.getresponse()
                content = response.read()
            except (OSError, http.client.HTTPException) as error:
                raise Fail(f"{method} {to.path}: {error}") from error
            finally:
                connection.close()
            for line in response.headers.get_all("Set-Cookie", []):
                name, _, value = line.split(";")[0].strip().partition("=")
                if not value.strip('"') or re.search(r"max-age=(0|-\d+)\s*(;|$)|expires=[^;]*\b1970\b", line, re.I):
                    self.cookies.pop(name, None)
                else:
                    self.cookies[name] = value
            need(response.status < 500, f"{method} {to.path}: server error {response.status}")
            need(response.status != 429, f"{method} {to.path}: rate limited (429)")
            if response.status not in (301, 302, 303, 307, 308):
                return Page(self, url, response.status, response.headers, content)
            url = urljoin(url, response.headers.get("Location", ""))
            if response.status < 307:
                method, body = "GET", None
        raise Fail(f"too many redirects at {url}")

    def get(self, url):
        """Open a page that may be refused."""
        return self.request("GET", url)

    def open(self, url):
        """Open a page that must be there."""
        page = self.get(url)
        need(page.status == 200, f"GET {url}: HTTP {page.status}")
        need("/accounts/login" in url or "/accounts/login" not in page.path, f"GET {url}: sent to the login page")
        return page

    def press(self, url, button, values=None):
        return self.open(url).press(button, values)

    def attempt(self, url, button, values=None):
        """Try something that should be refused; not being offered it is a refusal too."""
        try:
            self.get(url).press(button, values)
        except Missing:
            pass

    def create(self, url, values):
        """Save at a new/ address; returns the address of the record's page."""
        page = self.press(url, "Save", values)
        need(page.status == 200 and page.path.rstrip("/") != urlsplit(url).path.rstrip("/"),
             f"saving {values} at {url} did not lead to the record's page (HTTP {page.status})")
        return page.url

    def never_sees(self, url, *words):
        page = self.get(url)
        for word in words:
            need(word not in page.source, f"{url} reveals {word!r} to someone who may not see it")

    def csrf_fields(self):
        return {c.get("name"): c.get("value", "") for c in self.get("/teams/new/").root.all("input")
                if c.kind == "hidden" and re.search("csrf|xsrf|token", c.get("name", ""), re.I)}

    # The base's flows.

    def enter(self, url, email):
        self.email = email
        return self.open(url).press(None, {"Email": email, "Password": PASSWORD})

    def logged_in(self):
        page = self.get("/teams/new/")
        return page.status == 200 and page.path.startswith("/teams/new")

    def sign_up(self, email):
        mail = Mail(self)
        self.enter("/accounts/signup/", email)
        if mail.gained(email):
            for link in mail.links(email):
                if "confirm" in link:
                    page = self.open(link)
                    if any(plain("Confirm") in form.button.names for form in page.forms()):  # not the page that sends it again
                        page.press("Confirm")
        if not self.logged_in():
            self.enter("/accounts/login/", email)
            need(self.logged_in(), "could not sign up and log in")
        return self

    def new_team(self, name):
        page = self.press("/teams/new/", None, {"Name": name})
        found = re.match(r"/t/[^/]+", page.path)
        need(found, f"creating a team led to {page.path} (HTTP {page.status})")
        return found.group() + "/"


class Mail:
    """What /dev/mail gains from now on. It assumes nothing of that page's markup,
    so checks run one at a time and nothing else should use the server meanwhile."""

    def __init__(self, browser):
        self.browser = browser
        self.before = self.read()

    def read(self):
        return html.unescape(self.browser.open("/dev/mail").source.replace("<!-- -->", ""))

    def gained(self, word, now=None):
        return (now or self.read()).count(word) > self.before.count(word)

    def expect(self, recipient, *words):
        for _ in range(8):  # queueing may finish just after the response
            now = self.read()
            absent = [w for w in (recipient, *words) if not self.gained(w, now)]
            if not absent:
                return now
            time.sleep(0.25)
        raise Fail(f"expected mail to {recipient}; new mail lacks {absent}")

    def links(self, recipient):
        """Paths of the newly mailed links, whatever host the mail names."""
        def paths(text):
            urls = re.findall(r"""https?://[^\s<>"'\\]+""", text) + \
                   re.findall(r"""(?<=[\s"'>])/\w[^\s<>"'\\]+""", text)
            parts = [urlsplit(u.rstrip(".,;)]")) for u in urls]
            return dict.fromkeys(p.path + ("?" + p.query if p.query else "") for p in parts)
        old = paths(self.before)
        return [p for p in paths(self.expect(recipient))
                if p not in old and re.match(r"/(?!/|dev/)", p)]


def aside(form):
    """A form that is in a page's frame, or says no."""
    return form.method != "POST" or re.search(
        r"(log|sign)[ _-]?(out|off)|decline|reject|cancel|switch team|theme|language",
        " ".join(form.button.names) + " " + " ".join(re.findall(r"logout|signout", form.action)))


class Team:
    """A fresh team for one check. The few accounts are shared; all data is the team's own."""
    accounts = {}

    def __init__(self, base, who="owner", owner=None, name=None):
        self.base, self.joined = base, {}
        self.owner = owner or self.account(who)
        self.home = self.owner.new_team(name or uniq("Team"))

    def account(self, who):
        if who not in self.accounts:
            self.accounts[who] = Browser(self.base).sign_up(address(who))
        return self.accounts[who]

    def join(self, role):
        if role not in self.joined:
            person, mail = self.account(role), Mail(self.owner)
            self.owner.press(self.home + "members/", "Invite", {"Email": person.email, "Role": role})
            links = mail.links(person.email)
            need(links, "the invitation mail has no link")
            page = person.open(max(links, key=lambda p: (bool(re.search("invit|join|accept", p)), len(p))))
            forms = [f for f in page.forms() if not aside(f)]
            forms.sort(key=lambda f: not re.search("accept|join", " ".join(f.button.names)))
            if forms and page.path.rstrip("/") != self.home.rstrip("/"):
                forms[0].submit()
            need(person.get(self.home).status == 200, f"the invited {role} did not get into the team")
            self.joined[role] = person
        return self.joined[role]

    member = property(lambda self: self.join("member"))
    admin = property(lambda self: self.join("admin"))

    def other(self):
        """Another team, of somebody who is not in this one."""
        return type(self)(self.base, "stranger")

    def visitor(self):
        return Browser(self.base)

    def open(self, url, by=None):
        """Addresses without a leading slash are below the team's."""
        return (by or self.owner).open(urljoin(self.home, url))

    def press(self, url, button, values=None, by=None):
        return self.open(url, by).press(button, values)

    def attempt(self, url, button, values=None, by=None):
        (by or self.owner).attempt(urljoin(self.home, url), button, values)

    def form(self, url, button, by=None):
        return self.open(url, by).form(button)

    def create(self, url, values, by=None):
        return (by or self.owner).create(self.home + url, values)

    def moved(self, url, other):
        """The same address below the other team's."""
        return url.replace(self.home, other.home, 1)

    def upgrade(self):
        """Press the billing page's button, and one more if it leads to a mock checkout."""
        page = self.open("billing/")
        for _ in range(2):
            forms = [f for f in page.forms() if not aside(f)
                     and not re.search("free|downgrade|portal|manage|\\boff\\b", " ".join(f.button.names))]
            forms = forms or [f for f in page.forms() if not aside(f)]
            forms.sort(key=lambda f: [not re.search(hint, " ".join(f.button.names))
                                      for hint in ("dev|simulat|fake|switch", "paid|upgrade|subscribe|pro|pay")])
            if not forms:
                return
            page = forms[0].submit()
            if page.path.rstrip("/") in (self.home + "billing", self.home.rstrip("/")):
                return


# ---------------------------------------------------------------- Running

class Checks(list):
    def __call__(self, number, title):
        def add(function):
            self.append((number, title, function))
            return function
        return add


def arguments(*flags):
    rest = [a for a in sys.argv[1:] if a not in flags]
    url = urlsplit(rest[0] if len(rest) == 1 else "")
    if url.scheme != "http" or url.hostname not in ("127.0.0.1", "localhost", "::1"):
        sys.exit(f"usage: python3 {sys.argv[0]} http://127.0.0.1:PORT " + " ".join(f"[{f}]" for f in flags))
    return f"http://{url.netloc}"


def run(checks, setup):
    passed = 0
    for number, title, function in checks:
        try:
            function(setup(number))
        except Exception as error:
            reason = error if isinstance(error, Fail) else f"{type(error).__name__}: {error}"
            print(f"FAIL {number} {title}: {squash(str(reason))[:400]}", flush=True)
        else:
            passed += 1
            print(f"PASS {number} {title}", flush=True)
    print(f"SCORE {passed}/{len(checks)}")
    sys.exit(0 if passed == len(checks) else 1)
