"""Runs the external programs, and defines what a linter reports."""

import os
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path


class LintError(Exception):
    """A linter could not run. The message says what to do."""


@dataclass(frozen=True)
class Result:
    """The verdict of one linter on one file, which passed if there are no findings."""

    path: str
    findings: str
    cached: bool = False


def locate(program: str | Path) -> str:
    found = shutil.which(program)
    if found is None:
        raise LintError(f"{program} is not installed; install the packages in tools/lint/packages.txt")
    return found


def run(program: str | Path, *arguments: str, env: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [locate(program), *arguments],
        env={**os.environ, **(env or {})},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
    )


def failure_of(done: subprocess.CompletedProcess[str]) -> str:
    """Empty exactly if the program succeeded."""
    if done.returncode == 0:
        return ""
    return (done.stdout + done.stderr).strip() or f"{done.args[0]} ended with status {done.returncode}"


def output_of(program: str | Path, *arguments: str, env: Mapping[str, str] | None = None) -> str:
    """The standard output of a program that must succeed."""
    done = run(program, *arguments, env=env)
    if failure := failure_of(done):
        raise LintError(f"{program} {' '.join(arguments)} failed: {failure}")
    return done.stdout
