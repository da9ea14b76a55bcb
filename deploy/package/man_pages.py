"""ez(1), and ez-COMMAND(1) for each command, from what the binary says about itself."""
import re
from collections.abc import Callable, Iterator

ENTRY = re.compile(r"  (\S.*?)(?:  +(\S.*))?")


def roff(text: str) -> str:
    plain = text.replace("\\", r"\e").replace("-", r"\-").replace("'", r"\(aq").replace("`", r"\(ga")
    return r"\&" + "".join(letter if letter.isascii() else rf"\[u{ord(letter):04X}]" for letter in plain)


def body(lines: list[str]) -> Iterator[str]:
    examples = False
    for line in filter(str.strip, lines):
        if line.startswith("Usage: "):
            yield f".SH SYNOPSIS\n{roff(line.removeprefix('Usage: '))}"
        elif not line.startswith(" "):
            examples = line.startswith(("Examples", "`"))
            yield f".SH EXAMPLES\n{roff(line)}" if line.startswith("`") else f".SH {roff(line.rstrip(':').upper())}"
        elif examples:
            yield f".PP\n{roff(line.strip())}"
        elif entry := ENTRY.fullmatch(line):
            yield f".TP\n\\fB{roff(entry[1])}\\fR" + (f"\n{roff(entry[2])}" if entry[2] else "")
        else:
            yield roff(line.strip())


def man_pages(ez: Callable[..., str], *command: str) -> Iterator[tuple[str, str]]:
    """Names and texts. `ez` gives what the binary prints for some words."""
    text = ez(*command, "--help") if command else ez("help", "--all")
    about, *lines = text.splitlines()
    name = "-".join(["ez", *command])
    listing = text.partition("Subcommands:\n")[2].partition("\n\n")[0] if command else text.partition("\n`")[0]
    below = re.findall(r"(?m)^  ([a-z][\w-]*)", listing)
    related = [*(["ez"] if command else []), *(f"{name}-{word}" for word in below)]
    yield name, "\n".join([f'.TH {name.upper()} 1 "" "Ez Aigent"', ".ad l", ".nh", ".SH NAME", rf"{name} \- {roff(about)}", *body(lines),
                           ".SH SEE ALSO", ",\n".join(rf"\fB{roff(page)}\fR(1)" for page in related), ""])
    for word in below:
        yield from man_pages(ez, *command, word)
