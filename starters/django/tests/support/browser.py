"""Drives the product by paths, labels and button texts, with cookies and CSRF protection."""

import re
from functools import cached_property
from urllib.parse import urljoin, urlsplit

from bs4 import BeautifulSoup
from django.test import Client

from tests.support.forms import Form, same, text_of, words


class Browser:
    """A path without a leading slash starts at `home`. Redirects within the product are followed."""

    def __init__(self, user=None, home="/", **request):
        self.user, self.home = user, home
        self.client = Client(enforce_csrf_checks=True, **request)
        if user:
            self.client.force_login(user)

    def get(self, path="", **query):
        return self.send("get", path, query)

    def post(self, path, /, **data):
        """Posts by field names, without the form: for what a page does not offer to this user."""
        data = {name: getattr(value, "pk", value) for name, value in data.items()}
        return self.send("post", path, {**data, "csrfmiddlewaretoken": self.token()})

    def follow(self, mail):
        """Opens the first link in a mail."""
        return self.get(urlsplit(re.search(r"https?://\S+", mail.body)[0])._replace(scheme="", netloc="").geturl())

    def token(self):
        page = self.get("/accounts/logout/" if self.user else "/accounts/login/")
        return page.html.find("input", {"name": "csrfmiddlewaretoken"})["value"]

    def send(self, method, path, data=None, follow=True):
        url = urljoin(self.home, path)
        page = Page(self, url, getattr(self.client, method)(url, data or None))
        target = urlsplit(urljoin(url, page.location))
        if follow and page.location and target.netloc in ("", "testserver"):
            return self.send("get", target._replace(scheme="", netloc="").geturl())
        return page


class Page:
    """`"text" in page` looks at the visible text."""

    def __init__(self, browser, url, response):
        self.browser, self.url, self.response = browser, url, response
        self.path = urlsplit(url).path
        self.status = response.status_code
        self.location = response.headers.get("Location", "")
        self.body = response.getvalue().decode(errors="replace")

    def __contains__(self, text):
        return words(text) in self.text

    def __repr__(self):
        return f"<{self.status} {self.path}: {self.text[:600]}>"

    @cached_property
    def html(self):
        return BeautifulSoup(self.body, "html.parser")

    @cached_property
    def text(self):
        return text_of(self.html.body) if "<body" in self.body else words(self.body)

    @property
    def errors(self):
        return [text_of(error) for error in self.html.select(".errorlist li, .flash.error")]

    @property
    def rows(self):
        return [text_of(row) for row in self.html.select("tbody tr")]

    def click(self, text, within=""):
        return self.browser.get(urljoin(self.url, self._find("a[href]", text, within)["href"]))

    def submit(self, button, values=None, /, within="", **more):
        """Fills fields by label or name (`due_date=` for "Due date") and presses the button."""
        pressed = self._find("form button, form [type=submit]", button, within)
        form = Form(pressed.find_parent("form"), self.url, pressed)
        return self.browser.send(form.method, form.action, form.data({**(values or {}), **more}))

    def _find(self, selector, text, within):
        """The first match in the main part, else anywhere. `within` is a text of its row, item or card."""
        candidates = self.html.select(selector)
        found = [tag for tag in candidates if same(text_of(tag) or tag.get("value", ""), text)]
        if within:
            boxes = ((tag, tag.css.closest("tr, li, article, section, .card")) for tag in found)
            found = [tag for tag, box in boxes if box and within in text_of(box)]
        assert found, f"No {text!r} among {[text_of(tag) for tag in candidates]} on {self!r}"
        return min(found, key=lambda tag: not tag.find_parent("main"))
