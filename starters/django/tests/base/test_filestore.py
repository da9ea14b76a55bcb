import os
from pathlib import Path

import pytest
from django.core.files.base import ContentFile
from django.db import connection, models
from django.test.utils import isolate_apps

from apps.core.models import Record
from apps.filestore.jobs import forget_unused_files


@pytest.fixture
def upload(monkeypatch, make):
    with isolate_apps("apps.filestore"):

        class PrivateScan(Record):
            reader = models.BigIntegerField()
            file = models.FileField()

            class Meta:
                app_label = "filestore"

            @classmethod
            def owners(cls, request):
                return {"reader": request.user.pk}

    with connection.schema_editor() as editor:
        editor.create_model(PrivateScan)
    monkeypatch.setattr("apps.filestore.storage.file_fields", lambda: [PrivateScan._meta.get_field("file")])
    return lambda: PrivateScan.objects.create(reader=make.user.pk, file=ContentFile(b"<p>Hi", "My page.html"))


def test_a_file_is_a_download_for_those_who_see_its_record(upload, user, outsider, visitor):
    url = upload().file.url
    page = user.get(url)
    assert (page.body, page.response["Content-Disposition"]) == ("<p>Hi", 'attachment; filename="my-page.html"')
    assert outsider.get(url).status == 404
    assert visitor.get(url).path == "/accounts/login/"


def test_a_file_is_deleted_a_while_after_its_record(upload):
    kept, old, recent = records = [upload() for _ in range(3)]
    paths = [Path(record.file.path) for record in records]
    for path in paths[:2]:
        os.utime(path.parent, (0, 0))
    old.delete()
    recent.delete()
    forget_unused_files()
    assert [path.exists() for path in paths] == [True, False, True]
