"""Records by the name of their model, all for one customer."""

from datetime import date, timedelta
from itertools import count

from allauth.account.models import EmailAddress
from django.apps import apps
from django.conf import settings
from django.contrib.auth.hashers import make_password
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.db import models, transaction
from model_bakery import baker

from apps.accounts.models import User
from tests.factories import DEFAULTS
from tests.support.browser import Browser

PASSWORD = "correct horse battery"
FIRST_NUMBER = 1000
numbers = count(1)


def product_models(registry=apps):
    return {model._meta.model_name: model for model in registry.get_models() if model._meta.app_label in settings.AREAS}


def key(name):
    return name.replace("_", "").lower()


class Factory:
    """A required foreign key gets the latest record of its model, or a new one. Invented texts contain `mark`."""

    registry = apps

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
        return self.new_user(**values) if name == "user" else self.create(name, values)

    def create(self, name, values):
        model = product_models(self.registry)[name]
        defaults = next((fields for kind, fields in DEFAULTS.items() if key(kind) == name), {})
        # DEFAULTS also serves earlier forms of the model, which have other fields.
        defaults = {field: value for field, value in defaults.items() if hasattr(model, field.partition("__")[0])}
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

    def attempt(self, name):
        """Like `one`, but a failure is undone and returned."""
        latest = dict(self.latest)
        try:
            with transaction.atomic():
                self.one(name)
        except Exception as error:
            self.latest = latest
            return error

    def new_user(self, email="", password=PASSWORD, **values):
        email = email or f"{self.mark}{next(numbers)}@example.com"
        user = User.objects.create(email=email, password=make_password(password), **values)
        EmailAddress.objects.create(user=user, email=email.lower(), primary=True, verified=True)
        return user

    # starter:begin teams
    def join(self, role, email=""):
        return self("membership", user=self.new_user(email), role=role)

    # starter:end teams
    def browser(self, user):
        return Browser(user, self.home)

    def _invent(self, field):
        if field.has_default() or field.has_db_default():
            return {}
        # starter:begin teams
        if str(field) == "teams.Invitation.sender":
            return {"sender": self.one("team").memberships.filter(role="owner").first() or self.one("membership")}
        # starter:end teams
        if isinstance(field, models.FileField) and (self.fill_blanks or not field.blank):
            return {field.name: ContentFile(self.mark.encode(), f"{self.mark}.txt")}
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
            return {field.name: _unused_number(field) if _is_unique(field) else 1}
        if type(field) is models.DateField and not field.blank and _is_unique(field):
            return {field.name: _highest(field, date.today() - timedelta(days=1)) + timedelta(days=1)}
        return {}


def _is_unique(field):
    """Alone, or together with other fields."""
    meta = field.model._meta
    groups = [*meta.unique_together, *(getattr(rule, "fields", ()) for rule in meta.constraints)]
    return field.unique or any(field.name in group for group in groups)


def _highest(field, at_least):
    return max(at_least, field.model._base_manager.aggregate(it=models.Max(field.name))["it"] or at_least)


def _unused_number(field):
    """Where the field has room, it stays clear of the 1, 2, 3 that the product gives out later."""
    checks = (rule.condition for rule in field.model._meta.constraints if isinstance(rule, models.CheckConstraint))
    try:
        field.run_validators(field.to_python(2 * FIRST_NUMBER))
        has_room = not any(field.name in getattr(check, "referenced_base_fields", ()) for check in checks)
    except ValidationError:
        has_room = False
    return _highest(field, FIRST_NUMBER if has_room else 0) + 1
