"""The linters that need nothing but the files: all except clang-tidy."""

import os
import sys
import tomllib
from collections.abc import Iterator
from fnmatch import fnmatch
from itertools import groupby
from pathlib import Path

from .process import LintError, Result, failure_of, run
from .python_tools import python_tool


def clang_format(paths: list[str], fix: bool) -> Iterator[Result]:
    mode = ["-i"] if fix else ["--dry-run", "--Werror", "--ferror-limit=3"]
    for path in paths:
        yield Result(path, failure_of(run("clang-format-19", *mode, path)))


def ruff_check(paths: list[str], fix: bool) -> Iterator[Result]:
    mode = "--fix" if fix else "--no-fix"
    for path in paths:
        yield Result(path, failure_of(run(python_tool("ruff"), "check", "-q", "--output-format=concise", mode, path)))


def ruff_format(paths: list[str], fix: bool) -> Iterator[Result]:
    mode = [] if fix else ["--diff"]
    for path in paths:
        yield Result(path, failure_of(run(python_tool("ruff"), "format", *mode, path)))


def shellcheck(paths: list[str]) -> Iterator[Result]:
    options = ["--format=gcc", "--external-sources", "--source-path=SCRIPTDIR"]
    for path in paths:
        yield Result(path, failure_of(run("shellcheck", *options, path)))


def older_targets(configuration: Path = Path("ruff.toml")) -> dict[str, str]:
    """The patterns of the files that must run on an older Python, each with that version."""
    try:
        targets = tomllib.loads(configuration.read_text()).get("per-file-target-version", {})
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise LintError(f"cannot read {configuration}: {error}") from error
    return {pattern: target.replace("py3", "3.") for pattern, target in targets.items()}


def mypy(paths: list[str]) -> Iterator[Result]:
    """One run per folder, because scripts import their siblings by bare names, which repeat between folders."""
    targets = older_targets()

    def run_of(path: str) -> tuple[str, list[str]]:
        return os.path.dirname(path), [version for pattern, version in targets.items() if fnmatch(path, pattern)]

    for (folder, versions), group in groupby(sorted(paths, key=run_of), run_of):
        files = list(group)
        options = ["--config-file=mypy.ini", "--scripts-are-modules", f"--python-executable={sys.executable}"]
        options += [f"--python-version={version}" for version in versions]
        if any(Path(folder, marker).exists() for marker in ("__init__.py", "__main__.py")):
            options.append("--explicit-package-bases")
        done = run(python_tool("mypy"), *options, *files)
        lines = failure_of(done).splitlines()
        findings = {path: "\n".join(line for line in lines if line.startswith(f"{path}:")) for path in files}
        # After a syntax error or a crash, no file of the folder has been checked.
        completed = done.returncode == 1 and any(findings.values())
        for path in files:
            yield Result(path, findings[path] if completed else failure_of(done))
