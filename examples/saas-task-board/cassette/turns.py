"""The agents' replies, task by task, in the order in which they are asked for. This is a model-written script, written for this
example; it is not a recording of the vendors' models. build.py turns it into the cassette."""
from itertools import chain

import scenarios
from cassettes import Turn, edit, finish, plan, turn
from script import files, product, read, search, tests, write, writes_check

# ---- the planner ----


def plan_1(accept: list[str]) -> list[Turn]:
    return [
        turn("I look at what there is.", files()),
        turn("An empty repository, so everything is new. Two milestones; I plan the first one in detail.",
             plan("add_milestone", id="parts", title="The service starts, and its parts work"),
             plan("add_milestone", id="teams", title="Teams use the board in a browser"),
             plan("add_requirement", id="R1", milestone="parts", text="The service answers, and its answers cannot be framed or sniffed.",
                  how="`createApp({database})` of src/app.js, over `await openDatabase({schema})` of src/database.js, gives a `handler` for "
                      "http.createServer. GET /api/health answers {\"ok\": true}."),
             plan("add_requirement", id="R2", milestone="parts", text="Tasks are stored, and a change sets only the fields that people may set.",
                  how="`createBoard({database})` of src/board.js gives `list(team)`, `create(team, author, fields)`, "
                      "`change(team, id, fields)` and `remove(team, id)`. Teams and authors are rows of `teams (name)` and "
                      "`users (team, role, name, email, password)`."),
             plan("add_requirement", id="R3", milestone="parts", text="Tries are limited within any window of time.",
                  how="`createThrottle({limit, windowMs, clock})` of src/throttle.js gives `take(key)`, which answers "
                      "`{allowed, retryAfterS}`. A refused try does not count."),
             plan("add_requirement", id="R4", milestone="parts", text="Passwords are kept as scrypt hashes with a salt each.",
                  how="`hashPassword(password)` and `verifyPassword(password, stored)` of src/passwords.js. A hash begins with `scrypt$`."),
             plan("add_requirement", id="R5", milestone="teams", text="The API asks for a session and its CSRF token, and keeps teams apart.",
                  how="The routes of the description, through the handler of `createApp`. What belongs to another team is not found (404)."),
             plan("add_requirement", id="R6", milestone="teams", text="Teams sign up in the browser, and each has a board of its own.",
                  accept=accept)),
        turn("The foundation first; the two others need only that, and run side by side.",
             plan("add_task", id="foundation", title="The foundation of the service", agent="claude", requirements=["R1"],
                  prompt="Write package.json with its lock file, .ez/environment.yaml, the migration of teams and users, src/database.js, "
                         "src/http.js, src/app.js and src/server.js, with tests. src/http.js exports `HttpError(status, message)` and "
                         "`createHandler({routes, authenticate, publicDir})`, which looks after sessions, CSRF tokens, origins, bodies, headers "
                         "and the files of public/. Later tasks add their routes."),
             plan("add_task", id="board", title="Tasks and columns", agent="gpt", requirements=["R2"], dependencies=["foundation"],
                  prompt="Write the migration of tasks and src/board.js, with tests."),
             plan("add_task", id="guards", title="Passwords and the limit of tries", agent="deepseek", requirements=["R3", "R4"],
                  dependencies=["foundation"], prompt="Write src/passwords.js and src/throttle.js, with tests.")),
        turn("", finish("Six requirements in two milestones. Three tasks make the parts; the API and the page are planned when those work.")),
    ]


plan_2 = [
    turn("The task guards never got the window right, and that holds the passwords back too. I split it, and give the throttle to "
         "another agent.",
         plan("add_task", id="passwords", title="Hashes of passwords", agent="deepseek", requirements=["R4"], replaces="guards",
              prompt="Write src/passwords.js, with tests. Compare in constant time."),
         plan("add_task", id="throttle", title="The limit of tries", agent="gpt", requirements=["R3"], replaces="guards",
              prompt="Write src/throttle.js, with tests. The window slides: keep the time of each try. `giveBack(key)` takes the newest "
                     "try back.")),
    turn("", finish("guards is split into passwords and throttle.")),
]

plan_3 = [
    turn("The parts work. I read what the routes have to fit into.", files(folder="src"), read("src/app.js")),
    turn("The page is tried against the running API, so it waits for that.",
         plan("add_task", id="api", title="Accounts, the routes and the seed", agent="claude", requirements=["R5"],
              prompt="Write the migration of sessions, src/accounts.js, src/routes/ and src/seed.js, with tests, and put them into src/app.js "
                     "and .ez/environment.yaml. The team is the session's. Describe the routes in docs/API.md, and in docs/SECURITY.md what "
                     "protects the teams."),
         plan("add_task", id="page", title="The web page", agent="mistral", requirements=["R6"], dependencies=["api"],
              prompt="Write the page into public/, without a framework, with tests, and README.md. Everything works by keyboard, and no "
                     "text of a person becomes markup.")),
    turn("", finish("The API, then the page.")),
]

# ---- the work ----

APP_BEFORE = """// Puts the parts together: everything that the service offers is listed here.
import { fileURLToPath } from 'node:url';
import { createHandler } from './http.js';

const publicDir = fileURLToPath(new URL('../public', import.meta.url));

export function createApp({ database }) {
  const health = async () => ({ body: (await database.query('SELECT true AS ok'))[0] });
  const routes = [{ method: 'GET', path: '/api/health', access: 'anybody', handle: health }];
  return { handler: createHandler({ routes, publicDir }), routes };
}
"""

foundation = [
    turn("I look at what there is.", files()),
    turn("One package, and a PostgreSQL beside every task. The service applies its migrations when it starts.",
         write("package.json"), write("package-lock.json"), write(".gitignore"), write(".ez/environment.yaml", ("  seed: node src/seed.js\n", "")),
         write("migrations/001-teams.sql"), write("src/database.js")),
    turn("Everything that all routes share belongs in the handler, so that no route can forget it.",
         write("src/http.js"), write("src/app.js", content=APP_BEFORE), write("src/server.js")),
    turn("The tests, and helpers for those to come. This workspace has no database yet; the check will have one.",
         write("tests/helpers/database.js"), write("tests/helpers/serve.js"), write("tests/database.test.js"), write("tests/http.test.js"),
         tests("http")),
    turn("", finish("The environment, the database with migrations, the handler with sessions, CSRF, origins, bounded JSON bodies and static "
                    "files, and the server. The tests of the handler pass. No feature has routes yet.")),
]

# The first version takes every field of a request. Its tests do not see that, the check does, and the model fixes it.
KNOWN = "update(query, team, await find(query, team, id), fields)"
ALL = "update(query, team, { ...await find(query, team, id), ...input }, fields)"
LAST_TEST = "[0, 1, 2, 3]);\n});\n"
FORGED = product("tests/board.test.js").partition(LAST_TEST)[2]
board = [
    turn("", read("src/database.js"), read("migrations/001-teams.sql")),
    turn("Every query names the team: a function that gets the wrong one finds nothing.",
         write("migrations/002-tasks.sql"), write("src/board.js", (KNOWN, ALL)), write("tests/board.test.js", (FORGED, "")), tests("board")),
    turn("", finish("The table of tasks, and src/board.js with list, create, change and remove; positions without gaps. The tests pass.")),
    turn("The check is right: a change copies the whole request, so it can name another id. Only the fields that were looked at may be "
         "set, and a test has to say so.",
         edit("src/board.js", ALL, KNOWN), edit("tests/board.test.js", LAST_TEST, LAST_TEST + FORGED), tests("board")),
    turn("", finish("A change sets title, notes, column, position and assignee, and nothing else; a test holds that. All pass.")),
]

# The model takes a window that begins with the first try for one that slides, and does not let go of that: the check goes back to it
# three times in each attempt. Files are written whole, because an attempt may begin with the changes of the one before.
SLIDING = """  function recent(key, now) {
    return (tries.get(key) ?? []).filter((time) => time > now - windowMs);
  }
"""


def fixed(condition: str) -> str:
    return f"""  function recent(key, now) {{
    const times = tries.get(key) ?? [];
    return {condition} ? [] : times;
  }}
"""


def fixed_window(text: str, condition: str, summary: str) -> Turn:
    return turn(text, write("src/throttle.js", (SLIDING, fixed(condition))), finish(summary))


guards = [
    turn("", write("src/passwords.js")),
    fixed_window("The tries of a key, and when they began.", "now - times[0] >= windowMs", "Passwords and the throttle."),
    fixed_window("An error of one at the edge of the window, I think.", "now - times[0] > windowMs", "The edge is as it should be."),
    fixed_window("Then the newest try has to count.", "now - times.at(-1) >= windowMs", "The window is counted from the newest try."),
    fixed_window("That was worse. I go back.", "now - times[0] >= windowMs", "As it was; the check asks for more than the task says."),
]
guards_again = [
    turn("", write("src/passwords.js")),
    fixed_window("The window begins with the first try.", "now - times[0] >= windowMs", "Passwords and the throttle."),
    *[turn("", finish("I see nothing to change."))] * 3,
]

throttle = [
    turn("The window slides, so each try has to leave it by itself. I keep the time of each.",
         write("src/throttle.js"), write("tests/throttle.test.js"), tests("throttle")),
    turn("", finish("createThrottle with a window that slides. Tests for that, for refused tries and for giveBack pass.")),
]

passwords = [
    turn("", write("src/passwords.js")),
    turn("The tests.", write("tests/passwords.test.js"), tests("passwords")),
    turn("", finish("hashPassword and verifyPassword with scrypt (N = 32768), salt and cost kept in the hash. The tests pass.")),
]

api = [
    turn("I read what I build upon.", read("src/board.js"), read("src/passwords.js"), read("src/throttle.js")),
    turn("An unknown address is compared with the hash of a password that nobody knows, so that it takes as long.",
         write("migrations/003-sessions.sql"), write("src/accounts.js"), write("tests/accounts.test.js")),
    turn("The routes: a try counts before the password is looked at, and no route takes a team from the request.",
         write("src/routes/accounts.js"), write("src/routes/board.js"), write("src/app.js"),
         write("tests/account-routes.test.js"), write("tests/board-routes.test.js")),
    turn("Now one team against another, through the whole application.", write("tests/isolation.test.js"), tests("isolation")),
    turn("Two teams for previews, and the documents.",
         write("src/seed.js"), write(".ez/environment.yaml"), write("docs/API.md"), write("docs/SECURITY.md")),
    turn("", finish("Teams, members, sessions of 12 hours and the board, with their routes; the seed; the documents. The tests of "
                    "isolation pass.")),
]

# The first page posts the sign-up to a route that does not exist. No unit test sees that; the first acceptance agent does.
ROUTE = "['up', 'sign-up']"
WRONG_ROUTE = "['up', 'signup']"
page = [
    turn("", read("docs/API.md"), search("content-security-policy|TYPES|publicDir", glob="src/http.js")),
    turn("The page: a form for those who are not signed in, a board with three columns, two dialogs.",
         write("public/index.html"), write("public/icon.svg")),
    turn("Calm colours, one accent, dark where people like it dark.", write("public/style.css")),
    turn("The script makes elements, never markup. Arrows beside dragging, so that a keyboard is enough.", write("public/app.js", (ROUTE, WRONG_ROUTE))),
    turn("", write("README.md"), write("tests/page.test.js"), tests("page")),
    turn("", finish("The page with sign-in, sign-up, the board, a task's dialog and members; light and dark, for phones and keyboards. "
                    "Tests hold that it keeps to the content security policy and that no text becomes markup. They pass.")),
]
page_fixed = [
    turn("The route is /api/sign-up, as docs/API.md says.", edit("public/app.js", WRONG_ROUTE, ROUTE)),
    turn("", finish("The form of a new team posts to /api/sign-up.")),
]


def turns_by_task(long: bool) -> dict[str, list[Turn]]:
    """The turns of each task. The long form has two more scenarios."""
    more = {scenarios.TASKS: scenarios.tasks, scenarios.MEMBERS: scenarios.members} if long else {}
    return {
        "plan-1": plan_1([scenarios.TEAMS, *more]),
        "check-r1": writes_check("site", "service"),
        "check-r2": writes_check("board"),
        "check-r3": writes_check("throttle"),
        "check-r4": writes_check("passwords"),
        "foundation": foundation,
        "board": board,
        "guards": guards + guards_again * 4,  # five attempts
        "plan-2": plan_2,
        "passwords": passwords,
        "throttle": throttle,
        "plan-3": plan_3,
        "check-r5": writes_check("site", "api"),
        "api": api,
        # Acceptance agents ask under the author's task, one after the other. After the fix, only the scenario that failed needs one.
        "page": [*page, *scenarios.teams_on_the_first_page, *chain(*more.values()), *page_fixed, *scenarios.teams],
    }
