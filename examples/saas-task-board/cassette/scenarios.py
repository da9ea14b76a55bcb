"""The acceptance scenarios, and what the agents that try them do in the browser. Elements are named by role and label: the references of a
page snapshot could differ between runs."""
import hashlib

from cassettes import Call, Turn, turn

TEAMS = "A visitor makes a team and adds a task, and sees none of the tasks of Engines. Ada of Engines sees hers, and not the visitor's."
TASKS = "A member adds a task and moves it to Doing. After a reload it is still there, and it can be deleted."
MEMBERS = "An owner adds a member and signs out. The member signs in and sees the team's board."

SEED_PASSWORD = "try the board"
PASSWORD = "a long enough one"
ENGINES = ["Order brass", "Write note G", "Translate the memoir"]  # one of each column


def unique(scenario: str) -> str:
    """The word that ez gives the agent for names that must be new."""
    return "q" + hashlib.sha256(scenario.encode()).hexdigest()[8:15]


def tool(name: str, **arguments: object) -> Call:
    return Call(f"mcp__product__{name}", arguments)


def visit() -> Call:
    return tool("browser_navigate", url="/")


def click(name: str, role: str = "button", within: str = "") -> Call:
    return tool("browser_click", element=name, target=f"{within}getByRole('{role}', {{ name: '{name}', exact: true }})")


def fill(values: dict[str, str]) -> Call:
    return tool("browser_fill_form", fields=[
        {"name": label, "type": "textbox", "target": f"getByRole('textbox', {{ name: '{label}' }})", "value": value}
        for label, value in values.items()])


def sees(text: str) -> Call:
    return tool("browser_verify_text_visible", text=text)


def sees_button(name: str) -> Call:
    return tool("browser_verify_element_visible", role="button", accessibleName=name)


def absent(text: str) -> Call:
    return tool("verify_text_absent", text=text)


def verdict(outcome: str, reason: str) -> Turn:
    return turn("", Call("finish", {"output": {"verdict": outcome, "reason": reason}}))


def signs_in(email: str, password: str) -> list[Call]:
    return [fill({"E-mail address": email, "Password": password}), click("Sign in"), sees("Sign out")]


def adds_task(title: str) -> list[Call]:
    return [click("+ Add a task", within="getByRole('region', { name: 'To do' })."), fill({"Title": title}), click("Save"),
            sees_button(f"To Doing: {title}")]


signs_up = turn("I make a team.", visit(), click("New team", "tab"),
                fill({"Team": "Painters", "Your name": "Frida", "E-mail address": f"frida-{unique(TEAMS)}@example.com", "Password": PASSWORD}),
                click("Make the team"), sees_button("Sign out"))

teams_on_the_first_page = [
    signs_up,
    turn("There is no board. I look at the page.", tool("browser_snapshot"), tool("browser_network_requests")),
    verdict("fails", "Make the team shows 'There is nothing here.' The page posts to /api/signup, which answers 404."),
]

teams = [
    signs_up,
    turn("Its first task.", sees("Painters"), *adds_task("Paint the fence")),
    turn("Nothing of Engines may be here.", *map(absent, ENGINES)),
    turn("Ada, in the same browser.", click("Sign out"), *signs_in("ada@example.com", SEED_PASSWORD), *map(sees, ENGINES), absent("Paint the fence")),
    verdict("holds", "The new team has its task. Each team saw its own tasks, and none of the other's."),
]

TITLE = f"Debug {unique(TASKS)}"
tasks = [
    turn("", visit(), *signs_in("grace@example.com", SEED_PASSWORD), *adds_task(TITLE)),
    turn("Only a task in Doing has an arrow to Done.", click(f"To Doing: {TITLE}"), visit(), sees(TITLE), sees_button(f"To Done: {TITLE}")),
    turn("", click(TITLE), click("Delete"), absent(TITLE)),
    verdict("holds", "The task was added and moved, was in Doing after a reload, and is gone after Delete."),
]

MEMBER = f"charles-{unique(MEMBERS)}@example.com"
members = [
    turn("Ada owns a team of the seed.", visit(), *signs_in("ada@example.com", SEED_PASSWORD)),
    turn("", click("Members"), fill({"Name": "Charles", "E-mail address": MEMBER, "First password": PASSWORD}), click("Add"), sees(MEMBER),
         click("Close"), click("Sign out")),
    turn("", *signs_in(MEMBER, PASSWORD), sees("Charles"), sees(ENGINES[0])),
    verdict("holds", "The new member signed in and saw the tasks of Engines."),
]
