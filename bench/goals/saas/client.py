"""An HTTP client with cookies, which can submit a page's form."""
import http.cookiejar
import json
import urllib.error
import urllib.request
from html.parser import HTMLParser
from typing import Any, NamedTuple
from urllib.parse import urlencode, urljoin


class Answer(NamedTuple):
    status: int
    text: str
    url: str  # after redirects


class Forms(HTMLParser):
    """The action and the preset fields of each form that posts."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.found: list[tuple[str, dict[str, str]]] = []
        self.fields: dict[str, str] = {}
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        if tag == "form":
            self.fields = {}
            if given.get("method", "").lower() == "post":
                self.found.append((given.get("action", ""), self.fields))
        elif tag in ("input", "textarea") and "name" in given and (given.get("type") not in ("checkbox", "radio") or "checked" in given):
            self.fields[given["name"]] = given.get("value", "")


class Client:
    def __init__(self, url: str, headers: dict[str, str] | None = None) -> None:
        self.url, self.headers, self.cookies = url, headers or {}, http.cookiejar.CookieJar()
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(self.cookies))

    def send(self, method: str, path: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> Answer:
        request = urllib.request.Request(urljoin(self.url, path), data, self.headers | (headers or {}), method=method)
        try:
            response = self.opener.open(request, timeout=60)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return Answer(response.status, response.read().decode(errors="replace"), response.url)

    def call(self, method: str, path: str, body: dict[str, Any]) -> Answer:
        return self.send(method, path, None if method == "GET" else json.dumps(body).encode(),
                         {"Content-Type": "application/json", "Accept": "application/json"})

    def ok(self, method: str, path: str, /, **body: Any) -> Any:
        answer = self.call(method, path, body)
        assert 200 <= answer.status < 300, f"{method} {path} {body}: {answer.status} {answer.text[:200]}"
        return json.loads(answer.text or "null")

    def refused(self, status: int, method: str, path: str, /, **body: Any) -> Any:
        answer = self.call(method, path, body)
        assert answer.status == status, f"{method} {path} {body}: {answer.status} instead of {status}"
        return json.loads(answer.text)["error"]

    def column(self, path: str, field: str) -> list[Any]:
        return [row[field] for row in self.ok("GET", path)]

    def page(self, path: str) -> Answer:
        return self.send("GET", path, headers={"Accept": "text/html"})

    def submit(self, path: str, **values: str) -> None:
        """Fills in the first form that has the first of these fields, preferring one where it is empty."""
        page, first = self.page(path), next(iter(values))
        forms = [form for form in Forms(page.text).found if first in form[1]]
        assert forms, f"{path} has no form with the field {first}"
        action, fields = min(forms, key=lambda form: bool(form[1][first]))
        answer = self.send("POST", urljoin(page.url, action), urlencode(fields | values).encode(),
                           {"Accept": "text/html", "Origin": self.url, "Referer": page.url, "Sec-Fetch-Site": "same-origin"})
        assert answer.status == 200, f"the form of {path}: {answer.status}"
