"""Invents valid values for a form."""

from datetime import date, timedelta

from django.core.files.base import ContentFile

from tests.support.factory import PASSWORD

BY_KIND = {"email": "new@example.com", "url": "https://example.com/", "password": PASSWORD, "color": "#336699"}


class Upload(ContentFile):
    def read(self, *_):
        """Every attempt sends the whole content."""
        return self.file.getvalue()


def filled(form, values):
    data = form.data({})
    for position, field in enumerate(form.fields.values()):
        if "required" in field.attributes and not any(field.values):
            data[field.name] = [_invent(field, position)]
    for label, value in values.items():
        if field := form.find(label):
            data[field.name] = [_upload(value)] if field.kind == "file" else field.encode(value)
    return data


def _upload(text):
    return Upload(text.replace("\\n", "\n").encode(), name="upload.csv")


def _invent(field, position):
    # Later fields get later times, so that an end follows its start.
    day, time = date.today() + timedelta(days=position), f"{min(8 + position, 23):02}:00"
    if field.options:
        return next(filter(None, field.options), "")
    if field.kind == "file":
        return _upload("text")
    if field.kind == "number":
        return field.attributes["min"] if float(field.attributes.get("min", 0)) > 1 else "1"
    text = "Text".ljust(int(field.attributes.get("minlength", 0)), "x")[: int(field.attributes.get("maxlength", 999))]
    return {**BY_KIND, "date": str(day), "time": time, "datetime-local": f"{day}T{time}"}.get(field.kind, text)
