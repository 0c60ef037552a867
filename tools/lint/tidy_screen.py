"""Screens a group of units: runs each check where it is cheapest and still sees what it would see in a file alone."""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile

from .header_tree import text_of
from .precompiled import uses_coroutines
from .tidy_runner import Report, TidyRunner, file_of, findings_in
from .tidy_units import unit_text

# These watch the preprocessor, so they see nothing of a precompiled header.
PREPROCESSOR_CHECKS = ("bugprone-macro-", "bugprone-suspicious-include")
# These look only at the main file. The analyzer also skips a function once it has followed a neighbour's call into it.
MAIN_FILE_CHECKS = ("clang-analyzer-", "misc-unused-alias-decls", "misc-unused-using-decls")
MACRO = re.compile(r"^\s*#\s*(?:define|undef)\b", re.MULTILINE)


def can_be_screened(path: str) -> bool:
    """A macro may be meant for the headers after it, and would reach the file's neighbours."""
    return not MACRO.search(text_of(Path(path)))


@dataclass(frozen=True)
class Screen:
    runner: TidyRunner
    checks: list[str]
    precompiled: Mapping[str, list[str]]
    own_headers: Mapping[str, str]
    not_exempt: Collection[str]

    def run(self, units: list[list[str]]) -> Iterator[tuple[str, Report]]:
        """Each file, with the findings in it and in the headers that it includes."""
        per_header = [check for check in self.checks if check.startswith(PREPROCESSOR_CHECKS)]
        per_file = [*per_header, *(check for check in self.checks if check.startswith(MAIN_FILE_CHECKS))]
        paths = [path for unit in units for path in unit]
        sources = [path for path in paths if path.endswith(".cpp")] or paths
        if len(sources) == 1:
            joint = self.runner.run(sources[0], self.precompiled[sources[0]])
        else:
            joint = self._run_joined(sources, [check for check in self.checks if check not in per_file])
        if not joint.checked and len(units) > 1:
            for unit in units:
                yield from self.run([unit])
            return
        for path in paths:
            reports = [joint]
            if joint.checked and sources != [path]:
                reports.append(self.runner.run(path, self.precompiled[path], per_file))
            if joint.checked and (header := self.own_headers.get(path)):
                reports.append(self.runner.run(header, self.precompiled[header], per_header))
            findings = [
                finding
                for report in reports
                for finding in findings_in(report.output, self.not_exempt)
                if Path(file_of(finding)).absolute() in self.runner.inputs[path]
            ]
            yield path, Report("".join(findings), all(report.checked for report in reports))

    def _run_joined(self, sources: list[str], checks: list[str]) -> Report:
        inputs = self.runner.inputs
        largest = max(sources, key=lambda path: (uses_coroutines(inputs[path]), len(inputs[path])))
        folders = dict.fromkeys(flag for path in sources for flag in self.runner.flags[path] if flag.startswith("-I"))
        with NamedTemporaryFile("w", suffix=".cpp") as joined:
            joined.write(unit_text(sources))
            joined.flush()
            return self.runner.run(joined.name, [*folders, *self.precompiled[largest]], checks, flags_of=largest)
