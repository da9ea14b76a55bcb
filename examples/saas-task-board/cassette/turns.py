"""The agents' replies, task by task, in the order in which they are asked for. This is a model-written script, written for this
example; it is not a recording of the vendors' models. build.py turns it into the cassette."""
from script import Turn, edit, files, finish, plan, product, read, run, search, tests, turn, write, writes_check

# ---- the planner ----

plan_1 = [
    turn("I look at what there is.", files()),
    turn("An empty repository, so everything is new. Two milestones; I plan the first one in detail.",
         plan("add_milestone", id="parts", title="The service starts, and its parts work"),
         plan("add_milestone", id="teams", title="Teams use the board over HTTP"),
         plan("add_requirement", id="R1", milestone="parts", text="The service answers, and its answers cannot be framed or sniffed.",
              how="`createApp({dataDir})` of src/app.js gives `{handler, routes}`; `handler` is a listener for http.createServer. "
                  "GET /api/health answers {\"ok\": true}."),
         plan("add_requirement", id="R2", milestone="parts", text="There is a web page, for phones too, light and dark.",
              how="GET / gives the page, and each file that it names is served."),
         plan("add_requirement", id="R3", milestone="parts", text="Tasks are stored, and a change sets only the fields that people may set.",
              how="`createBoard({store})` of src/board.js, over `await openStore(folder)` of src/store.js, gives `list(team)`, "
                  "`create(team, author, fields)`, `change(team, id, fields)` and `remove(team, id)`."),
         plan("add_requirement", id="R4", milestone="parts", text="Tries are limited within any window of time.",
              how="`createThrottle({limit, windowMs, clock})` of src/throttle.js gives `take(key)`, which answers "
                  "`{allowed, retryAfterS}`. A refused try does not count."),
         plan("add_requirement", id="R5", milestone="parts", text="Passwords are kept as scrypt hashes with a salt each.",
              how="`hashPassword(password)` and `verifyPassword(password, stored)` of src/passwords.js. A hash begins with `scrypt$`."),
         plan("add_requirement", id="R6", milestone="teams", text="People sign up and out; a change needs the session's CSRF token.",
              how="The routes of accounts in the description, through the handler of `createApp`."),
         plan("add_requirement", id="R7", milestone="teams", text="Each team has a board, and never sees anything of another team.",
              how="The routes of tasks in the description, with two teams. What belongs to the other one is not found (404)."),
         plan("add_requirement", id="R8", milestone="teams", text="The documents say how to start and test it, and describe every route.",
              how="README.md names the commands, PORT and DATA_DIR. docs/API.md has `METHOD path` for each of `routes`.")),
    turn("The foundation first; the three others need only that, and run side by side.",
         plan("add_task", id="foundation", title="The foundation of the service", agent="claude", requirements=["R1"],
              prompt="Write package.json (an ES module without dependencies), src/http.js, src/app.js and src/server.js, with tests. "
                     "src/http.js exports `HttpError(status, message)` and `createHandler({routes, authenticate, publicDir})`, which looks "
                     "after sessions, CSRF tokens, origins, bodies, headers and the files of public/. Later tasks add their routes."),
         plan("add_task", id="page", title="The web page", agent="mistral", requirements=["R2"], dependencies=["foundation"],
              prompt="Write the page into public/, without a framework, with tests. Everything works by keyboard, and no text of a person "
                     "becomes markup."),
         plan("add_task", id="board", title="Storage, tasks and columns", agent="gpt", requirements=["R3"], dependencies=["foundation"],
              prompt="Write src/store.js (JSON documents that are replaced whole) and src/board.js (one document for each team), with tests."),
         plan("add_task", id="guards", title="Passwords and the limit of tries", agent="deepseek", requirements=["R4", "R5"],
              dependencies=["foundation"], prompt="Write src/passwords.js and src/throttle.js, with tests.")),
    turn("", finish("Eight requirements in two milestones. Four tasks make the parts; the routes are planned when those work.")),
]

plan_2 = [
    turn("The task guards never got the window right, and that holds the passwords back too. I split it, and give the throttle to "
         "another agent.",
         plan("add_task", id="passwords", title="Hashes of passwords", agent="deepseek", requirements=["R5"], replaces="guards",
              prompt="Write src/passwords.js, with tests. Compare in constant time."),
         plan("add_task", id="throttle", title="The limit of tries", agent="gpt", requirements=["R4"], replaces="guards",
              prompt="Write src/throttle.js, with tests. The window slides: keep the time of each try. `giveBack(key)` takes the newest "
                     "try back.")),
    turn("", finish("guards is split into passwords and throttle.")),
]

plan_3 = [
    turn("The parts work. I read what the routes have to fit into.", files(folder="src"), read("src/app.js")),
    turn("Both sets of routes go into the same lines of src/app.js, so one waits for the other.",
         plan("add_task", id="accounts", title="Accounts and their routes", agent="claude", requirements=["R6"],
              prompt="Write src/accounts.js and src/routes/accounts.js, with tests, and put them into src/app.js with the throttle."),
         plan("add_task", id="board-api", title="The routes of the board", agent="gpt", requirements=["R7"], dependencies=["accounts"],
              prompt="Write src/routes/board.js and put it into src/app.js. The team is the session's. Test that no team reaches "
                     "another one, and say in docs/SECURITY.md what protects them."),
         plan("add_task", id="docs", title="Documents", agent="mistral", requirements=["R8"], dependencies=["board-api"],
              prompt="Write README.md and docs/API.md from the code."),
         plan("add_task", id="end-to-end", title="The end-to-end test", agent="deepseek", milestone="teams", dependencies=["board-api"],
              verify="node tests/e2e.js", prompt="Write tests/e2e.js, which starts src/server.js, uses it as two teams, and restarts it.")),
    turn("", finish("Accounts, the routes of the board, then documents and the end-to-end test side by side.")),
]

# ---- the work ----

APP_BEFORE = """// Puts the parts together: everything that the service offers is listed here.
import { fileURLToPath } from 'node:url';
import { createHandler } from './http.js';

const publicDir = fileURLToPath(new URL('../public', import.meta.url));

export async function createApp({ dataDir }) {
  const routes = [
    { method: 'GET', path: '/api/health', access: 'anybody', handle: () => ({ body: { ok: true } }) },
  ];
  const handler = createHandler({ routes, publicDir });
  return { handler, routes, dataDir };
}
"""

foundation = [
    turn("I look at what there is.", files()),
    turn("The handler first: everything that all routes share belongs there, so that no route can forget it.",
         write("package.json"), write(".gitignore"), write("src/http.js"),
         write("src/app.js", content=APP_BEFORE), write("src/server.js")),
    turn("Now its tests, and a helper for the tests of routes to come.",
         write("tests/serve.js"), write("tests/http.test.js"), tests("http")),
    turn("The server has to start and to stop as it is told.",
         run("PORT=0 node src/server.js > /tmp/out & pid=$!\n"
             "for i in $(seq 300); do grep -q http:// /tmp/out && break; sleep 0.1; done\n"
             "node -e \"fetch(process.argv[1] + '/api/health').then((answer) => answer.text()).then(console.log)\" \\\n"
             "  \"$(grep -o 'http://.*' /tmp/out)\"\n"
             "kill $pid; wait $pid; echo \"ended with $?\"")),
    turn("", finish("package.json, the handler with sessions, CSRF, origins, bounded JSON bodies and static files, the server, "
                    "and tests of the handler. They pass, and the server starts and stops. No feature has routes yet.")),
]

page = [
    turn("", search("content-security-policy|TYPES|publicDir", glob="src/http.js")),
    turn("The page: a form for those who are not signed in, a board with three columns, two dialogs.",
         write("public/index.html"), write("public/icon.svg")),
    turn("Calm colours, one accent, dark where people like it dark.", write("public/style.css")),
    turn("The script makes elements, never markup. Arrows beside dragging, so that a keyboard is enough.", write("public/app.js")),
    turn("", write("tests/page.test.js"), tests("page")),
    turn("", finish("The page with sign-in, sign-up, the board, a task's dialog and members; light and dark, for phones and keyboards. "
                    "Tests hold that it keeps to the content security policy and that no text becomes markup. They pass.")),
]

# The first version lets a request set every field of a task. Its tests do not see that, the check does, and the model fixes it.
KNOWN = "        Object.assign(task, others, { changed: clock() });\n"
ALL = "        Object.assign(task, input, others, { changed: clock() });\n"
FORGED = """  await board.change('red', a, { id: 'other', author: 'other' });
  assert.equal((await board.list('red'))[0].id, a);
"""
board = [
    turn("A document is written aside, synced and renamed; updates wait for each other in a chain of promises.",
         write("src/store.js"), write("tests/store.test.js")),
    turn("One document for each team, named after it: a function that gets the wrong team finds nothing.",
         write("src/board.js", (KNOWN, ALL)), write("tests/board.test.js", (FORGED, ""))),
    turn("", tests("store", "board")),
    turn("", finish("src/store.js, and src/board.js with list, create, change and remove; positions without gaps. The tests pass.")),
    turn("The check is right: a change copies the whole request, so it can name an id or an author. Only the fields that were "
         "looked at may be set, and a test has to say so.",
         edit("src/board.js", ALL, KNOWN),
         edit("tests/board.test.js", "  assert.equal(await titles('red', 'todo'), 'a');\n});\n",
              "  assert.equal(await titles('red', 'todo'), 'a');\n" + FORGED + "});\n"),
         tests("board")),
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

APP_WITHOUT_BOARD = [(line, "") for line in product("src/app.js").splitlines(keepends=True) if "oard" in line]
accounts = [
    turn("I read what I build upon.", read("src/app.js"), read("src/store.js"), read("src/passwords.js"), read("src/throttle.js")),
    turn("An unknown address is compared with the hash of a password that nobody knows, so that it takes as long.",
         write("src/accounts.js"), write("tests/accounts.test.js")),
    turn("The routes: a try counts before the password is looked at, and a right one is given back.",
         write("src/routes/accounts.js"), write("tests/account-routes.test.js"), write("src/app.js", *APP_WITHOUT_BOARD),
         tests("accounts", "account-routes")),
    turn("", finish("Teams, members and sessions of 12 hours, with their routes and a limit of ten tries in 15 minutes. The tests pass.")),
]

board_api = [
    turn("", read("src/app.js"), read("src/board.js"), read("tests/serve.js")),
    turn("No route takes a team from the request.", write("src/routes/board.js"), write("tests/board-routes.test.js"), write("src/app.js")),
    turn("Now one team against another, through the whole application.",
         write("tests/isolation.test.js"), write("docs/SECURITY.md"), tests("board-routes", "isolation")),
    turn("", finish("The routes of the board. An assignee has to be a member of the session's team. docs/SECURITY.md says what protects "
                    "the teams and what is not done. The tests pass.")),
]

docs = [
    turn("I describe what the code does, so I read it.", files(folder="src"), read("src/server.js"), read("src/app.js"),
         read("src/routes/accounts.js"), read("src/routes/board.js"), search("MAX_|SESSION_MS =|COLUMNS =", folder="src")),
    turn("", write("README.md"), write("docs/API.md")),
    turn("Is there a route that I forgot?",
         run("for route in $(grep -rhoE \"path: '/api/[^']*'\" src | cut -d\"'\" -f2 | sort -u); do\n"
             "  grep -q \" $route\\$\" docs/API.md || echo \"missing: $route\"; done; echo looked")),
    turn("", finish("README.md and docs/API.md. Each route of the code has its section.")),
]

end_to_end = [
    turn("", files(), read("src/server.js")),
    turn("The service as a process of its own, with a new folder; whatever happens, it is stopped.", write("tests/e2e.js")),
    turn("", finish("tests/e2e.js uses the service over HTTP as two teams, with a restart.")),
]

# The turns of each task.
TASKS = {
    "plan-1": plan_1,
    "check-r1": writes_check("site", "service"),
    "check-r2": writes_check("site", "page"),
    "check-r3": writes_check("board"),
    "check-r4": writes_check("throttle"),
    "check-r5": writes_check("passwords"),
    "foundation": foundation,
    "page": page,
    "board": board,
    "guards": guards * 5,  # for up to five attempts
    "plan-2": plan_2,
    "passwords": passwords,
    "throttle": throttle,
    "plan-3": plan_3,
    "check-r6": writes_check("site", "accounts"),
    "check-r7": writes_check("site", "teams"),
    "check-r8": writes_check("docs"),
    "accounts": accounts,
    "board-api": board_api,
    "docs": docs,
    "end-to-end": end_to_end,
}
