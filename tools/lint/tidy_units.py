"""Groups files into units, which clang-tidy's syntax-tree checks read as one translation unit."""

import re
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path

from tools.precompiled.unity import INCLUDE, NEEDS_GLOBAL_SCOPE

from .compile_flags import CompileFlags
from .header_tree import text_of

FORWARD_DECLARATION = re.compile(r"\b(?:class|struct|union) \w+;")
RESERVED_IF_GLOBAL = re.compile(r'(?<![\w"])_[a-z0-9]')


def _gets_namespace(text: str) -> bool:
    return "\nTEST_CASE" in text and not NEEDS_GLOBAL_SCOPE.search(text)


def must_stay_alone(text: str) -> bool:
    """A neighbour's definition, or a namespace around the file, could hide a finding in it."""
    return bool(FORWARD_DECLARATION.search(text) or (_gets_namespace(text) and RESERVED_IF_GLOBAL.search(text)))


def plan_units(paths: list[str], database: CompileFlags, inputs: Mapping[str, list[Path]]) -> list[list[str]]:
    """Sources are joined as in the build, so their names cannot clash. A header joins a source that includes it."""
    units: dict[Path, list[str]] = defaultdict(list)
    read_by: dict[Path, Path] = {}
    for path in sorted((path for path in paths if path.endswith(".cpp")), key=database.place_of):
        unit = Path(path) if must_stay_alone(text_of(Path(path))) else database.place_of(path)[0]
        units[unit].append(path)
    for unit in sorted(units, key=lambda unit: len(units[unit])):
        read_by.update((file, unit) for path in units[unit] for file in inputs[path])
    for path in paths:
        if not path.endswith(".cpp"):
            units[read_by.get(Path(path).absolute(), Path(path))].append(path)
    return sorted(units.values(), key=len, reverse=True)


def unit_text(sources: list[str]) -> str:
    """A file of test cases gets a namespace of its own, as in the build."""
    lines = []
    for source in map(Path, sources):
        include = f'#include "{source.absolute()}"'
        if _gets_namespace(text_of(source)):
            lines += [*INCLUDE.findall(text_of(source)), f"namespace {source.stem}_cpp {{", include, "}"]
        else:
            lines.append(include)
    return "\n".join([*lines, ""])
