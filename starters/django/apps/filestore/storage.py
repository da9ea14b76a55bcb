import os
import secrets
from pathlib import PurePath
from typing import Any

from django.apps import apps
from django.core.files.storage import FileSystemStorage
from django.db.models import FileField
from django.urls import reverse
from django.utils.text import slugify

FOLDERS = "[0-9a-f]" * 32


class PrivateStorage(FileSystemStorage):
    """Each upload gets a folder with a random name. Only views.py serves it."""

    def generate_filename(self, filename: str | os.PathLike[str]) -> str:
        path = PurePath(filename)
        stem, extension = slugify(path.stem, allow_unicode=True)[:50] or "file", slugify(path.suffix)[:10]
        return f"{secrets.token_hex(16)}/{stem}.{extension}".removesuffix(".")

    def url(self, name: str | None) -> str:
        return reverse("stored_file", kwargs={"stored": name})


def file_fields() -> list[Any]:
    return [field for model in apps.get_models() for field in model._meta.local_fields if isinstance(field, FileField)]
