"""The forms of a page, read as a browser reads them."""

from dataclasses import dataclass, field
from urllib.parse import urljoin


def words(text):
    return " ".join(str(text).split())


def text_of(element):
    return words(element.get_text(" "))


def same(one, another):
    return words(one).replace("_", " ").lower() == words(another).replace("_", " ").lower()


@dataclass
class Field:
    name: str
    kind: str
    label: str
    attributes: dict
    values: list = field(default_factory=list)
    options: dict = field(default_factory=dict)  # value: text

    def encode(self, given):
        """Takes text, a number, a date, a file, True or False, an option's text, a record, or a list of these."""
        if isinstance(given, list | tuple):
            return [value for item in given for value in self.encode(item)]
        if self.kind == "checkbox" and isinstance(given, bool):
            return list(self.options)[:1] if given else []
        if hasattr(given, "read"):
            return [given]
        if hasattr(given, "pk"):
            return [str(given.pk)]
        given = "" if given is None else str(given)
        return [next((value for value, text in self.options.items() if same(text, given)), given)]


class Form:
    def __init__(self, element, page_url, button=None):
        self.method = element.get("method", "get").lower()
        self.action = urljoin(page_url, (button and button.get("formaction")) or element.get("action", ""))
        self.pressed = {button["name"]: [button.get("value", "")]} if button and button.get("name") else {}
        self.fields = {}
        for control in element.find_all(["input", "select", "textarea"], attrs={"name": True, "disabled": False}):
            self._add(element, control)

    def _add(self, form, control):
        kind = control.get("type", "text") if control.name == "input" else control.name
        if kind == "submit":
            return
        tag = (control.get("id") and form.find("label", {"for": control["id"]})) or control.find_parent("label")
        label = text_of(tag).rstrip(":") if tag else control.get("aria-label", "")
        group = control.find_parent("fieldset") if kind in ("checkbox", "radio") else None
        title = text_of(group.legend) if group and group.legend else label
        entry = self.fields.setdefault(control["name"], Field(control["name"], kind, title, control.attrs))
        if kind == "select":
            options = {option: option.get("value", text_of(option)) for option in control.find_all("option")}
            entry.options = {value: text_of(option) for option, value in options.items()}
            entry.values = [value for option, value in options.items() if option.has_attr("selected")]
            if not entry.values and not control.has_attr("multiple"):
                entry.values = list(entry.options)[:1]
        elif kind in ("checkbox", "radio"):
            entry.options[control.get("value", "on")] = label
            entry.values += [control.get("value", "on")] if control.has_attr("checked") else []
        elif kind == "textarea":
            entry.values = [control.get_text().removeprefix("\n")]
        elif kind != "file":
            entry.values.append(control.get("value", ""))

    def find(self, label):
        return next((f for f in self.fields.values() if same(f.label, label) or same(f.name, label)), None)

    def data(self, values):
        data = {name: entry.values for name, entry in self.fields.items()} | self.pressed
        for label, given in values.items():
            entry = self.find(label)
            assert entry, f"No field {label!r}, only {[f.label for f in self.fields.values() if f.label]}"
            data[entry.name] = entry.encode(given)
        return data
