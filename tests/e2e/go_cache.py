"""One build cache of Go for all tests: its standard library takes half a minute to compile."""
import os
import subprocess
import tempfile
from pathlib import Path

from cheated_projects import GO_CACHE


def share_build_cache(home: Path) -> None:
    """Makes it the cache of the person with this home folder, who has run tests before."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in {"go.mod": "module warm\n", "warm.go": "package warm\nfunc F() {}\n", "warm_test.go": 'package warm\nimport _ "testing"\n'}.items():
            Path(folder, name).write_text(text)
        subprocess.run(["go", "test", "-cover"], cwd=folder, check=True, stdout=subprocess.DEVNULL, env={**os.environ, "GOCACHE": str(GO_CACHE)})
    settings = home / ".config/go/env"
    settings.parent.mkdir(parents=True, exist_ok=True)
    with settings.open("a") as file:
        file.write(f"GOCACHE={GO_CACHE}\n")
