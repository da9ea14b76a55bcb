"""unicode_folds.py OUT: a line for each character beyond ASCII that has another case or a decomposition: itself, then its plain form.

Python keeps the decompositions of Unicode 3.2 unchanged, so each version of it writes the same. Hangul is decomposed by arithmetic.
"""
import sys
from pathlib import Path
from unicodedata import ucd_3_2_0 as ucd

lines = []
for character in map(chr, [*range(0x80, 0xAC00), *range(0xF900, 0x10000)]):
    plain = ucd.normalize("NFKD", ucd.normalize("NFKD", character).casefold())
    if plain != character and ucd.category(character) != "Cn":
        lines.append(f"{character}{plain}\n")
Path(sys.argv[1]).write_text("".join(lines), encoding="utf-8")
