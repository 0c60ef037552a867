"""Keeps the generated columns of a Markdown page's tables in step with the code.

A managed table is recognised by its header. Its first column names the row, its last column is a description that
is written in the page, and the columns between them are generated. The page decides the order and the sections.
"""

import re
from dataclasses import dataclass

Rows = dict[str, list[str]]


@dataclass(frozen=True)
class Table:
    """The rows that all tables with this header must hold together: generated cells by row name."""

    header: tuple[str, ...]
    rows: Rows


def format_row(cells: list[str]) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |"


def parse_row(line: str) -> list[str]:
    return [cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1]]


def refresh(page: str, table: Table) -> tuple[str, list[str]]:
    """Returns the updated page and the names of the rows that lack a description.

    Obsolete and repeated rows are dropped. New rows are appended to the last managed table.
    """
    if not table.rows:
        raise ValueError(f"found no '{table.header[0]}' rows in the code; check the reader in tools/docs")
    header = format_row(list(table.header))
    pending = dict(table.rows)
    lines: list[str] = []
    undescribed: list[str] = []
    managed = False
    end = 0
    for line in page.splitlines():
        managed = line == header or (managed and line.startswith("|"))
        if not managed or line == header or line.startswith("|-"):
            lines.append(line)
        else:
            cells = parse_row(line)
            name, description = cells[0].strip("`"), cells[-1]
            if name in pending:
                lines.append(format_row([f"`{name}`", *pending.pop(name), description]))
                if not description:
                    undescribed.append(name)
        if managed:
            end = len(lines)
    if not end:
        raise ValueError(f"the page has no table with the header {header}")
    lines[end:end] = [format_row([f"`{name}`", *cells, ""]) for name, cells in pending.items()]
    return "\n".join(lines) + "\n", undescribed + list(pending)
