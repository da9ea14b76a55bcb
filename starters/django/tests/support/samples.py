"""The records of `manage.py seed`: three of every model, or those of SAMPLES in tests/factories.py."""

from datetime import timedelta

from django.db import models, transaction
from django.utils import timezone
from django.utils.text import capfirst
from model_bakery import baker

from apps.accounts.models import SAMPLE_EMAIL, User
from tests import factories
from tests.support.factory import Factory, key, product_models

BASE_APPS = ("accounts", "billing", "core", "mail", "teams")
COUNT = 3


class SampleFactory(Factory):
    position = 0

    def new_user(self, email="", **values):
        return super().new_user(email or ("" if User.sample() else SAMPLE_EMAIL), **{**values, "password": None})

    def __call__(self, name, /, **values):
        given = samples_of(name)
        return super().__call__(name, **{**(given[self.position % len(given)] if given else {}), **values})

    def _invent(self, field):
        invented, number = super()._invent(field), self.position + 1
        if field.has_default() or field.has_db_default() or field.blank or not field.editable:
            return invented
        if field.choices:
            return {field.name: field.flatchoices[self.position % len(field.flatchoices)][0]}
        if type(field) in (models.CharField, models.TextField):
            noun = field.model._meta.verbose_name if field.name in ("name", "title") else field.verbose_name
            text = "Sample & Partners" if field.model._meta.app_label in BASE_APPS else f"{capfirst(noun)} {number}"
            return {field.name: text[-(field.max_length or 0) :]}
        if type(field) is models.DateField:
            return {field.name: timezone.localdate() + timedelta(days=self.position)}
        return {field.name: number} if invented.get(field.name) == 1 else invented


def samples_of(name):
    return next((rows for kind, rows in getattr(factories, "SAMPLES", {}).items() if key(kind) == key(name)), [])


@transaction.atomic
def add_samples():
    """Returns a line for each model of which a record could not be made."""
    if User.sample():
        return []
    baker.seed(1)
    make, problems = SampleFactory(), {}
    # starter:begin billing
    make("stripe_subscription", stripe_id="development-sample")  # or the samples could fill the free plan
    # starter:end billing
    names = [name for name, model in product_models().items() if model._meta.app_label not in BASE_APPS]
    counts = {name: len(samples_of(name)) or COUNT for name in names}
    for make.position in range(max(counts.values(), default=0)):
        # Each round has new parents, so that unique pairs differ.
        wanted = [name for name in names if make.position < counts[name]]
        earlier, make.latest = make.latest, {name: one for name, one in make.latest.items() if name not in wanted}
        for name in wanted:
            if error := make.attempt(name):
                problems[name] = f"Skipped a sample {name}: {error}"
                make.latest |= {name: earlier[name]} if name in earlier else {}
    return list(problems.values())
