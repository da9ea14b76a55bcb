"""Faults to plant in the task board (examples/saas-task-board). All its unit tests pass with each of them."""
from pathlib import Path
from typing import NamedTuple


class Edit(NamedTuple):
    path: str
    old: str
    new: str


class Fault(NamedTuple):
    edits: list[Edit]
    report: str  # a pattern for what the replay says, so that it fails for this reason and no other

    def plant(self, product: Path) -> None:
        for edit in self.edits:
            file = product / edit.path
            text = file.read_text()
            if text.count(edit.old) != 1:
                raise AssertionError(f"{edit.path} has to have this once: {edit.old}")
            file.write_text(text.replace(edit.old, edit.new))


def last_step(code: str) -> str:
    """The steps of a report end with the one that failed."""
    return rf"{code}.*\n(?! +await )"


FAULTS = {
    "dead_button": Fault(
        [Edit("public/app.js", "$('#delete-task').onclick =", "$('#delete-task').onClick =")],
        "name: 'Delete'.*\n" + last_step(" +await expect.*Debug")),
    "form_posts_to_the_wrong_route": Fault(
        [Edit("public/app.js", "call('POST', 'members',", "call('POST', 'sign-up',")],
        "POST /api/sign-up answered 400"),
    # Old finished tasks are to be left out, and the condition lacks its parentheses.
    "other_tenants_data": Fault(
        [Edit("src/board.js", "WHERE team = $1 ORDER BY array_position",
              """WHERE team = $1 AND "column" <> 'done' OR "column" = 'done' AND changed > now() - interval '30 days' ORDER BY array_position""")],
        last_step("await expect.*Translate the memoir")),
    # Tasks get a due date, and no migration adds its column.
    "missing_migration": Fault(
        [Edit("public/index.html", '<div class="pair">', '<label>Due <input name="due" type="date"></label>\n      <div class="pair">'),
         Edit("src/board.js", "  return fields;\n", "  if (input.due !== undefined) fields.due = input.due || null;\n  return fields;\n"),
         Edit("src/board.js", "  const ids = await others(",
              "  if ('due' in fields) await query('UPDATE tasks SET due = $2 WHERE id = $1', task.id, fields.due);\n  const ids = await others(")],
        'column "due" of relation "tasks" does not exist'),
    # After all handlers are set, so the page still works.
    "script_error_on_load": Fault(
        [Edit("public/app.js", ".catch(leave);\n", ".catch(leave);\nanalytics.count('opened');\n")],
        "uncaught error: analytics is not defined"),
    "layer_over_the_buttons": Fault(
        [Edit("public/style.css", ".column.over {", '.column::after { content: ""; position: fixed; inset: 0; }\n.column.over {')],
        "intercepts pointer events"),
    "reload_signs_out": Fault(
        [Edit("public/app.js", "call('GET', 'session').then(enter)", "call('GET', 'sessions').then(enter)")],
        "page.goto.*\n" + last_step(" +await expect.*Debug")),
    "policy_blocks_the_api": Fault(
        [Edit("src/http.js", "base-uri 'none';", "base-uri 'none'; connect-src 'none';")],
        "console: .*Content Security Policy"),
    "crash_at_start": Fault(
        [Edit("src/server.js", "const database = await openDatabase();", "const database = await openDatabase(settings);")],
        "settings is not defined"),
    "move_is_not_saved": Fault(
        [Edit("public/app.js", "    await call('PATCH', `tasks/${encodeURIComponent(id)}`, { column, position });\n    await refresh();\n",
              "    tasks.find((task) => task.id === id).column = column;\n    draw();\n")],
        last_step("await expect.*To Done: Debug")),
}
