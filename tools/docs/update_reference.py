#!/usr/bin/python3
"""Updates the tables in docs/reference from the code. Exits with 1 while a row lacks a description."""

import argparse
import os
import sys
from collections.abc import Callable
from pathlib import Path

import source_tables
from command_table import commands
from markdown_tables import Table, refresh

REFERENCE = source_tables.ROOT / "docs" / "reference"


def routes(compatibility: bool) -> Table:
    """Returns the routes that have a row on the page of compatibility routes, or all others."""
    page = (REFERENCE / "compatibility.md").read_text(encoding="utf-8")
    table = source_tables.routes()
    rows = {route: cells for route, cells in table.rows.items() if (f"\n| `{route}` |" in page) == compatibility}
    return Table(table.header, rows)


def readers(build_dir: Path) -> dict[str, Callable[[], Table]]:
    """Returns the reader of each page's table, by page name."""
    return {
        "rest": lambda: routes(compatibility=False),
        "compatibility": lambda: routes(compatibility=True),
        "configuration": source_tables.configuration,
        "metrics": source_tables.metrics,
        "errors": source_tables.errors,
        "limits": source_tables.limits,
        "cli": lambda: commands(build_dir),
    }


def main() -> int:
    pages = readers(Path(os.environ.get("WAGGLE_BUILD_DIR", source_tables.ROOT / "build" / "release")))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", nargs="?", choices=list(pages), help="update only this page")
    chosen = parser.parse_args().page
    status = 0
    for name in [chosen] if chosen else pages:
        path = REFERENCE / f"{name}.md"
        try:
            text, undescribed = refresh(path.read_text(encoding="utf-8"), pages[name]())
            path.write_text(text, encoding="utf-8")
            problems = [f"describe `{row}` and move it to its section" for row in undescribed]
        except (OSError, ValueError) as error:
            problems = [str(error)]
        for problem in problems:
            print(f"{path.name}: {problem}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
