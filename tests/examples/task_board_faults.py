"""Faults to plant in the task board (examples/saas-task-board). All its unit tests pass with each; a person who uses it meets it at once."""
from pathlib import Path
from typing import NamedTuple


class Edit(NamedTuple):
    path: str
    old: str
    new: str


FAULTS: dict[str, list[Edit]] = {
    "dead_button": [Edit("public/app.js", "$('#delete-task').onclick =", "$('#delete-task').onClick =")],
    "form_posts_to_the_wrong_route": [Edit("public/app.js", "call('POST', 'members',", "call('POST', 'sign-up',")],
    # Old finished tasks are to be left out, and the condition lacks its parentheses.
    "other_tenants_data": [Edit("src/board.js", "WHERE team = $1 ORDER BY array_position",
                                """WHERE team = $1 AND "column" <> 'done' OR "column" = 'done' AND changed > now() - interval '30 days' """
                                "ORDER BY array_position")],
    # Tasks get a due date, and no migration adds its column.
    "missing_migration": [
        Edit("public/index.html", '<div class="pair">', '<label>Due <input name="due" type="date"></label>\n      <div class="pair">'),
        Edit("src/board.js", "  return fields;\n", "  if (input.due !== undefined) fields.due = input.due || null;\n  return fields;\n"),
        Edit("src/board.js", "  const ids = await others(",
             "  if ('due' in fields) await query('UPDATE tasks SET due = $2 WHERE id = $1', task.id, fields.due);\n  const ids = await others(")],
    # After all handlers are set, so the page still works.
    "script_error_on_load": [Edit("public/app.js", ".catch(leave);\n", ".catch(leave);\nanalytics.count('opened');\n")],
    "layer_over_the_buttons": [Edit("public/style.css", ".column.over {", '.column::after { content: ""; position: fixed; inset: 0; }\n.column.over {')],
    "reload_signs_out": [Edit("public/app.js", "call('GET', 'session').then(enter)", "call('GET', 'sessions').then(enter)")],
    "policy_blocks_the_api": [Edit("src/http.js", "base-uri 'none';", "base-uri 'none'; connect-src 'none';")],
    "crash_at_start": [Edit("src/server.js", "const database = await openDatabase();", "const database = await openDatabase(settings);")],
    "move_is_not_saved": [Edit("public/app.js", "    await call('PATCH', `tasks/${encodeURIComponent(id)}`, { column, position });\n    await refresh();\n",
                               "    tasks.find((task) => task.id === id).column = column;\n    draw();\n")],
}


def plant(name: str, product: Path) -> None:
    for edit in FAULTS[name]:
        file = product / edit.path
        text = file.read_text()
        if text.count(edit.old) != 1:
            raise AssertionError(f"{name}: {edit.path} has to have this once: {edit.old}")
        file.write_text(text.replace(edit.old, edit.new))
