"""Records by the name of their model, all for one customer."""

from itertools import count

from django.apps import apps
from django.contrib.auth.hashers import make_password
from django.db import models
from model_bakery import baker

from apps.accounts.models import User
from tests.factories import DEFAULTS
from tests.support.browser import Browser

PASSWORD = "correct horse battery"
numbers = count(1)


def product_models():
    return {model._meta.model_name: model for model in apps.get_models() if model.__module__.startswith("apps.")}


def key(name):
    return name.replace("_", "").lower()


class Factory:
    """A required foreign key gets the latest record of its model, or a new one. Invented texts contain `mark`."""

    def __init__(self, mark="sample", fill_blanks=False):
        self.mark, self.fill_blanks = mark, fill_blanks
        self.user = self.new_user()
        self.latest = {"user": self.user}
        self.home = "/"
        # starter:begin teams
        self.team = self("team")
        self.home = f"/t/{self.team.slug}/"
        self("membership", role="owner")
        # starter:end teams

    def __call__(self, name, /, **values):
        name = key(name if isinstance(name, str) else name.__name__)
        if name == "user":
            return self.new_user(**values)
        model = product_models()[name]
        defaults = next((fields for kind, fields in DEFAULTS.items() if key(kind) == name), {})
        values = {field: value() if callable(value) else value for field, value in defaults.items()} | values
        for given in values.values():
            if isinstance(given, models.Model) and not isinstance(given, User):
                self.latest[given._meta.model_name] = given
        for field in model._meta.fields:
            if field.name not in values and field.attname not in values:
                values |= self._invent(field)
        # The database would overwrite these, but a test of old records needs them.
        stamps = {
            f.name: values[f.name] for f in model._meta.fields if getattr(f, "auto_now_add", 0) and f.name in values
        }
        record = baker.make(model, **values)
        if stamps:
            model._base_manager.filter(pk=record.pk).update(**stamps)
        record.refresh_from_db()
        self.latest[name] = record
        return record

    def one(self, name):
        return self.latest.get(key(name)) or self(name)

    def new_user(self, email="", **values):
        email = email or f"{self.mark}{next(numbers)}@example.com"
        return User.objects.create(email=email, password=make_password(PASSWORD), **values)

    # starter:begin teams
    def join(self, role, email=""):
        return self("membership", user=self.new_user(email), role=role)

    # starter:end teams
    def browser(self, user):
        return Browser(user, self.home)

    def _invent(self, field):
        if field.has_default() or field.has_db_default():
            return {}
        if field.is_relation:
            wanted = not field.null or field.name == "created_by"
            return {field.name: self.one(field.related_model._meta.model_name)} if wanted else {}
        if field.choices:
            return {} if field.blank else {field.name: field.flatchoices[0][0]}
        if isinstance(field, models.CharField | models.TextField) and (self.fill_blanks or not field.blank):
            text = f"{self.mark}{next(numbers)}"
            if isinstance(field, models.EmailField):
                text += "@example.com"
            elif isinstance(field, models.URLField):
                text = f"https://example.com/{text}"
            return {field.name: text[-(field.max_length or 0) :]}
        if isinstance(field, models.IntegerField | models.DecimalField | models.FloatField) and not field.blank:
            return {field.name: next(numbers) if field.unique else 1}
        return {}
