"""What config/product.py declares, with defaults for what it leaves out."""

import re
from typing import Any

from django.core.exceptions import ImproperlyConfigured

from config import product

DEFAULTS = {"FEATURES": {}, "COLOR": "#4f46e5", "CURRENCY": "USD", "TEAM": "team"}


def declared(name: str) -> Any:
    return getattr(product, name) if hasattr(product, name) else DEFAULTS[name]


def accents() -> dict[str, str]:
    """The product's colour, darkened or lightened until text in it is readable in each theme."""
    color = declared("COLOR")
    if not re.fullmatch("#[0-9a-fA-F]{6}", color):
        raise ImproperlyConfigured('Write COLOR in config/product.py as "#rrggbb".')
    light = dark = bytes.fromhex(color[1:])
    while _luminance(light) > 0.12:
        light = bytes(int(channel * 0.95) for channel in light)
    while _luminance(dark) < 0.4:
        dark = bytes(255 - int((255 - channel) * 0.95) for channel in dark)
    return {"light": f"#{light.hex()}", "dark": f"#{dark.hex()}"}


def _luminance(color: bytes) -> float:
    red, green, blue = (((channel / 255 + 0.055) / 1.055) ** 2.4 for channel in color)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue
