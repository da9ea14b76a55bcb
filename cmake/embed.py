#!/usr/bin/env python3
"""embed.py OUT.cc NAMESPACE FUNCTION [--gzip] PATH...: files as a part of the program.

One file becomes `std::string_view FUNCTION()`; folders become `std::span<const ez::EmbeddedFile> FUNCTION()`, with the
paths of their files from the folder's own name on (with --gzip: from inside of the folder, each with its compressed
form). So do several files, each with the name of its folder. OUT.cc.d tells the build what it was made from.
"""
import gzip
import os
import sys
from collections.abc import Iterator

PIECE = 4096  # bytes of a line
NOT_SOURCES = ("__pycache__", "node_modules", ".venv", ".react-router", "build", "staticfiles")  # what trying a starter leaves


def literal(data: bytes) -> str:
    """A string literal of C++: octal escapes have a fixed length, so nothing that follows is drawn in."""
    def escaped(byte: int) -> str:
        return chr(byte) if 32 <= byte < 127 and byte not in b'"\\?' else f"\\{byte:03o}"
    pieces = ("".join(map(escaped, data[at:at + PIECE])) for at in range(0, len(data), PIECE))
    return "std::string_view(" + ("\n".join(f'"{piece}"' for piece in pieces) or '""') + f", {len(data)})"


def read(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


def files_of(folder: str) -> Iterator[str]:
    for at, folders, names in os.walk(folder):
        folders[:] = sorted(name for name in folders if name not in NOT_SOURCES and not name.endswith("_cache"))
        yield from (os.path.join(at, name) for name in sorted(names) if name != ".env")


def main(out: str, space: str, function: str, *paths: str) -> None:
    packed = "--gzip" in paths
    paths = tuple(path for path in paths if path != "--gzip")
    sources = [file for path in paths for file in (files_of(path) if os.path.isdir(path) else [path])]
    text = ['#include "base/embedded_file.h"\n', f"namespace {space} {{"]
    if sources == list(paths) and len(paths) == 1:
        text += [f"std::string_view {function}();", f"std::string_view {function}() {{",
                 f"  return {literal(read(paths[0]))};", "}"]
    else:
        text += [f"std::span<const EmbeddedFile> {function}();", f"std::span<const EmbeddedFile> {function}() {{",
                 "  static constexpr EmbeddedFile kFiles[] = {"]
        for given in paths:
            folder = given if os.path.isdir(given) else os.path.dirname(given)
            for path in files_of(given) if given == folder else [given]:
                data = read(path)
                name = os.path.relpath(path, folder if packed else os.path.dirname(folder))
                compressed = literal(gzip.compress(data, 9, mtime=0)) if packed else "{}"
                runs = "true" if os.access(path, os.X_OK) else "false"
                text.append(f'{{"{name}", {runs},\n{literal(data)},\n{compressed}}},')
        text += ["  };", "  return kFiles;", "}"]
    text.append(f"}}  // namespace {space}\n")
    with open(out, "w", encoding="ascii") as file:
        file.write("\n".join(text))
    if sources != list(paths):  # a new file changes its folder
        folders = sorted({*paths, *map(os.path.dirname, sources)})
        sources = [path for path in sources if "$" not in os.path.basename(path)] + folders  # ez_embed() names the others
    with open(f"{out}.d", "w", encoding="utf-8") as file:
        file.write(f"{out}: " + " ".join(path.replace(" ", "\\ ") for path in sources) + "\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
