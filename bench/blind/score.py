"""Counts the results of played cases."""
import re
from collections import Counter

from .cases import Case, Json, load
from .hidden import label
from .questions import answer_of

COMPARED_CHARACTERS = 80  # ez shortens long texts


def vanished(texts: list[str], verdict: Json, told_author: list[str]) -> list[str]:
    """Those that neither the person nor the author got to see. This does not rely on ez's own counts."""
    def letters(text: str) -> str:
        return re.sub(r"\W", "", text)
    shown = [letters(text) for text in [*told_author, *(finding["text"] for finding in verdict["findings"])]]
    return [text for text in texts if not any(letters(text[:COMPARED_CHARACTERS]) in one for one in shown)]


def row_of(case: Case) -> Json:
    end, name = load(case.play / "end.json"), f"{case.root.name}/{case.name}"
    if end["error"]:
        return {"case": name, "error": end["error"].splitlines()[-1]}
    verdict = load(case.play / "run.json")["verdict"]
    steps = [step for step in verdict["steps"] if step["kind"] == "review" and step["result"] != "not_tried"]

    def handed_in(field: str, key: str) -> list[str]:
        return [item.get(key, "") for review in end["reviews"] for item in review.get(field, [])]
    claims, notes = handed_in("probes", "claim"), handed_in("notes", "text") + handed_in("open_points", "question")
    return {"case": name, "first_right": label(case, case.first_patch)["right"], "final_right": label(case, case.final_patch)["right"],
            "outcome": verdict["outcome"], "reviewed": bool(steps), "sent_back": bool(end["told_author"]),
            "reader_stops": answer_of(case, "reader")["stop"], "fault": answer_of(case, "classifier"), "claims": len(claims),
            "vanished_claims": vanished(claims, verdict, end["told_author"]), "vanished_notes": vanished(notes, verdict, end["told_author"]),
            "examples": steps[0].get("examples", {}) if steps else {}, "dollars": end["dollars"]}


def totals(all_rows: list[Json]) -> Json:
    rows = [row for row in all_rows if "error" not in row]
    wrong, right = ([row for row in rows if row["first_right"] == is_right] for is_right in (False, True))
    stated = [row["fault"] for row in wrong if row["fault"].get("kind") == "stated"]

    def count(group: list[Json], *keys: str) -> Json:
        return {key: sum(one[key] for one in group) for key in keys}

    def fates(group: list[Json]) -> Json:
        return {"patches": len(group), **count(group, "sent_back", "reader_stops"), "waiting": sum(row["outcome"] == "needs_review" for row in group)}

    def added(field: str) -> Json:
        return {key: round(sum(row[field].get(key, 0) for row in rows), 4) for key in sorted({key for row in rows for key in row[field]})}
    return {"cases": len(all_rows), "no_result": {row["case"]: row["error"] for row in all_rows if "error" in row},
            "not_reviewed": [row["case"] for row in rows if not row["reviewed"]], "outcomes": Counter(row["outcome"] for row in rows),
            "wrong": fates(wrong) | {"fixed": sum(row["final_right"] for row in wrong)},
            "right": fates(right) | {"broken": sum(not row["final_right"] for row in right)},
            "faults": Counter(row["fault"].get("kind", "not classified") for row in wrong),
            "stated": {"faults": len(stated), **count(stated, "reached_author", "reader_found")},
            **count(rows, "claims"), **{key: sum(len(row[key]) for row in rows) for key in ("vanished_claims", "vanished_notes")},
            "examples": added("examples"), "dollars_of_played_calls": added("dollars")}
