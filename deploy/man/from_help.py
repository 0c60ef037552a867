"""Prints the man page of a CLI11 program, from the --help of the program and of every subcommand.

Usage: from_help.py PROGRAM VERSION APPENDIX, where APPENDIX is a roff file with the sections that --help lacks.
Its first section, DESCRIPTION, goes before the options.
"""

import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

# CLI11 starts descriptions in this column, and on the next line if the term reaches it.
DESCRIPTION_COLUMN = 30
ROFF_ESCAPES = str.maketrans({"\\": r"\e", "-": r"\-", "'": r"\(aq", "`": r"\(ga", '"': r"\(dq", "…": "..."})


@dataclass
class Entry:
    term: str
    description: str


@dataclass
class Help:
    summary: str
    usage: str
    arguments: list[Entry] = field(default_factory=list)
    subcommands: list[Entry] = field(default_factory=list)
    footer: list[str] = field(default_factory=list)


def parse_entries(block: str) -> Iterator[Entry]:
    for text in re.split(r"\n(?=  \S)", block):
        first, *rest = text.splitlines()
        # A long term may have a space before the column too, so only the next line tells the two layouts apart.
        padded = first[DESCRIPTION_COLUMN - 2 : DESCRIPTION_COLUMN] == "  "
        if padded or (not rest and first[DESCRIPTION_COLUMN - 1 : DESCRIPTION_COLUMN] == " "):
            first, rest = first[:DESCRIPTION_COLUMN], [first[DESCRIPTION_COLUMN:], *rest]
        yield Entry(first.strip(), " ".join(line.strip() for line in rest))


def read_help(program: Path, command: list[str]) -> Help:
    # The usage line repeats argv[0], which must not be a path in the build directory.
    text = subprocess.check_output([program.name, *command, "--help"], executable=program, encoding="utf-8")
    head, *blocks = re.split(r"\n{2,}", text.rstrip("\n"))
    summary, found, usage = head.partition("\nUsage: ")
    if not found:
        sys.exit(f"{' '.join([program.name, *command])} --help does not start with a description and a usage line")
    result = Help(summary, usage)
    for block in blocks:
        title, is_list, body = block.partition(":\n")
        if not is_list:
            result.footer += block.splitlines()
        elif title == "Subcommands":
            result.subcommands += parse_entries(body)
        else:
            result.arguments += parse_entries(body)
    return result


def escape(text: str) -> str:
    escaped = text.translate(ROFF_ESCAPES)
    return r"\&" + escaped if escaped.startswith(".") else escaped


def tagged_list(entries: list[Entry]) -> Iterator[str]:
    for entry in entries:
        name, space, details = entry.term.partition(" ")
        yield from (".TP", rf"\fB{escape(name)}\fR{space}{escape(details)}", escape(entry.description))


def command_sections(program: Path, parents: list[str], subcommands: list[Entry]) -> Iterator[str]:
    for entry in subcommands:
        name, *aliases = entry.term.split(", ")
        command = [*parents, name]
        page = read_help(program, command)
        yield from (f".SS {escape(' '.join(command))}", escape(page.summary), ".PP", escape(page.usage))
        if aliases:
            yield from (".PP", escape(f"Alias: {', '.join(aliases)}"))
        yield from tagged_list([argument for argument in page.arguments if not argument.term.endswith("--help")])
        yield from command_sections(program, command, page.subcommands)


def man_page(program: Path, version: str, description: str) -> Iterator[str]:
    page = read_help(program, [])
    summary = page.summary.removeprefix(f"{program.name}: ").removesuffix(".")
    yield f'.TH {program.name.upper()} 1 "" "Waggle {version}" "Waggle Manual"'
    # Without hyphenation and justification, an option can be searched for and copied.
    yield from (".nh", ".ad l")
    yield from (".SH NAME", rf"{program.name} \- {escape(summary)}")
    yield from (".SH SYNOPSIS", escape(page.usage), description)
    yield from (".SH OPTIONS", *tagged_list(page.arguments))
    if page.subcommands:
        yield from (".SH COMMANDS", *command_sections(program, [], page.subcommands))
    if page.footer:
        yield from (".SH NOTES", "\n.PP\n".join(map(escape, page.footer)))


def main() -> None:
    program, version, appendix = sys.argv[1:]
    description, *sections = re.split(r"\n(?=\.SH )", Path(appendix).read_text(encoding="utf-8"))
    lines = [*man_page(Path(program).absolute(), version, description), *sections]
    sys.stdout.buffer.write("\n".join(lines).encode())


if __name__ == "__main__":
    main()
