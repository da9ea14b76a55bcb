"""What scripted explorers hand in."""
import json
import shlex
from collections.abc import Sequence


def explores(journeys: dict[str, str], failures: Sequence[dict[str, str]] = (), gaps: Sequence[dict[str, str]] = ()) -> str:
    """A shell script for an agent without tools."""
    files = {"journeys": {"journeys": [{"name": name, "script": script} for name, script in journeys.items()]},
             "output": {"failures": failures, "gaps": gaps}}
    return "".join(f"printf %s {shlex.quote(json.dumps(content))} > /ez/out/{name}.json\n" for name, content in files.items())


FINDS_NOTHING = explores({"The product answers": "assert.ok((await fetch('/')).status < 500);"})
