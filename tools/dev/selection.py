"""Turns the arguments of `./waggle test` into the tests to run, from the sources alone."""

import re
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from tools.dev.process import ROOT, CommandError

TESTS = ROOT / "tests"
PYTHON_TEST = re.compile(r"^def (test_\w+)", re.MULTILINE)
DOCTEST_CASE = re.compile(r'^TEST_CASE\w*\([^"]*"(.*)"', re.MULTILINE)

PROGRAMS = ["tools/waggled/waggled", "tools/wagglectl/wagglectl", "tools/mock-hub/mock-hub"]
NODES = [PROGRAMS[0], "tests/faults/waggled-faults"]
BLACK_BOX = [
    *PROGRAMS,
    "tests/support/fake_dns.so",
    "tests/support/faultfs.so",
    "tests/support/skewed_clock.so",
    "tests/support/spoil-state",
]
# What the Python tests of a folder need, where it differs from BLACK_BOX.
_TARGETS = {
    "bench": [*PROGRAMS, "tools/bench/search_core/bench-search-core"],
    "faults": [*BLACK_BOX, *NODES],
    "graph_query": [PROGRAMS[0], "tests/graph_query/cypher-driver"],
    "mcp": [*PROGRAMS, "tests/mcp/fixture_node/fixture_node"],
    "qdrant_grpc": [*PROGRAMS, "tests/qdrant_grpc/grpc-translate"],
    "package": ["installables"],
    "compile": [],
    "dev": [],
    "lint": [],
    "tidy": [],
}


@dataclass
class Selection:
    # The folder of a C++ test program, relative to the root, and the doctest filter for it ("": every case).
    native: set[tuple[str, str]] = field(default_factory=set)
    # pytest's node ids.
    python: set[str] = field(default_factory=set)
    # The names of tests/contract/*.http.
    case_files: set[str] = field(default_factory=set)

    def update(self, other: "Selection") -> None:
        self.native |= other.native
        self.python |= other.python
        self.case_files |= other.case_files

    def python_targets(self) -> list[str]:
        folders = {test.split("/")[1] for test in self.python} | ({"contract"} if self.case_files else set())
        return sorted({target for folder in folders for target in _TARGETS.get(folder, BLACK_BOX)})


def select(argument: str, cwd: Path) -> Selection:
    name, separator, test = argument.partition("::")
    path = next((path.resolve() for path in (cwd / name, ROOT / name) if name and path.exists()), None)
    if path is None or not path.is_relative_to(ROOT):
        found = _by_pattern(argument)
    elif separator and path.is_relative_to(TESTS):
        found = Selection(python={f"{_relative(path)}::{test}"})
    else:
        found = _by_path(path)
    if found == Selection():
        raise CommandError(f"no test matches '{argument}'; give a path under tests/ or a part of a test's name")
    return found


def _relative(path: Path) -> str:
    return str(path.relative_to(ROOT))


def _native_folders() -> list[Path]:
    return [TESTS / "sim", *(file.parent for file in TESTS.glob("unit/*/meson.build"))]


def _by_path(path: Path) -> Selection:
    if not path.is_relative_to(TESTS) and path != ROOT:
        return _by_source(path)
    if path.suffix == ".http":
        return Selection(case_files={path.stem})
    if path.is_file() and path.parent in _native_folders():
        has_cases = DOCTEST_CASE.search(path.read_text())
        return Selection(native={(_relative(path.parent), f"--source-file=*/{path.name}" if has_cases else "")})
    return Selection(
        {(_relative(folder), "") for folder in _native_folders() if folder.is_relative_to(path)},
        {_relative(file) for file in TESTS.glob("*/test_*.py") if file.is_relative_to(path)},
    )


def _by_source(path: Path) -> Selection:
    """The tests in the folders that are named like the source's."""
    found = Selection()
    parts = path.relative_to(ROOT).parts
    for name in parts[1:2] or (path.name, *(child.name for child in path.glob("*/"))):
        for parent in (TESTS / "unit", TESTS):
            found.update(_by_path(parent / name.replace("-", "_")))
    return found


def _by_pattern(pattern: str) -> Selection:
    def matches(text: str) -> bool:
        return fnmatchcase(text.lower(), f"*{pattern.lower()}*")

    found = Selection()
    whole = [folder for folder in _native_folders() if matches(_relative(folder))]
    found.native = {(_relative(folder), "") for folder in whole}
    for file in (*TESTS.glob("*/test_*.py"), *TESTS.glob("contract/*.http"), *TESTS.glob("unit/*/*.cpp")):
        if file.parent in whole:
            continue
        if matches(_relative(file)):
            found.update(_by_path(file))
            continue
        text = file.read_text()
        found.python |= {f"{_relative(file)}::{name}" for name in PYTHON_TEST.findall(text) if matches(name)}
        if any(map(matches, DOCTEST_CASE.findall(text))):
            found.native.add((_relative(file.parent), f"--test-case=*{pattern.replace(',', '?')}*"))
    return found
