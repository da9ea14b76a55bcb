"""Django's generic views, limited to `Model.of(request)` and with templates.

A path parameter that is named after the model is the record. One that is named after a foreign key is its
parent: it narrows lists and lookups, is set on new records, and is in the template's context.
"""

from collections.abc import Callable
from functools import cached_property
from typing import Any

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import ProtectedError, Q, QuerySet, RestrictedError
from django.forms import modelform_factory
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils.text import capfirst
from django.views import generic

from apps.core.forms import ModelForm
from apps.core.http import Guard, Request
from apps.core.links import allowed_url, may_open


class Scoped(generic.base.ContextMixin, generic.View):
    request: Any
    object: Any
    model: Any = None
    title = ""
    default_title = ""

    @cached_property
    def parents(self) -> dict[str, Any]:
        return {
            field.name: field.related_model.find(self.request, self.kwargs[field.name])
            for field in self.model._meta.fields
            if field.is_relation and field.name in self.kwargs
        }

    def get_queryset(self) -> QuerySet[Any]:
        records: QuerySet[Any] = self.model.of(self.request).filter(**self.parents)
        return records

    def get_object(self, queryset: Any = None) -> Any:
        names = {name.replace("_", ""): value for name, value in self.kwargs.items()}
        try:
            return self.get_queryset().get(pk=names.get(self.model._meta.model_name, names.get("pk")))
        except self.model.DoesNotExist, ValueError:
            raise Http404 from None

    def route(self, suffix: str) -> str:
        return f"{self.model._meta.model_name}_{suffix}"

    def back_url(self, record: Any = None) -> str:
        """The nearest page that exists: the record's, its parent's, the list, or the home page."""
        parents = self.parents.values()
        urls = [
            allowed_url(self.request, self.route("detail"), record) if record else "",
            *(url for parent in parents if (url := parent.get_absolute_url()) and may_open(self.request, url)),
            allowed_url(self.request, self.route("list"), *parents),
        ]
        return next(filter(None, urls), None) or allowed_url(self.request, "home")

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        meta, record = self.model._meta, getattr(self, "object", None)
        title = self.title or self.default_title.format(one=meta.verbose_name, many=meta.verbose_name_plural)
        shared = {"title": capfirst(title) or str(record), "kind": meta.model_name, "noun": meta.verbose_name}
        return super().get_context_data(**{**self.parents, **shared, **kwargs})


class List(Scoped, generic.ListView):
    template_name = "generic/list.html"
    default_title = "{many}"
    paginate_by: int | None = 50
    columns = ""
    search = ""

    def new_url(self) -> str:
        return allowed_url(self.request, self.route("new"))

    def get_queryset(self) -> QuerySet[Any]:
        records = super().get_queryset()
        if self.search and (text := self.request.GET.get("q", "").replace("\0", "").strip()):
            matches = Q()
            for name in self.search.split():
                matches |= Q(**{f"{name}__icontains": text})
            records = records.filter(matches)
        records = records.select_related(*(field.name for field in self.model._meta.fields if field.is_relation))
        return records if records.ordered else records.order_by("-pk")


class Detail(Scoped, generic.DetailView):
    template_name = "generic/detail.html"
    fields = ""
    related: dict[str, str] = {}

    def sections(self) -> list[dict[str, Any]]:
        """A table for each entry of `related`, which maps a related name to columns."""
        sections = []
        for name, columns in self.related.items():
            manager = getattr(self.object, name)
            records = manager.all() & manager.model.of(self.request)
            meta = manager.model._meta
            sections.append(
                {
                    "title": capfirst(meta.verbose_name_plural),
                    "noun": meta.verbose_name,
                    "kind": meta.model_name,
                    "records": records if records.ordered else records.order_by("pk"),
                    "columns": columns,
                }
            )
        return sections


class Editing(Scoped, generic.edit.ModelFormMixin):
    template_name: Any = "generic/form.html"
    fields: Any = ""
    button = "Save"
    message = "Saved."

    def get_form_class(self) -> Any:
        return self.form_class or modelform_factory(self.model, ModelForm, self.fields.split())

    def get_form_kwargs(self) -> dict[str, Any]:
        return {**super().get_form_kwargs(), "request": self.request, "preset": self.parents}

    def get_success_url(self) -> str:
        return self.back_url(self.object)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(button=self.button, back=self.back_url(self.object), **kwargs)

    def form_valid(self, form: Any) -> HttpResponse:
        try:
            with transaction.atomic():
                response = super().form_valid(form)
        except ValidationError as error:
            form.add_error(None, error.messages)
            return self.form_invalid(form)
        messages.success(self.request, self.message)
        return response


class Create(Editing, generic.CreateView):
    fields: Any = ""
    default_title = "New {one}"


class Update(Editing, generic.UpdateView):
    fields: Any = ""
    default_title = "Edit {one}"


class Confirm(Scoped, generic.DetailView):
    """GET asks, and POST calls `act(record)`, which may raise ValidationError to refuse with a message."""

    template_name = "generic/confirm.html"
    act: Callable[[Any], Any] | None = None
    button = "Confirm"
    message = "Done."
    danger = False

    def perform(self, record: Any) -> None:
        assert self.act, "Give `act`, or override `perform`."
        self.act(record)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(back=self.back_url(self.object), **kwargs)

    def post(self, request: Request, **kwargs: Any) -> HttpResponse:
        record = self.get_object()
        try:
            with transaction.atomic():
                # The lock makes a second click see what the first one did.
                record.refresh_from_db(from_queryset=self.model._base_manager.select_for_update())
                self.perform(record)
        except self.model.DoesNotExist:
            raise Http404 from None
        except ValidationError as error:
            messages.error(request, " ".join(error.messages))
        else:
            messages.success(request, self.message)
        return redirect(self.back_url(record if record.pk else None))


class Delete(Confirm):
    default_title = "Delete {one}"
    button = "Delete"
    message = "Deleted."
    danger = True

    def perform(self, record: Any) -> None:
        try:
            record.delete()
        except ProtectedError, RestrictedError:
            raise ValidationError(f"{record} is still in use, so it cannot be deleted.") from None


def crud(
    prefix: str,
    model: Any,
    fields: str,
    *,
    columns: str = "",
    search: str = "",
    related: dict[str, str] | None = None,
    form: type[ModelForm] | None = None,
    read: Guard = lambda view: view,
    write: Guard | None = None,
    delete: Guard | None = None,
    **replaced: Any,
) -> list[URLPattern]:
    """Five routes, named MODEL_list, _new, _detail, _edit and _remove.

    `list=`, `new=`, `detail=`, `edit=` and `remove=` take a subclass of that view, or None to leave the route out.
    """
    kind = model._meta.model_name
    write = write or read
    editing = {"fields": fields, "form_class": form}
    routes: dict[str, tuple[str, Any, Guard, dict[str, Any]]] = {
        "list": ("", List, read, {"columns": columns or fields, "search": search}),
        "new": ("new/", Create, write, editing),
        "detail": (f"<int:{kind}>/", Detail, read, {"fields": f"{fields} {columns}", "related": related}),
        "edit": (f"<int:{kind}>/edit/", Update, write, editing),
        "remove": (f"<int:{kind}>/delete/", Delete, delete or write, {}),
    }
    if unknown := replaced.keys() - routes.keys():
        raise TypeError(f"crud() has no argument {unknown.pop()}")
    patterns = []
    for name, (suffix, default, guard, options) in routes.items():
        if view := replaced.get(name, default):
            given = {key: value for key, value in options.items() if value and not getattr(view, key)}
            patterns.append(path(prefix + suffix, guard(view.as_view(model=model, **given)), name=f"{kind}_{name}"))
    return patterns
