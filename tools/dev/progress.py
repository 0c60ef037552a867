"""The time estimate and the progress line of a build."""

import math
import time
from collections.abc import Iterable
from typing import TextIO

# Mean compile times on a slow core, a 2.0 GHz Xeon.
UNITY_FILE_SECONDS = 12
SINGLE_FILE_SECONDS = 2


def cost_of(step: str) -> int:
    """The CPU seconds of a step, from Ninja's description of it."""
    if "Compiling" not in step and "Precompiling" not in step:
        return 0
    return UNITY_FILE_SECONDS if ".unity." in step or "Precompiling" in step else SINGLE_FILE_SECONDS


class Progress:
    """One line: redrawn on a terminal, extended by tenths in a log."""

    def __init__(self, name: str, steps: Iterable[str], jobs: int, out: TextIO) -> None:
        self._out = out
        self._total = sum(map(cost_of, steps))
        self._done = 0
        self._began = time.monotonic()
        # Ninja always plans to compile the file with the commit id, also when there is nothing to do.
        self._silent = self._total <= SINGLE_FILE_SECONDS
        minutes = math.ceil(self._total / jobs / 60)
        self._write(f"building {name} with {jobs} jobs: about {minutes} min, less with a warm compiler cache\n  0%")

    def advance(self, step: str) -> None:
        before = self._percent()
        self._done += cost_of(step)
        if self._out.isatty():
            self._write(f"\r  {self._percent()}%")
        elif self._percent() // 10 > before // 10:
            self._write(f" {self._percent()}%")

    def finish(self, succeeded: bool) -> None:
        minutes, seconds = divmod(round(time.monotonic() - self._began), 60)
        start = "\r " if self._out.isatty() else ""
        self._write(f"{start} {'built' if succeeded else 'failed'} in {minutes} min {seconds} s\n")

    def _percent(self) -> int:
        return min(100, 100 * self._done // max(1, self._total))

    def _write(self, text: str) -> None:
        if not self._silent:
            print(text, end="", file=self._out, flush=True)
