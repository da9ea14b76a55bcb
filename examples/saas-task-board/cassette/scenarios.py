"""The acceptance scenarios, and what the agents that try them do in the browser. Elements are named by role and label: the references of a
page snapshot could differ between runs."""
import hashlib

from script import Call, Turn, turn

TASKS = "A visitor makes a team, adds a task and moves it to Doing. After a reload it is still there, and it can be deleted."
MEMBERS = "An owner adds a member and signs out. The member signs in and sees the team's board."
TENANTS = "Ada of Engines signs in, and then Grace of Compilers. Each sees her own team's tasks and none of the other's."

SEED_PASSWORD = "try the board"
PASSWORD = "a long enough one"
ENGINES = ["Order brass", "Write note G", "Translate the memoir"]
COMPILERS = ["Name the language", "Link the subroutines", "Find the moth"]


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


def adds_a_task() -> list[Turn]:
    word = unique(TASKS)
    return [
        turn("I make a team.", visit(), click("New team", "tab"),
             fill({"Team": "Painters", "Your name": "Frida", "E-mail address": f"frida-{word}@example.com", "Password": PASSWORD}),
             click("Make the team"), sees("Painters")),
        turn("Its first task.", click("+ Add a task", within="getByRole('region', { name: 'To do' })."),
             fill({"Title": "Paint the fence"}), click("Save"), sees_button("To Doing: Paint the fence")),
    ]


tasks_on_the_first_page = [
    *adds_a_task(),
    turn("The task is not there. I look at the page.", tool("browser_snapshot")),
    verdict("fails", "After Save the dialog closes, but the new task is not on the board."),
]

tasks = [
    *adds_a_task(),
    turn("Only a task in Doing has an arrow to Done.", click("To Doing: Paint the fence"), visit(), sees("Paint the fence"),
         sees_button("To Done: Paint the fence")),
    turn("", click("Paint the fence"), click("Delete"), absent("Paint the fence")),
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

tenants = [
    turn("", visit(), *signs_in("ada@example.com", SEED_PASSWORD), *map(sees, ENGINES), *map(absent, COMPILERS)),
    turn("Grace, in the same browser.", click("Sign out"), *signs_in("grace@example.com", SEED_PASSWORD), *map(sees, COMPILERS),
         *map(absent, ENGINES)),
    verdict("holds", "Each saw her team's task in every column, and none of the other team's."),
]
