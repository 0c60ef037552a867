"""Starts clang-tidy with all checks or a part of them, and splits its output into findings."""

import os
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .precompiled import uses_coroutines
from .process import failure_of, output_of, run

PROGRAM = "clang-tidy-22"
CONFIGURATION = "--config-file=.clang-tidy"
FINDING_START = re.compile(r"^(?=\S[^:\n]*:\d+:\d+: (?:error|warning): )", re.MULTILINE)


def file_of(finding: str) -> str:
    return os.path.normpath(finding.partition(":")[0])


def findings_in(output: str, paths: Collection[str]) -> list[str]:
    # A header filter is not enough: clang-tidy reports a filtered header's finding if a note points to the source.
    return [finding for finding in FINDING_START.split(output) if file_of(finding) in paths]


def enabled_checks() -> list[str]:
    output_of(PROGRAM, "--verify-config", CONFIGURATION)
    return re.findall(r"^ +(\S+)$", output_of(PROGRAM, "--list-checks", CONFIGURATION), re.MULTILINE)


@dataclass(frozen=True)
class Report:
    """After a crash, or a compile error in any header, the file has not been `checked`."""

    output: str
    checked: bool


@dataclass(frozen=True)
class TidyRunner:
    flags: Mapping[str, list[str]]
    inputs: Mapping[str, list[Path]]
    analyzer_steps: int | None = None

    def arguments(self, path: str) -> list[str]:
        # The deep mode doubles the time of a file with coroutines, by following calls into Asio and CAF.
        mode = "shallow" if uses_coroutines(self.inputs.get(path, [])) else "deep"
        steps = f",max-nodes={self.analyzer_steps}" if self.analyzer_steps else ""
        return [*self.flags[path], "-Xclang", "-analyzer-config", "-Xclang", f"mode={mode}{steps}"]

    def run(self, path: str, more_flags: list[str], only: Sequence[str] = (), flags_of: str = "") -> Report:
        checks = [f"--checks=-*,{','.join(only)}"] if only else []
        arguments = self.arguments(flags_of or path)
        done = run(PROGRAM, "--quiet", CONFIGURATION, *checks, path, "--", *arguments, *more_flags)
        has_findings = done.returncode == 1 and FINDING_START.search(done.stdout)
        if (done.returncode != 0 and not has_findings) or "[clang-diagnostic-error]" in done.stdout:
            return Report(failure_of(done), checked=False)
        return Report(done.stdout.replace(os.getcwd() + os.sep, ""), checked=True)
