"""An agent of the type `shout`. Ctrl-C lets it finish what it holds."""
from ez_aigent import Attempt, Client, WorkItem


def shout(task: WorkItem, attempt: Attempt) -> dict[str, str]:
    attempt.log(f"asked: {task['prompt']}")
    return {"text": str(task["prompt"]).upper()}


Client().work("shout", shout, capacity=4)
