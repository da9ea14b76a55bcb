#!/usr/bin/env python3
"""Prints the cassette of one run: the goal, or one of its two changes. The files that its agents write are in work/."""
import argparse
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from cassettes import Call, Turn, cassette, edit, files_in, finish, plan, run, turn  # noqa: E402

WORK = Path(__file__).resolve().parent / "work"
ROLES = ["member", "owner"]

HELPERS = """const account = (name) => ({team: name, email: `${name}-${unique}@example.com`, password: 'long enough'});
const send = (cookie, method, path, body) => fetch(path, {method, headers: {cookie, 'content-type': 'application/json'}, body: JSON.stringify(body)});
const enter = async (path, name) => (await send('', 'POST', path, account(name))).headers.get('set-cookie').split(';')[0];
const notes = async (cookie) => (await send(cookie, 'GET', '/api/notes')).json();"""
ON_A_PHONE = """await phone(page);
await page.goto('/');
for (const [label, value] of Object.entries(account('ada'))) await page.getByLabel(label).fill(value);
await page.getByRole('button', {name: 'Sign up'}).click();
await page.getByLabel('Note').fill('<b>Buy ink</b>');
await page.getByRole('button', {name: 'Add'}).click();
await expect(page.getByRole('listitem')).toHaveText('<b>Buy ink</b>');
await picture(page);"""
WRITES_A_NOTE = """const owner = await enter('/api/sign-up', 'grace');
const note = await (await send(owner, 'POST', '/api/notes', {text: 'Find the #moth'})).json();
"""
NEW_MEMBER = WRITES_A_NOTE + """await send(owner, 'POST', '/api/members', account('joan'));
assert.deepEqual(await notes(await enter('/api/sign-in', 'joan')), [note]);"""
DELETE_TWICE = WRITES_A_NOTE + """assert.ok((await send(owner, 'DELETE', `/api/notes/${note.id}`)).ok);
assert.ok(!(await send(owner, 'DELETE', `/api/notes/${note.id}`)).ok);"""
SHARED_TAG = WRITES_A_NOTE + """await send(owner, 'POST', '/api/notes', {text: 'Another #Moth'});
await send(owner, 'DELETE', `/api/notes/${note.id}`);
assert.deepEqual((await notes(owner)).map((one) => one.tags), [['moth']]);"""


def does(summary: str, *calls: Call) -> list[Turn]:
    return [turn("", *calls), turn("", finish(summary))]


def files(folder: str) -> list[Call]:
    return [Call("write_file", {"path": path, "content": text}) for path, text in files_in(WORK / folder).items()]


def adds_test(name: str) -> Call:
    return run(f"cat >> tests/notes.test.js <<'END'\n\n{(WORK / name).read_text()}END")


def writes_tests(*calls: Call) -> list[Turn]:
    return does("The tests, and data of the present version.", *calls, run("node tests/record-release.js"),
                run("""echo '{"command": "node --test {file}"}' > /ez/out/tests.json"""))


def explores(journeys: dict[str, str]) -> list[Turn]:
    return [turn("", Call("run_journeys", {"helpers": HELPERS, "journeys": [{"name": name, "script": script} for name, script in journeys.items()]})),
            turn("", Call("finish", {"output": {"failures": [], "gaps": []}}))]


def requirement(name: str, file: str, text: str) -> Call:
    return plan("add_requirement", id=name, test=f"tests/{file}.test.js", text=text)


BUILD = {
    "plan-1": does(
        "A skeleton, and then accounts and notes side by side.",
        plan("set_design", stack="Node.js, Express, PostgreSQL, node:test, ESLint", text=(WORK / "DESIGN.md").read_text(),
             environment=(WORK / "environment.yaml").read_text(), accounts=True,
             access={"tenant_roles": ROLES, "routes": {"public": ["GET /health", "POST /api/sign-up", "POST /api/sign-in"], "user": ["GET /api/me"],
                                                       "member": ["GET /api/notes", "POST /api/notes"], "owner": ["POST /api/members"]}}),
        requirement("R1", "accounts", "Anybody can sign up with a new team, and sign in."),
        requirement("R2", "accounts", "The owner adds members."),
        requirement("R3", "notes", "Members write notes, and read those of their team, newest first."),
        requirement("R4", "notes", "The page is served at /."),
        plan("plan_launch", take=[{"item": "health", "test": "tests/launch.test.js"}, {"item": "settings", "test": "tests/launch.test.js"},
                                  {"item": "migrations", "test": "tests/migrations.test.js"}],
             leave_out=["reset", "payments", "container", "readme", "phone"], reason="This example is kept small."),
        plan("add_task", id="skeleton", title="Set up Express, PostgreSQL, lint and CI", skeleton=True, prompt="Include the whole schema and sessions."),
        plan("add_task", id="accounts", title="Add sign-up, sign-in and members", requirements=["R1", "R2", "launch-health", "launch-settings"],
             prompt="Write src/routes/accounts.js."),
        plan("add_task", id="notes", title="Add notes and their page", requirements=["R3", "R4", "launch-migrations"],
             prompt="Write src/routes/notes.js and public/.")),
    "skeleton": does("The server, its schema, sessions and the tests' fixtures.", *files("skeleton")),
    "tests-1": writes_tests(*files("tests")),
    "accounts": does("Passwords are kept as scrypt hashes.", *files("accounts")),
    "notes": does("Notes belong to the session's team.", *files("notes")),
    "explore-1": explores({"Sign up and write a note on a phone": ON_A_PHONE, "A new member reads earlier notes": NEW_MEMBER}),
}

DELETE = {
    "plan-1": does(
        "One new route, for the owner.",
        plan("set_design", access={"tenant_roles": ROLES, "routes": {"owner": ["DELETE /api/notes/:note"]}}),
        requirement("R5", "notes", "The owner can delete a note."),
        plan("plan_launch", take=[{"item": "migrations"}]),
        plan("add_task", id="delete", title="Let the owner delete notes", requirements=["R5", "launch-migrations"], prompt="Write src/routes/delete.js.")),
    "tests-1": writes_tests(adds_test("delete-test.js")),
    "delete": does("A note of another team is not found.", *files("delete")),
    "explore-1": explores({"Delete a note twice": DELETE_TWICE}),
}

TAGS = {
    "plan-1": does(
        "A column of tags, which a migration fills.",
        requirement("R6", "notes", "The #words of a note are its tags."),
        plan("plan_launch", take=[{"item": "migrations", "how": "The #words of each recorded note end up in its `tags`."}]),
        plan("add_task", id="tags", title="Tag notes by their #words", requirements=["R6", "launch-migrations"], prompt="Add the column notes.tags.")),
    "tests-1": writes_tests(
        adds_test("tags-test.js"),
        edit("tests/migrations.test.js", "assert.equal(notes.json.length, 2);",
             "assert.deepEqual(notes.json.map((note) => note.tags), [['ink', 'paper'], []], 'earlier notes lack their tags');")),
    "tags": [*does("New notes get tags.", *files("tags"),
                   edit("src/routes/notes.js", "(team, text) VALUES ($1, $2)", "(team, text, tags) VALUES ($1, $2, tags_in($2))"),
                   edit("DESIGN.md", "Ids are UUIDs.", "Ids are UUIDs.\nThe `tags` of a note are its #words, sorted and in lower case.")),
             *does("New notes get tags, and the migration tags the existing ones.",
                   run("echo 'UPDATE notes SET tags = tags_in(text);' >> migrations/002-tags.sql"))],
    "explore-1": explores({"Delete one of two notes with a tag": SHARED_TAG}),
}

if __name__ == "__main__":
    runs = {"build": BUILD, "delete": DELETE, "tags": TAGS}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("run", choices=runs)
    sys.stdout.write(cassette(runs[parser.parse_args().run], "see examples/team-notes."))
