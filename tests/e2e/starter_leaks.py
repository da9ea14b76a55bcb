"""Plants the leaks of tests/starters/NAME/leaks in a product. docs/contributing/testing.md describes their form."""
import contextlib
import re
import shlex
from pathlib import Path

from starter_product import Product

IMPOSSIBLE = "is impossible"


class Leak:
    def __init__(self, folder: Path) -> None:
        self.name = folder.name
        self.files = {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file() and path.suffix != ".pyc"}
        [self.probe] = (path for path in self.files if "probe" in path.name)


@contextlib.contextmanager
def planted(product: Product, files: dict[Path, bytes]):
    before = {path: path.read_bytes() if path.exists() else None for path in map(product.folder.joinpath, files)}
    for path, content in zip(before, files.values()):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    try:
        yield
    finally:
        for path, content in before.items():
            path.unlink()
            if content is not None:
                path.write_bytes(content)


def failure_of(product: Product, key: str, file: str = "") -> str:
    try:
        product.run(key, file)
    except AssertionError as error:
        return str(error)
    return ""


def probe(product: Product, leaks: list[Leak]) -> str:
    with planted(product, {path: content for leak in leaks for path, content in leak.files.items()}):
        return failure_of(product, "test_file", shlex.join(str(leak.probe) for leak in leaks))


def impossible_together(product: Product, leaks: list[Leak]) -> list[Leak]:
    """Saves runs: those that share no file, and whose probes pass in one run."""
    together: list[Leak] = []
    for leak in leaks:
        if not any(leak.files.keys() & other.files.keys() for other in together):
            together.append(leak)
    while len(together) > 1:
        if not (failure := probe(product, together)):
            return together
        rest = [leak for leak in together if not re.search(f"FAIL.*{re.escape(str(leak.probe))}", failure)]
        together = rest if rest != together else []
    return []


def outcome_of(product: Product, leak: Leak) -> str:
    """Fails unless the leak is impossible, or the product's suite notices it."""
    if not (failure := probe(product, [leak])):
        return IMPOSSIBLE
    # Runners also print the probe's source, which always has the word.
    assert re.search(r"(?m)^(E |\w*Error\b|FAILED ).*LEAKED", failure), f"the probe fails for another reason: {failure}"
    with planted(product, {path: content for path, content in leak.files.items() if path != leak.probe}):
        key, failure = next(((key, text) for key in ("access_test", "test") if (text := failure_of(product, key))), ("", ""))
    assert failure, "another team's record is shown, and the product's suite passes"
    assert re.search(r"\d+ failed", failure), f"the suite does not run: {failure}"
    if key == "test":
        product.run(key)  # it passes without the leak
    return f"fails `{key}`: " + "".join(re.findall(r"(?m)^(?:E |\w*Error\b).*", failure)[:1])[:200]
