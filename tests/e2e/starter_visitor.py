"""A starter as its users meet it: a browser without JavaScript, and their mail server."""
import email
import email.policy
import html
import http.cookiejar
import re
import socketserver
import ssl
import threading
import urllib.error
import urllib.parse
import urllib.request
from html.parser import HTMLParser
from pathlib import Path


def local(address: str) -> str:
    return re.sub(r"^https?://[^/]*", "", address)


class Page(HTMLParser):
    def __init__(self, response) -> None:
        super().__init__()
        self.url, self.status, self.headers = response.url, response.status, response.headers
        self.path = urllib.parse.urlsplit(self.url).path
        self.body = response.read().decode(errors="replace")
        self.forms: list[dict] = []
        self.stylesheets: list[str] = []
        self.links: list[str] = []
        self.text = " ".join(html.unescape(re.sub(r"(?s)<script.*?</script>|<!--.*?-->|<[^>]*>", " ", self.body)).split())
        self._label: dict | None = None
        self._button: dict | None = None
        self._select: dict | None = None
        if self.headers.get_content_type() == "text/html":
            self.feed(self.body)

    def buttons(self, pattern: str) -> list[str]:
        return [form["button"]["text"] for form in self.forms if form["button"] and re.match(pattern, form["button"]["text"], re.I)]

    def handle_starttag(self, tag: str, attrs: list) -> None:
        attributes = dict(attrs)
        if tag == "link" and attributes.get("rel") == "stylesheet":
            self.stylesheets.append(attributes["href"])
        elif tag == "a" and "href" in attributes:
            self.links.append(attributes["href"])
        elif tag == "form":
            self.forms.append({"action": attributes.get("action") or "", "inputs": [], "labels": [], "button": None})
        elif tag == "label" and self.forms:
            self._label = {"for": attributes.get("for"), "text": ""}
            self.forms[-1]["labels"].append(self._label)
        elif tag == "button" and self.forms:
            self._button = attributes | {"text": ""}
            self.forms[-1]["button"] = self.forms[-1]["button"] or self._button
        elif tag == "option" and self._select and ("selected" in attributes or "value" not in self._select):
            self._select["value"] = attributes.get("value")
        elif tag in ("input", "select") and self.forms and "name" in attributes:
            self._select = attributes if tag == "select" else None
            attributes.setdefault("id", attributes["name"])
            self.forms[-1]["inputs"].append(attributes)
            if self._label:
                self._label["for"] = attributes["id"]

    def handle_data(self, data: str) -> None:
        if element := self._button or self._label:
            element["text"] += data

    def handle_endtag(self, tag: str) -> None:
        if tag == "label":
            self._label = None
        elif tag == "button" and self._button:
            self._button["text"] = " ".join(self._button["text"].split())
            self._button = None


class _SameSite(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, request, body, code, message, headers, url):
        stays = urllib.parse.urlsplit(url).netloc == request.host
        return super().redirect_request(request, body, code, message, headers, url) if stays else None


class Visitor:
    def __init__(self, url: str, authority: Path | None = None) -> None:
        self.url = url
        self.cookies = http.cookiejar.CookieJar()
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(self.cookies), _SameSite,
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=authority)))

    def open(self, address: str, data: bytes | None = None, headers: dict | None = None) -> Page:
        request = urllib.request.Request(urllib.parse.urljoin(self.url, address), data, headers or {})
        try:
            response = self.opener.open(request, timeout=180)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return Page(response)

    def submit(self, page: Page, **by_label: str) -> Page:
        """Fills and sends the form that has these labels."""
        for form in page.forms:
            ids = {label["text"].strip(): label["for"] for label in form["labels"]}
            if by_label.keys() <= ids.keys():
                return self._send(page, form, "id", {ids[label]: value for label, value in by_label.items()})
        raise AssertionError(f"no form with the labels {list(by_label)} at {page.url} ({page.status}):\n{page.body[:2000]}")

    def press(self, page: Page, button: str, **by_name: str) -> Page:
        """Fills and sends the first form whose button matches."""
        for form in page.forms:
            if form["button"] and re.match(button, form["button"]["text"], re.I):
                return self._send(page, form, "name", by_name)
        raise AssertionError(f"no button {button} at {page.url} ({page.status}): {page.text[:2000]}")

    def confirm(self, link: str, address: str, password: str) -> Page:
        """Follows the link that confirms an address, and returns the first page after signing in."""
        if (page := self.open(link)).buttons("Confirm|Verify"):
            page = self.press(page, "Confirm|Verify", password=password)
        return self.press(page, "Sign in", login=address, email=address, password=password) if page.buttons("Sign in") else page

    def _send(self, page: Page, form: dict, key: str, given: dict) -> Page:
        controls = [control for control in (*form["inputs"], form["button"] or {}) if "name" in control]
        data = [(control["name"], given.get(control.get(key), control.get("value") or "")) for control in controls]
        return self.open(urllib.parse.urljoin(page.url, form["action"]), urllib.parse.urlencode(data).encode(), {"Origin": self.url})


class Mailbox(socketserver.ThreadingTCPServer):
    """An SMTP server on loopback. `texts` has the plain text of each mail."""
    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Session)
        self.port = self.server_address[1]
        self.texts: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()


class _Session(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(b"220 localhost\r\n")
        for line in self.rfile:
            verb = line[:4].upper()
            if verb == b"DATA":
                self.wfile.write(b"354 Go on\r\n")
                data = b""
                while (line := self.rfile.readline()) not in (b".\r\n", b""):
                    data += line.removeprefix(b".")
                message = email.message_from_bytes(data, policy=email.policy.default)
                self.server.texts.append(message.get_body(("plain",)).get_content())
            self.wfile.write(b"221 Bye\r\n" if verb == b"QUIT" else b"250 OK\r\n")
