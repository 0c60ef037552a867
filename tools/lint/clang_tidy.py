"""Runs clang-tidy on each source and on each header without one, and drops the findings inside exempt headers.

Files are screened together first. A finding counts only once a run on a single file has confirmed it.
"""

import os
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from .compile_flags import CompileFlags
from .precompiled import PrecompiledHeaders
from .process import Result, locate
from .tidy_cache import CacheEntry, scan_inputs
from .tidy_runner import PROGRAM, Report, TidyRunner, enabled_checks, findings_in
from .tidy_screen import Screen, can_be_screened
from .tidy_units import plan_units
from .unit_merging import merge_units

SCREENED_FILES_MIN = 3
# Per function. The analyzer visits unexplored code first, so its default of 225,000 finds little more.
SCREEN_ANALYZER_STEPS = 10_000
# What the cache holds for a file that has only been screened.
PASSED_SCREEN = "passed the screen"


class _Session:
    """One run over `paths`. Each thread writes the entries of its own files."""

    def __init__(self, paths: list[str], not_exempt: Collection[str], build_dir: Path, thorough: bool) -> None:
        self._not_exempt = not_exempt
        self._database = CompileFlags(build_dir)
        flags = {path: self._database.of(path) for path in paths}
        inputs = scan_inputs(flags)
        self._runner = TidyRunner(flags, inputs)
        self._thorough = thorough
        self._checks = enabled_checks()
        # A source's findings include those in its header.
        headers = {path: str(Path(path).with_suffix(".hpp")) for path in inputs if path.endswith(".cpp")}
        self.own_headers = {
            path: own for path, own in headers.items() if own in flags and Path(own).absolute() in inputs[path]
        }
        self.files = [path for path in paths if path not in self.own_headers.values()]
        tool = [Path(locate(PROGRAM)).resolve(), Path(".clang-tidy")]
        self._cache = {
            path: CacheEntry([path, *self._runner.arguments(path)], tool + inputs[path], build_dir)
            for path in self.files
            if path in inputs
        }
        stored = {path: entry.load() for path, entry in self._cache.items()}
        self.reports = {
            path: Report(output, checked=True)
            for path, output in stored.items()
            if output is not None and not (thorough and output == PASSED_SCREEN)
        }
        self._confirmed: set[str] = set()
        self._false_alarms: list[str] = []

    def lint_uncached(self) -> None:
        pending = [path for path in self.files if path not in self.reports]
        screened = [path for path in pending if self._can_screen(path)]
        if self._thorough or len(screened) < SCREENED_FILES_MIN:
            screened = []
        with TemporaryDirectory() as folder, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            headers = PrecompiledHeaders(Path(folder), self._runner.flags, self._runner.inputs)
            shared = headers.shared([*screened, *filter(None, map(self.own_headers.get, screened))], pool)
            runner = replace(self._runner, analyzer_steps=SCREEN_ANALYZER_STEPS)
            screen = Screen(runner, self._checks, shared, self.own_headers, self._not_exempt)
            units = plan_units(screened, self._database, self._runner.inputs)
            groups = merge_units(units, self._runner.flags, self._runner.inputs)
            list(pool.map(lambda group: self._lint_together(group, screen, headers), groups))
            list(pool.map(lambda path: self._lint_alone(path, headers), sorted(set(pending) - set(screened))))
        if self._false_alarms:
            print("clang-tidy lost time on files that are clean only alone:", *sorted(self._false_alarms), flush=True)

    def _can_screen(self, path: str) -> bool:
        header = str(Path(path).with_suffix(".hpp"))
        # The screen needs a run on the header, too, or it would cache a pass that covers less.
        files = [path, header] if header in self._not_exempt else [path]
        return all(file in self._runner.inputs and can_be_screened(file) for file in files)

    def _headlines(self, report: Report) -> set[str]:
        return {finding.partition("\n")[0] for finding in findings_in(report.output, self._not_exempt)}

    def _lint_together(self, units: list[list[str]], screen: Screen, headers: PrecompiledHeaders) -> None:
        for path, report in screen.run(units):
            if report.checked and self._headlines(report) <= self._confirmed:
                self.reports[path] = report
                # A finding in a header may be due to a neighbour, which the key does not cover.
                if not report.output:
                    self._cache[path].store(PASSED_SCREEN)
            else:
                self._lint_alone(path, headers)
                if self.reports[path].checked and not self._headlines(self.reports[path]):
                    self._false_alarms.append(path)

    def _lint_alone(self, path: str, headers: PrecompiledHeaders) -> None:
        report = self.reports[path] = self._runner.run(path, headers.libraries(path))
        if report.checked and path in self._cache:
            self._confirmed.update(self._headlines(report))
            self._cache[path].store(report.output)


def clang_tidy(paths: list[str], not_exempt: Collection[str], build_dir: Path, thorough: bool) -> Iterator[Result]:
    if not paths:
        return
    session = _Session(paths, not_exempt, build_dir, thorough)
    cached = set(session.reports)
    session.lint_uncached()
    for path in session.files:
        report = session.reports[path]
        findings = "".join(findings_in(report.output, paths)).strip() if report.checked else report.output
        yield Result(path, findings, path in cached)
        if header := session.own_headers.get(path):
            yield Result(header, "".join(findings_in(findings, [header])).strip(), path in cached)
