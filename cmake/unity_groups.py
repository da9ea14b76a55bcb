#!/usr/bin/env python3
"""Writes the units of a program: unity_groups.py ROOT DIRECTORY FILE...

A unit is a file in DIRECTORY that includes several FILEs by their place below ROOT. There is a unit for each SIZE bytes
of source. A file's name chooses its unit, so that an edit or a new file leaves the others where they are, and ccache
finds them. A file that would define a name twice in the unit's anonymous namespaces goes to another one. The reading
of names is coarse on purpose: a name too many only makes the units smaller. Prints, separated by semicolons, what has
to be compiled: the units, and the files that stay alone.
"""
import re
import sys
import zlib
from pathlib import Path

SIZE = 350_000
REPEATABLE = {"using Steady = std::chrono::steady_clock;"}  # an alias may be declared again as the same
OPENS = re.compile(r"namespace \{")
CLOSES = re.compile(r"\}  // namespace$")
TYPE = re.compile(r"(?:struct|class|enum class|enum|union|using) (\w+)(?!\w*::)")
NAME = re.compile(r"(?!//|#|\}|using |namespace |static_assert|template)\S.*?((?:\w+::)*\b\w+)(?:\[\w*\])?(?: = | =$|\{|;|\()")


def private_names(text: str) -> set[str]:
    names: set[str] = set()
    inside = False
    for line in text.split("\n"):
        if OPENS.match(line):
            inside = True
        elif CLOSES.match(line):
            inside = False
        elif inside and line not in REPEATABLE:
            found = TYPE.match(line) or NAME.match(line)
            if found:
                names.add(found.group(1))
    # Tests of one suite have one name each already; their fixtures are types and found above.
    return names - {"TEST", "TEST_F", "TEST_P", "enum", "namespace"}


def group(files: list[Path]) -> list[list[Path]]:
    count = 1 + sum(file.stat().st_size for file in files) // SIZE
    groups: list[tuple[set[str], list[Path]]] = [(set(), []) for _ in range(count)]
    for file in sorted(files):
        names = private_names(file.read_text(encoding="utf-8"))
        first = zlib.crc32(file.name.encode()) % count
        for taken, members in groups[first:count] + groups[:first] + groups[count:]:
            if not names & taken:
                taken.update(names)
                members.append(file)
                break
        else:
            groups.append((names, [file]))
    return [members for _, members in groups if members]


def write_if_changed(path: Path, text: str) -> None:
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.write_text(text, encoding="utf-8")


def main(root: Path, directory: Path, files: list[Path]) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    compiled = []
    units = set()
    for members in group(files):
        if len(members) == 1:
            compiled.append(members[0])
            continue
        # Named after a member, so that a new file elsewhere leaves the other units as they are.
        unit = directory / f"{members[0].stem}_and_{len(members) - 1}_more.cc"
        while unit in units:
            unit = unit.with_name("_" + unit.name)
        units.add(unit)
        write_if_changed(unit, "".join(f'#include "{file.relative_to(root)}"\n' for file in members))
        compiled.append(unit)
    for old in set(directory.glob("*.cc")) - units:
        old.unlink()
    print(";".join(str(path) for path in compiled))


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), [Path(file).absolute() for file in sys.argv[3:]])
