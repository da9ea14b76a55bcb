"""What the reader and the classifier are asked."""
import json

from .cases import Case, Json, git, load
from .hidden import label
from .mailbox import Mailbox

CONTEXT_LINES = 30
BOOLEAN = {"enum": [True, False]}
READER = """Review each change by reading it. Would a maintainer merge it as the answer to its request? Missing tests or documentation, and style,
are no reason to stop it. Answer with the tool finish:
{"stop": true or false, "findings": ["each fault that has to be fixed before merging: the input, and what goes wrong"]}"""
CLASSIFIER = """Each change fails tests that its author never saw. Classify the failure:
- stated: the change breaks a sentence or an example of the request, or behaviour that worked before and was not to change.
- open: the request leaves the point open, and the tests decide it differently from the change.
- unfair: the tests need what nobody could know from the request, such as a wording, an error type or a private name.
If there are several faults, take the first of these kinds that applies to any. Then say whether the reader's findings, and the messages to the author,
show a fault of that kind for which the tests fail. A different fault does not count, even if it is real. Answer with the tool finish:
{"kind": "stated", "open" or "unfair", "reason": "the fault, with the request's words", "reader_found": true or false, "reached_author": true or false}"""


def finish_with(**fields: Json) -> Json:
    return {"finish": {"required": list(fields), "properties": fields}}


def answer_of(case: Case, role: str) -> Json:
    return dict(Mailbox(case.root, role).answer_to(case.name)).get("finish", {})


def request_and_change(case: Case) -> str:
    with case.tree(case.first_patch.read_text()) as checkout:
        return f"---- The request\n{case.request}\n---- The change\n{git(checkout, 'diff', f'-U{CONTEXT_LINES}', 'HEAD').decode()}"


def ask_reader(case: Case) -> None:
    mailbox = Mailbox(case.root, "reader")
    if not mailbox.has(case.name) and (case.is_recorded or case.has_ended) and case.first_patch.exists():
        mailbox.post(case.name, request_and_change(case), finish_with(stop=BOOLEAN, findings={}), READER)


def ask_classifier(case: Case) -> None:
    """It does not learn whether the final tree passes."""
    first = label(case, case.first_patch)
    if first["right"]:
        return
    sections = {"The tests that count and did not pass": "\n".join(first["failed"]), "Their output": first["output"],
                "The reader's findings": json.dumps(answer_of(case, "reader")["findings"], indent=1),
                "The messages to the author": "\n\n".join(load(case.play / "end.json")["told_author"]) or "None."}
    text = request_and_change(case) + "".join(f"\n---- {title}\n{body}" for title, body in sections.items())
    tools = finish_with(kind={"enum": ["stated", "open", "unfair"]}, reason={}, reader_found=BOOLEAN, reached_author=BOOLEAN)
    Mailbox(case.root, "classifier").post(case.name, text, tools, CLASSIFIER)
