"""trace_lines.py OUTPUT PROGRAM [ARGUMENT...]: runs a Python program, and appends each line of its folder that runs, as FILE:NUMBER."""
import os
import runpy
import sys
from types import FrameType


def main() -> None:
    output = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    del sys.argv[:2]
    folder = sys.path[0] = os.path.dirname(sys.argv[0])
    seen = set()

    def trace(frame: FrameType, _event: str, _argument: object) -> object:
        file = frame.f_code.co_filename
        if not file.startswith(folder + "/"):
            return None
        if (line := (file, frame.f_lineno)) not in seen:
            seen.add(line)
            os.write(output, f"{file[len(folder) + 1:]}:{frame.f_lineno}\n".encode())  # at once, because a test may kill the program
        return trace

    sys.settrace(trace)  # type: ignore[arg-type]
    runpy.run_path(sys.argv[0], run_name="__main__")


if __name__ == "__main__":
    main()
