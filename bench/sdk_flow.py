#!/usr/bin/env python3
"""bench/sdk_flow.py [RUNS [ROUNDS]]: the tasks a second that one Node program drives through the TypeScript SDK.

The program (sdk/typescript/bench/flow.ts) starts runs of four tasks, does the tasks, and waits for each run's end.
Each round has a new server with its default settings, and prints one line of JSON.
"""
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests/e2e"))
from harness import Server  # noqa: E402
from sdks import build_typescript, output_of  # noqa: E402


def main(runs: str = "20000", rounds: str = "3") -> None:
    with tempfile.TemporaryDirectory() as folder:
        built = build_typescript(Path(folder))
        for number in range(int(rounds)):
            server = Server(Path(folder, f"data-{number}")).start()
            try:
                print(output_of(["node", "bench/flow.js", runs], built, EZ_DATA=server.data), end="", flush=True)
            finally:
                server.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])
