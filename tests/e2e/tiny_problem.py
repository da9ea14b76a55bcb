"""A problem of two checkpoints in the layout of SlopCodeBench, written for these tests: a program that greets."""
import json
from pathlib import Path

SOLUTIONS = ['''import sys
if len(sys.argv) == 1:
    print("Hello!")
else:
    print(f"Hello, {sys.argv[1]}")
''', '''import sys
if len(sys.argv) == 1:
    print("Hello!")
elif sys.argv[1] == "--loud":
    print(f"HELLO, {sys.argv[2].upper()}!")
else:
    print(f"Hello, {sys.argv[1]}")
''']
CASES = [{"": "Hello!", "Ada": "Hello, Ada"}, {"--loud Ada": "HELLO, ADA!"}]
CONFTEST = '''def pytest_addoption(parser):
    parser.addoption("--entrypoint")
    parser.addoption("--checkpoint")
'''
TESTS = '''import subprocess, pytest
@pytest.mark.parametrize("arguments, greeting", %r)
def test_hidden_greeting(request, arguments, greeting):
    assert subprocess.getoutput(request.config.getoption("--entrypoint") + " " + arguments) == greeting
'''


def write_tiny_problem(data: Path) -> None:
    """As `data`/greeter."""
    files = {"tests/conftest.py": CONFTEST, "config.yaml": json.dumps({
        "entry_file": "greet", "checkpoints": {f"checkpoint_{number}": {"order": number} for number in (1, 2)}})}
    for number, wish in enumerate(("greets the person that it is given", "shouts with --loud")):
        name = f"checkpoint_{number + 1}"
        files |= {f"{name}.md": f"<!-- A note for people. -->\n`%%%ENTRYPOINT:entry_command%%%` {wish}.\n",
                  f"solutions/{name}/greet.py": SOLUTIONS[number], f"tests/test_{name}.py": TESTS % list(CASES[number].items())}
    for path, text in files.items():
        (data / "greeter" / path).parent.mkdir(parents=True, exist_ok=True)
        (data / "greeter" / path).write_text(text)
