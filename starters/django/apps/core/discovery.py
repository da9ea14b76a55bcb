from functools import cache
from importlib import import_module
from importlib.util import find_spec
from types import ModuleType

from django.conf import settings


@cache
def modules(name: str) -> list[ModuleType]:
    """The module of this name, from every area that has one."""
    names = (f"apps.{area}.{name}" for area in settings.AREAS)
    return [import_module(module) for module in names if find_spec(module)]
