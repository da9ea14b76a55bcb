from typing import Any

from django.db.models.fields.files import FieldFile
from django.http import FileResponse, Http404
from django.views.decorators.http import require_safe

from apps.core.http import Request
from apps.core.links import may_open, url_for
from apps.filestore import storage

# starter:begin teams
from apps.teams.policies import team_conditions

# starter:end teams

HEADERS = {"Content-Security-Policy": "sandbox", "Cache-Control": "private, no-store"}


def download(file: FieldFile) -> FileResponse:
    """Always an attachment, so that an uploaded page cannot run scripts here. An <img> still shows it."""
    if not file:
        raise Http404
    return FileResponse(file.open("rb"), as_attachment=True, headers=HEADERS)


@require_safe
def stored_file(request: Request, stored: str) -> FileResponse:
    fields = [field for field in storage.file_fields() if hasattr(field.model, "of")]
    # starter:begin teams
    if not hasattr(request, "team"):
        fields = [field for field in fields if field.model not in team_conditions()]
    # starter:end teams
    for field in fields:
        record = field.model.of(request).filter(**{field.name: stored.replace("\0", "?")}).first()
        if record and _may_read(request, record):
            return download(getattr(record, field.name))
    raise Http404


def _may_read(request: Request, record: Any) -> bool:
    """Follows the guards of the record's page, or else of its list, or else of its parents' pages."""
    if url := record.get_absolute_url() or url_for(f"{record._meta.model_name}_list", record, request):
        return may_open(request, url)
    parents = (getattr(record, field.name) for field in record._meta.fields if field.is_relation)
    pages = (parent.get_absolute_url() for parent in parents if hasattr(parent, "get_absolute_url"))
    return all(may_open(request, page) for page in pages if page)
