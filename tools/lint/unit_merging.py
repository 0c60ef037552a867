"""Merges small units, because clang-tidy takes seconds per unit to index Asio, CAF and simdjson.

Names are compared as text. A clash that this overlooks costs only time: the units are then screened one by one.
"""

import functools
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from .compile_flags import macros_of
from .header_tree import in_project, text_of
from .precompiled import header_for
from .tidy_units import must_stay_alone

SOURCES_MAX = 20
# The name that an unindented line declares.
DECLARED_NAME = re.compile(r"^(?=[\w\[])(?!namespace).*?(?<![\w:<])(\w+)(?:[(\[;]| ?\{| =| : | final)", re.MULTILINE)
AFFECTS_NEIGHBOURS = re.compile(r"^(?:using namespace|using [\w:]+;|TEST_CASE|int main|extern)", re.MULTILINE)


@functools.cache
def _names_in(file: Path) -> frozenset[str]:
    return frozenset(DECLARED_NAME.findall(text_of(file)))


@dataclass
class _Group:
    """Only groups of the same `kind` are merged, and none without one."""

    units: list[list[str]]
    kind: object
    sources: int
    local_names: set[str]
    all_names: set[str]

    def admits(self, other: _Group) -> bool:
        fits = self.kind is not None and self.kind == other.kind and self.sources + other.sources <= SOURCES_MAX
        return fits and not (self.local_names & other.all_names or other.local_names & self.all_names)

    def add(self, other: _Group) -> None:
        self.units += other.units
        self.sources += other.sources
        self.local_names |= other.local_names
        self.all_names |= other.all_names


def _group_of(unit: list[str], flags: list[str], inputs: Mapping[str, list[Path]]) -> _Group:
    sources = {Path(path).absolute() for path in unit if path.endswith(".cpp")}
    files = {file for path in unit for file in inputs[path]}
    in_sources = {name for file in sources for name in _names_in(file)}
    in_headers = {name for file in filter(in_project, files - sources) for name in _names_in(file)}
    libraries = header_for(list(files))
    apart = any(AFFECTS_NEIGHBOURS.search(text) or must_stay_alone(text) for text in map(text_of, sources))
    kind = (libraries, Path(unit[0]).parts[0], macros_of(flags)) if sources and libraries and not apart else None
    return _Group([unit], kind, len(sources), in_sources - in_headers, in_sources | in_headers)


def merge_units(
    units: list[list[str]], flags: Mapping[str, list[str]], inputs: Mapping[str, list[Path]]
) -> list[list[list[str]]]:
    """Groups of units that should compile as one, the largest first."""
    groups: list[_Group] = []
    for unit in sorted(units):
        new = _group_of(unit, flags[unit[0]], inputs)
        if group := next((group for group in groups if group.admits(new)), None):
            group.add(new)
        else:
            groups.append(new)
    return [group.units for group in sorted(groups, key=lambda group: -group.sources)]
