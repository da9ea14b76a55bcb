"""The words in which turns.py says what a model does. A turn is a text and calls of tools; what is written into the product
are the real files under product/, and what they were before they were right is made from those."""
from pathlib import Path

from cassettes import Call, Turn, finish, run, turn

HERE = Path(__file__).resolve().parent
PRODUCT = HERE / "product"
CHECKS = HERE.parent / "checks"


def product(path: str, *replaced: tuple[str, str]) -> str:
    """A file of the product; with pairs (as it is, as it was first) an earlier state of it."""
    text = (PRODUCT / path).read_text()
    for now, before in replaced:
        if text.count(now) != 1:
            raise SystemExit(f"turns.py: this is in {path} {text.count(now)} times, once is wanted: {now!r}")
        text = text.replace(now, before)
    return text


def read(path: str, **more) -> Call:
    return Call("read_file", {"path": path, **more})


def files(**where) -> Call:
    return Call("list_files", where)


def search(pattern: str, **where) -> Call:
    return Call("search", {"pattern": pattern, **where})


def write(path: str, *replaced: tuple[str, str], content: str | None = None) -> Call:
    return Call("write_file", {"path": path, "content": product(path, *replaced) if content is None else content})


def tests(*names: str) -> Call:
    return run("node --test " + " ".join(f"tests/{name}.test.js" for name in names))


def writes_check(*names: str) -> list[Turn]:
    """The turns of an agent that writes the check of a requirement: those files of checks/ as one script."""
    program = "\n".join((CHECKS / f"{name}.mjs").read_text() for name in (*names, "check"))
    script = f"node --input-type=module <<'PROGRAM'\n{program}PROGRAM\n"
    return [turn("The check uses only the interfaces that the requirement names.", run(f"cat > /ez/out/check.sh <<'CHECK'\n{script}CHECK")),
            turn("", finish("The check is written. It fails while the work is missing."))]
