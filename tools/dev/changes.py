"""The tests that a change can affect, for `./waggle check --changed`. A file that no rule knows affects all of them."""

import re
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from tools.dev.process import ROOT, CommandError
from tools.dev.selection import TESTS, Selection, select

# Nothing else is built on these folders. A test that reaches one has this pattern in its path or its text.
_FRONT_ENDS = {
    "net/bolt/": "bolt",
    "net/console/": "console|/ui",
    "net/graphql_front/": "graphql",
    "net/grpc/": "grpc",
    "net/mcp/": "mcp",
    "net/qdrant/": "qdrant|grpc",
    "subprojects/graphql/": "graphql",
}
_TOOLS = {
    ".github/": "workflow",
    "deploy/": "deploy|package|container|kubernetes|monitoring",
    "tools/bench/support/": "^tests/bench/|neo4j_server",
    "tools/bench/": "^tests/bench/",
    "tools/cluster/": "local_cluster|waggle cluster",
    "tools/docs/": "tools/docs",
    "tools/embedder/": "embedder|extractor",
    "tools/lint/": r"tools[./]lint",
    "tools/sdk/": "sdk",
    "tools/wagglectl/": "ctl|importing|_commands",
}
# These take their cases from the node's table of routes.
_ROUTE_TESTS = ("tests/contract", "tests/features", "tests/hub/test_isolation.py")
# These read every source and page.
_ALWAYS = ("tests/docs", "tests/tidy")


def changed_files(revision: str, repository: Path = ROOT) -> list[str]:
    """What differs from the commit at which the checkout left `revision`, new files included."""

    def git(*arguments: str) -> list[str]:
        done = subprocess.run(["git", *arguments], cwd=repository, capture_output=True, text=True, check=False)
        if done.returncode:
            raise CommandError(f"cannot compare with '{revision}': {done.stderr.strip()}")
        return done.stdout.split("\0")[:-1]

    edited = git("diff", "-z", "--name-only", "--no-renames", "--merge-base", revision, "--")
    return sorted(edited + git("ls-files", "-z", "--others", "--exclude-standard"))


def affected(paths: Iterable[str]) -> Selection:
    found = Selection()
    for path in paths:
        for tests in (*_ALWAYS, *_tests_of(path)):
            found.update(_selection(tests))
    return found


def _tests_of(path: str) -> Iterable[str]:
    if path.startswith("docs/"):
        return _mentioning(f'{re.escape(path)}"')
    for folder, pattern in _FRONT_ENDS.items():
        if path.startswith(folder):
            return {*_ROUTE_TESTS, *_mentioning(pattern)}
    for folder, pattern in _TOOLS.items():
        if path.startswith(folder):
            return _mentioning(pattern)
    if path.endswith(".md"):
        return _mentioning(f'"{re.escape(path)}"')
    if path.startswith("tests/") and (suite := _suite_of(ROOT / path)):
        return {suite, *_users_of(ROOT / path)}
    if path.startswith("tests/support/") and path.endswith(".py"):
        return _users_of(ROOT / path)
    return ["tests"]


def _suite_of(file: Path) -> str | None:
    """A Python test file stands for itself, and any other file for the tests of its folder."""
    if file.name.startswith("test_") and file.suffix == ".py" and file.exists() and file.parent.parent == TESTS:
        return str(file.relative_to(ROOT))
    parts = file.relative_to(ROOT).parts
    folder = Path(*parts[: 3 if parts[1] == "unit" else 2])
    has_tests = any((ROOT / folder).glob("test_*")) or folder.name == "sim"
    return str(folder) if has_tests else None


def _mentioning(pattern: str) -> set[str]:
    files = (file for file, text in _test_sources().items() if re.search(pattern, text, re.IGNORECASE))
    return {suite for file in files if (suite := _suite_of(file))}


def _users_of(module: Path) -> set[str]:
    """The tests that import or include the file, directly or through other helpers."""
    users, waiting = set(), [module]
    while waiting:
        name = re.escape(waiting.pop().stem)
        uses = re.compile(rf'^\s*(?:(?:from|import) {name}\b|#include ".*\b{name}\.hpp")', re.MULTILINE)
        new = [file for file, text in _test_sources().items() if file not in users and uses.search(text)]
        users.update(new)
        waiting += new
    return {suite for file in users if (suite := _suite_of(file))}


@cache
def _test_sources() -> dict[Path, str]:
    """Each one's path and text."""
    files = (file for pattern in ("*/*.py", "*/*.http", "sim/*.?pp", "unit/*/*.?pp") for file in TESTS.glob(pattern))
    return {file: f"{file.relative_to(ROOT)}\n{file.read_text()}" for file in files}


@cache
def _selection(tests: str) -> Selection:
    return select(tests, ROOT)
