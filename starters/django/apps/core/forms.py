from typing import Any

from django import forms
from django.core.exceptions import ImproperlyConfigured
from django.db.models.fields import BLANK_CHOICE_LABEL

from apps.core.http import Request

PICKERS: dict[type, tuple[str, str]] = {
    forms.DateField: ("date", "%Y-%m-%d"),
    forms.DateTimeField: ("datetime-local", "%Y-%m-%dT%H:%M"),
    forms.TimeField: ("time", "%H:%M"),
}
MAX_UPLOAD_MB = 10  # deploy/Caddyfile limits the whole request


def _check_size(file: Any) -> None:
    if file.size > MAX_UPLOAD_MB * 2**20:
        raise forms.ValidationError(f"A file can have at most {MAX_UPLOAD_MB} MB.")


def _name_blank_choice(field: forms.Field) -> None:
    """Django's own label asks for a choice even where none is needed."""
    blank, label = ("", BLANK_CHOICE_LABEL), "Choose…" if field.required else "None"
    if isinstance(field, forms.ModelChoiceField) and field.empty_label == blank[1]:
        field.empty_label = label
    elif isinstance(field, forms.TypedChoiceField):
        choices: Any = field.choices
        field.choices = [("", label) if choice == blank else choice for choice in choices]


class ScopedFields(forms.BaseForm):
    """Selects offer and accept only records that the request may see."""

    def __init__(self, *args: Any, request: Request, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.request = request
        for field in self.fields.values():
            _name_blank_choice(field)
            if isinstance(field, forms.ModelChoiceField) and field.queryset is not None:
                model = field.queryset.model
                if not hasattr(model, "of"):
                    raise ImproperlyConfigured(f"{model.__name__} is offered in a select, so it must extend Record.")
                field.queryset = field.queryset.filter(pk__in=model.of(request).values("pk"))
                if field.required and not field.help_text and not model.of(request).exists():
                    field.help_text = f"There are no {model._meta.verbose_name_plural} to choose from. Add one first."
                if type(field.widget) is forms.SelectMultiple:
                    field.widget = forms.CheckboxSelectMultiple()
                    field.widget.choices = field.choices
            elif isinstance(field, forms.FileField):
                field.validators.append(_check_size)
            elif type(field) in PICKERS and not field.widget.is_hidden:
                kind, pattern = PICKERS[type(field)]
                field.widget = forms.DateTimeInput({**field.widget.attrs, "type": kind}, pattern)


class Form(ScopedFields, forms.Form):
    pass


class ModelForm(ScopedFields, forms.ModelForm):
    def __init__(self, *args: Any, request: Request, preset: dict[str, Any] | None = None, **kwargs: Any) -> None:
        super().__init__(*args, request=request, **kwargs)
        self.preset = {**self.instance.owners(request), **(preset or {})}
        if self.instance._state.adding:
            if hasattr(type(self.instance), "created_by") and request.user.is_authenticated:
                self.preset["created_by"] = request.user
            for name, value in self.preset.items():
                setattr(self.instance, name, value)

    def _get_validation_exclusions(self) -> set[str]:
        # Django skips constraints on fields that the form lacks, so a duplicate name would end as a server error.
        excluded: set[str] = super()._get_validation_exclusions()  # type: ignore[misc]
        return excluded - self.preset.keys()
