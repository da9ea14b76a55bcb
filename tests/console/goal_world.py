"""Goals for looking at the console. Their planner is played here; nobody does the tasks that have a prompt, so they stay open."""
import json
import time

from world import HOSTILE, World

from harness import wait_until  # isort: skip  (world puts its folder on the path)


def requirement(name: str, text: str, **more: object) -> dict:
    return {"edit": "add_requirement", "id": name, "text": text, **more}


def task(name: str, title: str, requirements: str = "", after: str = "", **more: object) -> dict:
    work = {} if "run" in more else {"prompt": f"{title}. Keep to the style of boards.py."}
    check = {} if requirements else {"verify": "python3 -c 'import ast; ast.parse(open(\"boards.py\").read())'"}
    return {"edit": "add_task", "id": name, "title": title, "requirements": requirements.split(), "dependencies": after.split(), **work, **check, **more}


def start(world: World, name: str, description: str, plan: list[dict]) -> str:
    return world.run(json.dumps({
        "name": name, "repository": str(world.repository), "budget": {"cost_usd": 20, "deadline": "6h"},
        "goal": {"agents": ["coder", "second-coder"], "plan": plan, "complete": True},
        "tasks": [{"id": "goal", "agent": {"type": f"{name}-planner"}, "prompt": description, "retry": {"max_attempts": 1}}]}))


def plan(world: World, name: str, summary: str, *edits: dict) -> None:
    world.report(*world.take(f"{name}-planner"), outcome="succeeded", output={"summary": summary, "edits": edits}, cost_microusd=420_000)


def under_way(world: World, name: str = "boards", extra: str = "") -> str:
    """A goal with one requirement that holds, a task that has failed and a proposed change. `extra` ends each of its texts."""
    run = start(world, name, f"Boards that a team can archive, search and share.{extra}", [
        {"edit": "add_milestone", "id": "m1", "title": f"Boards are stored{extra}"}, {"edit": "add_milestone", "id": "m2", "title": "Search and sharing"},
        requirement("R1", f"Boards are kept in a table, with their name and whether they are archived.{extra}", milestone="m1",
                    how=f"schema.sql creates the table `boards`.{extra}", check=f"grep -q 'create table boards' schema.sql # {extra}"),
        requirement("R2", "Boards of the old format are imported without loss.", milestone="m2", check="test -e imported"),
        requirement("R3", "A search finds boards by a word of their name.", milestone="m2"),
        requirement("R4", "A board can be shared by a link that expires.", milestone="m2"),
        task("schema", f"Create the table{extra}", "R1", run="echo 'create table boards (name text, archived boolean);' > schema.sql"),
        task("import", "Import old boards", "R2", "schema", run="echo 'line 12: unknown column' >&2; exit 1"),
        task("index", f"Index the names{extra}", "", "schema", milestone="m2", budget_usd=1.5, candidates=2),
        task("search", "Search", "R3", "index"), task("links", "Links that expire", "R4", "schema"), task("guide", "Write the guide", "", "search links import")])
    plan(world, name, f"The old format is not documented, so the import has to wait for a person.{extra}",
         {"edit": "set_aside", "id": "R2", "reason": f"The old format is not documented.{extra}"})
    world.server.call("POST", f"/v1/runs/{run}/goal/changes", {"text": f"Also export as CSV{extra}"})
    plan(world, name, f"One more requirement, and a task for it.{extra}", requirement("R5", f"Boards can be exported as CSV.{extra}", milestone="m2"),
         task("export", "Export as CSV", "R5", "schema"))
    world.waiting(run)
    return run


def product(world: World) -> str:
    """A goal with a proposal that has a design, test files and items of a launch."""
    opens = """mkdir -p tests/access/added; echo '{"GET /about": {"who": "public"}}' > tests/access/added/about.json; touch about"""
    run = start(world, "product", "Boards on the web.", [
        requirement("R0", "There is a page about us.", check="test -e about"), task("about", "Add the page about us", "R0", run=opens),
        requirement("R1", "Boards have names."), task("names", "Name the boards", "R1")])
    wait_until(lambda: world.server.call("GET", f"/v1/runs/{run}/goal")["unapproved"], "the added access rule")
    world.server.call("POST", f"/v1/runs/{run}/goal/changes", {"text": "Make it a web service"})
    tested = {"test": "tests/boards.spec.js"}
    plan(world, "product", "A small service.", {"edit": "set_design", "stack": "Express and SQLite", "text": "## Data\n\nOne table of boards."},
         requirement("R2", "The first page lists the boards.", how="GET / has one link for each.", **tested),
         {"edit": "plan_launch", "take": [{"item": "health", **tested}, {"item": "container", **tested}]},
         task("list", "List the boards", "R2 launch-health launch-container"))
    world.waiting(run)
    return run


def waiting(world: World) -> str:
    """A goal whose planner waits for a usage limit that resets after the deadline."""
    run = start(world, "night", "Boards that work offline.", [
        requirement("R1", "Boards are cached.", check="test -e cache"), requirement("R2", "Changes are sent later."),
        task("cache", "Cache the boards", "R1", run="echo boards > cache")])
    reset = time.strftime("%FT%T.000Z", time.gmtime(time.time() + 7 * 3600))
    world.report(*world.take("night-planner"), outcome="failed", error={"code": "AGENT_FAILED", "message": "The limit is reached."},
                 outage={"cause": "usage_limit", "message": f"The limit is reached. {HOSTILE}", "reset_at": reset})
    return run


def large(world: World) -> str:
    """A goal of 500 open tasks: 25 chains of 16, and 100 that wait for nothing."""
    edits: list[dict] = [{"edit": "add_milestone", "id": f"m{n}", "title": f"Part {n}"} for n in range(5)]
    for n in range(500):
        edits += [requirement(f"R{n}", f"Feature {n} works.", milestone=f"m{n // 100}"),
                  task(f"t{n}", f"Build feature {n}", f"R{n}", f"t{n - 1}" if n < 400 and n % 16 else "")]
    run = start(world, "large", "Five hundred features.", edits)
    wait_until(lambda: world.server.run(run)["counts"]["total"] >= 1000, f"the tasks of {run}")
    return run
