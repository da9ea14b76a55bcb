from typing import Any

from django.db.models.fields.files import FieldFile
from django.http import FileResponse, Http404
from django.views.decorators.http import require_safe

from apps.core.http import Request
from apps.core.links import may_open, url_for
from apps.filestore import storage

# starter:begin teams
from apps.teams.policies import team_conditions
from apps.teams.scope import in_team

# starter:end teams

HEADERS = {"Content-Security-Policy": "sandbox", "Cache-Control": "private, no-store"}


def download(file: FieldFile) -> FileResponse:
    """Always an attachment, so that an uploaded page cannot run scripts here. An <img> still shows it."""
    if not file:
        raise Http404
    return FileResponse(file.open("rb"), as_attachment=True, headers=HEADERS)


@require_safe
def stored_file(request: Request, stored: str) -> FileResponse:
    for field in storage.file_fields():
        having = {field.name: stored.replace("\0", "?")}
        if not hasattr(field.model, "of") or not field.model._base_manager.filter(**having).exists():
            continue
        # starter:begin teams
        if field.model in team_conditions() and not _enter_team_of(request, field.model._base_manager.filter(**having)):
            continue
        # starter:end teams
        record = field.model.of(request).filter(**having).first()
        if record and _may_read(request, record):
            return download(getattr(record, field.name))
    raise Http404


# starter:begin teams
def _enter_team_of(request: Request, records: Any) -> bool:
    """A file's address names no team, so that it is the same in a view, a job and a test."""
    for membership in request.user.memberships_by_slug.values():
        with in_team(membership.team, request.user.pk):
            if not records.exists():
                continue
        request.membership = membership
        membership.team.enter(request)
        return True
    return False


# starter:end teams
def _may_read(request: Request, record: Any) -> bool:
    """Follows the guards of the record's page, or else of its list, or else of its parents' pages."""
    if url := record.get_absolute_url() or url_for(f"{record._meta.model_name}_list", record, request):
        return may_open(request, url)
    parents = (getattr(record, field.name) for field in record._meta.fields if field.is_relation)
    pages = (parent.get_absolute_url() for parent in parents if hasattr(parent, "get_absolute_url"))
    return all(may_open(request, page) for page in pages if page)
