"""Runs test programs and adds up their results."""

import re
import time
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from tools.dev.process import run_logged

LOG_LINES_SHOWN = 150
DOCTEST_SUMMARY = re.compile(r"^\[doctest\] test cases:.*?(\d+ passed *\| *\d+ failed)", re.MULTILINE)
# The closing line of pytest and of the linters.
PLAIN_SUMMARY = re.compile(r"^(\d+ (?:passed|failed|skipped|errors?)\b.*)", re.MULTILINE)


@dataclass(frozen=True)
class Suite:
    name: str
    command: Sequence[str]
    env: Mapping[str, str] = field(default_factory=dict)
    seconds_max: int = 900


@dataclass(frozen=True)
class Tally:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: "Tally") -> "Tally":
        return Tally(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed" + (f", {self.skipped} skipped" if self.skipped else "")


def tally_of(output: str, status: int) -> Tally:
    """A program without a summary is one test. A crash after the summary, or a run of no test, is a failure."""
    summaries = DOCTEST_SUMMARY.findall(output) or PLAIN_SUMMARY.findall(output)
    if not summaries:
        return Tally(failed=1) if status else Tally(passed=1)
    passed, failed, skipped = (
        sum(map(int, re.findall(rf"(\d+) (?:{word})", summaries[-1]))) for word in ("passed", "failed|error", "skipped")
    )
    return Tally(passed, failed or int(status != 0 or passed + skipped == 0), skipped)


def run_suite(suite: Suite, logs: Path) -> Tally:
    log = logs / (re.sub(r"[^\w-]", "_", suite.name) + ".log")
    began = time.monotonic()
    status = run_logged(suite.command, log, suite.seconds_max, suite.env)
    output = log.read_text(errors="replace")
    tally = tally_of(output, status)
    lines = [f"{suite.name:<36} {time.monotonic() - began:5.0f} s   {tally}"]
    lines += [f"  {line}" for line in output.splitlines() if line.startswith("SKIPPED")]
    if tally.failed:
        lines.append(f"---- exit status {status}; the end of {log}")
        lines += [f"  | {line[:400]}" for line in output.splitlines()[-LOG_LINES_SHOWN:]]
    print("\n".join(lines), flush=True)
    return tally


def run_suites(suites: Iterable[Suite], logs: Path, at_once: int) -> Tally:
    with ThreadPoolExecutor(at_once) as pool:
        return sum(pool.map(lambda suite: run_suite(suite, logs), suites), Tally())
