"""Starts a run for the agent of worker.py, and prints what came of it."""
from ez_aigent import Client

with Client() as ez:
    ez.register({
        "name": "greet",
        "inputs": {"who": {"type": "string"}},
        "tasks": [{"id": "say", "agent": {"type": "shout"}, "prompt": "Hello, ${{ inputs.who }}"}],
    })
    run = ez.result(ez.start("greet", {"who": "Ada"}))
    print(run["state"], run["tasks"][0]["output"])
