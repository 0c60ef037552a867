#!/usr/bin/python3
"""Writes a unity file: one translation unit that includes several source files.

Meson's own unity files hold absolute paths, with which ccache misses in every other checkout.
"""

import argparse
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
INCLUDE = re.compile(r"^#include .*", re.MULTILINE)
NEEDS_GLOBAL_SCOPE = re.compile(r"^(namespace [\w:]+ \{|template <>|CAF_|WAGGLE_MESSAGE)", re.MULTILINE)


def lines_for(source: Path) -> list[str]:
    """A file of test cases gets a namespace of its own where it can, so that its names are its own."""
    text = source.read_text(encoding="utf-8")
    path = re.sub(r"^subprojects/\w+/", "", str(source.resolve().relative_to(ROOT)))  # a subproject has its own root
    include = f'#include "{path}"'
    if "\nTEST_CASE" not in text or NEEDS_GLOBAL_SCOPE.search(text):
        return [include]
    return [*INCLUDE.findall(text), f"namespace {source.stem}_cpp {{", include, "}"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("output", type=Path)
    parser.add_argument("sources", type=Path, nargs="+")
    parser.add_argument("--pch", help="the precompiled header to begin with")
    args = parser.parse_args()
    lines = [f'#include "{args.pch}"'] if args.pch else []
    lines += [line for source in args.sources for line in lines_for(source)]
    args.output.write_text("\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
