import shutil
import time
from pathlib import Path

from django.conf import settings

from apps.core.worker import every
from apps.filestore import storage

KEEP_UNUSED_SECONDS = 7 * 24 * 3600


@every(days=1)
def forget_unused_files() -> None:
    """A folder's time says when a record last had its file. The delay covers open transactions and backups."""
    names = (field.model._base_manager.values_list(field.name, flat=True) for field in storage.file_fields())
    used = {name.partition("/")[0] for column in names for name in column.iterator() if name}
    for folder in Path(settings.MEDIA_ROOT).glob(storage.FOLDERS):
        if folder.name in used:
            folder.touch()
        elif folder.stat().st_mtime < time.time() - KEEP_UNUSED_SECONDS:
            shutil.rmtree(folder)
