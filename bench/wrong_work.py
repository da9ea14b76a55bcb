#!/usr/bin/env python3
"""How many of real agents' mistakes `ez do` gets fixed, beside a review by reading alone. Models play the roles, and hidden tests decide.

Draw a set, start it, and let a fresh context play each of reader, reviewer and author with `next` and `answer`. Then run `label`,
let a fourth play the classifier, and run `report`. docs/contributing/testing.md has the method."""
import argparse
import json
import random
import sys
import time
from pathlib import Path

from blind import jobs, questions, score, sources
from blind.cases import Refused, cases_of, load
from blind.hidden import label
from blind.mailbox import Mailbox
from blind.prepare import prepare_set

ROLES = ("reader", "reviewer", "author", "classifier")


def draw(options: argparse.Namespace) -> None:
    chance = random.Random(options.seed)
    if options.verb == "draw":
        avoided = {load(case.sealed)["digest"] for root in options.avoid for case in cases_of(root)}
        drawn = sources.recorded_work(options.logs, options.clones, options.count, chance, avoided)
    else:
        drawn = sources.bug_fixes(options.clones, chance)
    print(json.dumps(prepare_set(options.set, drawn, options.count, options.python, options.seed)))


def start(options: argparse.Namespace) -> None:
    if min(options.cores, options.open) < 1:
        raise Refused("--cores and --open are at least 1")
    print(f"Started. To stop it: kill {jobs.start(options.set, options.ez, options.cores, options.open)}")


def show_next(options: argparse.Namespace) -> None:
    cases, mailbox, deadline = cases_of(options.set), Mailbox(options.set, options.role), time.monotonic() + options.wait
    if options.role == "classifier" and not (options.set / "play/labelled").exists():
        raise Refused("the classifier plays after `label`")
    if options.again:
        mailbox.rewind()
    while True:
        is_running = jobs.is_running(options.set)
        left = sum(not case.has_ended and not (options.role == "reader" and case.is_recorded) for case in cases)
        if options.role == "reader":
            for case in cases:
                questions.ask_reader(case)
        if (piece := mailbox.next_piece()) or not left:
            return print(piece or "ALL OVER")
        if not is_running:
            raise Refused(f"{left} cases have not ended, and the set is not started")
        if time.monotonic() >= deadline:
            return print(f"Nothing waits yet, and {left} cases have not ended. Run next again.")
        time.sleep(1)


def answer(options: argparse.Namespace) -> None:
    taken, errors = Mailbox(options.set, options.role).take(sys.stdin.read())
    print("Taken:", *taken or ["none"])
    if errors:
        raise Refused("not taken:\n" + "\n".join(errors))


def label_trees(options: argparse.Namespace) -> None:
    cases = cases_of(options.set)
    if left := [case.name for case in cases if not case.has_ended or (case.first_patch.exists() and not questions.answer_of(case, "reader"))]:
        raise Refused(f"the job or the reader has not finished these cases: {' '.join(left)}")
    for case in cases:
        if not load(case.play / "end.json")["error"]:
            label(case, case.final_patch)
            questions.ask_classifier(case)
    (options.set / "play/labelled").touch()
    print(f"{len(Mailbox(options.set, 'classifier').waiting())} cases wait for the classifier.")


def report(options: argparse.Namespace) -> None:
    for root in options.sets:
        if not (root / "play/labelled").exists():
            raise Refused(f"run `label` on {root} first")
    rows = [score.row_of(case) for root in options.sets for case in cases_of(root)]
    for row in rows if options.cases else []:
        print(json.dumps(row))
    print(json.dumps(score.totals(rows), indent=1))


def absolute(text: str) -> Path:
    return Path(text).absolute()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    choice, verbs = parser.add_subparsers(dest="verb", required=True), {}
    for name, action, text in [
            ("draw", draw, "make a set of recorded patches, half of them wrong"), ("draw-fixes", draw, "make a set of bug fixes for a played author"),
            ("start", start, "run the set's jobs in the background"), ("next", show_next, "wait for a role's requests, and print what is new"),
            ("answer", answer, "read sections from standard input: `@@@ REQUEST TOOL` with JSON, or `@@@ REQUEST sh` with a command"),
            ("label", label_trees, "run the hidden tests on the first and final trees"), ("report", report, "count the results of these sets together")]:
        verbs[name] = choice.add_parser(name, help=text, description=text)
        verbs[name].set_defaults(action=action)
        if name != "report":
            verbs[name].add_argument("set", type=absolute, help="the set's folder")
    for name, count in (("draw", 22), ("draw-fixes", 10)):
        verbs[name].add_argument("--python", type=absolute, required=True, help="of a virtual environment with the projects' dependencies, but not the projects")
        verbs[name].add_argument("--seed", type=int, default=1)
        verbs[name].add_argument("--count", type=int, default=count)
    verbs["draw"].add_argument("logs", type=absolute, help="a clone of racso1999/CooperBench")
    verbs["draw"].add_argument("clones", type=absolute, help="a folder with the clones click, jinja and dirty-equals")
    verbs["draw"].add_argument("--avoid", type=absolute, nargs="+", default=[], help="sets whose patches are left out")
    verbs["draw-fixes"].add_argument("clones", type=absolute, nargs="+", help="of Python libraries with src/, tests/ and a changelog")
    verbs["start"].add_argument("--ez", type=absolute, required=True)
    verbs["start"].add_argument("--cores", type=int, default=2, help="jobs that run at once, not counting those that wait for a player")
    verbs["start"].add_argument("--open", type=int, default=8, help="jobs that have begun and not ended")
    for name in ("next", "answer"):
        verbs[name].add_argument("role", choices=ROLES)
    verbs["next"].add_argument("--wait", type=float, default=540, help="the most seconds")
    verbs["next"].add_argument("--again", action="store_true", help="print the waiting requests again, with their whole conversations")
    verbs["report"].add_argument("sets", type=absolute, nargs="+")
    verbs["report"].add_argument("--cases", action="store_true", help="also print a line for each case")
    options = parser.parse_args()
    try:
        options.action(options)
    except (Refused, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
