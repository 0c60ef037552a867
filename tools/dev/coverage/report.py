"""Turns the counters of a build directory into a table by area, and into gcovr's pages."""

import json
from dataclasses import dataclass
from pathlib import Path

from tools.dev.coverage import scope
from tools.dev.process import CommandError, run_logged

GCOVR_SECONDS_MAX = 1800


@dataclass
class Lines:
    run: int = 0
    total: int = 0

    @property
    def enough(self) -> bool:
        return self.total > 0 and 100 * self.run >= scope.PERCENT_MIN * self.total

    def __str__(self) -> str:
        # Rounded down, so that a miss never prints as the target.
        return f"{self.run:6} of {self.total:6} lines  {1000 * self.run // max(1, self.total) / 10:5.1f} %"


def reveal_coroutines(build: Path) -> None:
    """GCC 12 marks the body of a coroutine as artificial, and gcov then leaves out its lines, run or not."""
    for notes in build.rglob("*.gcno"):
        hidden = notes.read_bytes()
        notes.write_bytes(hidden.replace(b".actor\0\1\0\0\0", b".actor\0\0\0\0\0"))


def measure(build: Path, source: Path) -> dict[str, Lines]:
    """Writes build/report, and returns the lines of each area."""
    reveal_coroutines(build)
    folder = build / "report"
    folder.mkdir(exist_ok=True)
    summary, log = folder / "summary.json", folder / "gcovr.log"
    # Counters that are written while other threads run can disagree, and gcov then derives a negative count.
    command = ["gcovr", "--gcov-ignore-parse-errors", "--root", str(source), "--object-directory", str(build)]
    command += ["--filter", f"{source}/({scope.pattern()})", "--exclude-throw-branches"]
    command += ["--json-summary", str(summary), "--txt", str(folder / "missing.txt")]
    command += ["--html-details", str(folder / "index.html"), str(build)]
    if run_logged(command, log, GCOVR_SECONDS_MAX) != 0:
        raise CommandError(f"gcovr failed:\n{log.read_text()[-3000:]}")
    areas = {area: Lines() for area in scope.AREAS}
    for file in json.loads(summary.read_text())["files"]:
        if area := scope.area_of(file["filename"]):
            areas[area].run += file["line_covered"]
            areas[area].total += file["line_total"]
    return areas
