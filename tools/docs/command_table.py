"""Reads the commands and options of the built programs from their --help output, which CLI11 formats."""

import re
import subprocess
from pathlib import Path

from markdown_tables import Rows, Table


def entries(help_text: str, section: str) -> list[str]:
    """Returns the entries of a help section without their descriptions."""
    found = re.search(rf"^{section}:\n((?: .*\n)+)", help_text, re.M)
    return re.findall(r"^  (\S.*?)(?:  .*)?$", found[1], re.M) if found else []


def synopsis(entry: str) -> str:
    """Turns `--to TEXT:{a,b} REQUIRED` into `--to a|b`, and puts brackets around an optional argument."""
    name, _, rest = entry.partition(" ")
    choices = re.search(r"\{(.*?)\}", rest)
    value_type = re.match(r"HOST:PORT|HH:MM|[A-Z=]+\b", rest)
    value = choices[1].replace(",", "|") if choices else value_type[0] if value_type else ""
    if name.startswith("-"):
        # The programs declare directories as FILE to get path completion.
        value = "DIR" if name.endswith("-dir") else {"INT": "N", "UINT": "N"}.get(value, value)
        text = f"{name} {value}".strip()
    else:
        text = value if choices else name.upper()
    return f"`{text}`" if "REQUIRED" in rest else f"`[{text}]`"


def describe(program: Path, words: list[str]) -> Rows:
    help_text = subprocess.check_output([str(program), *words, "--help"], text=True, timeout=60)
    arguments = [e for e in entries(help_text, "Positionals") + entries(help_text, "Options") if "--help" not in e]
    children = [re.split(r"[, ]", entry)[0] for entry in entries(help_text, "Subcommands")]
    rows: Rows = {}
    if arguments or not children:
        rows[" ".join([program.name, *words])] = [" ".join(map(synopsis, arguments))]
    for child in children:
        rows |= describe(program, [*words, child])
    return rows


def commands(build_dir: Path) -> Table:
    rows: Rows = {}
    for name in ("waggled", "wagglectl"):
        rows |= describe(build_dir / "tools" / name / name, [])
    return Table(("Command", "Arguments", "Description"), rows)
