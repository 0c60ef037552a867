"""Lints the files that are not in tools/lint/exempt.txt. The last line is "N passed, N failed"."""

import argparse
import os
import sys
import textwrap
from collections.abc import Iterable
from pathlib import Path

from . import linters
from .clang_tidy import clang_tidy
from .exempt import exempt_files
from .process import LintError, Result, output_of
from .projects import PROJECT_LINTERS, lint_projects
from .sources import Language, find_sources, is_test


def report(linter: str, pending: Iterable[Result]) -> list[Result]:
    """Runs one linter and prints its findings. If it cannot run, that is a failure and the others go on."""
    try:
        results = list(pending)
    except LintError as error:
        results = [Result("(not run)", str(error))]
    failed = [result for result in results if result.findings]
    for result in failed:
        print(f"FAILED {linter} {result.path}\n{textwrap.indent(result.findings, '  ')}")
    cached = sum(result.cached for result in results)
    note = f" ({cached} cached)" if cached else ""
    print(f"{linter}: {len(results) - len(failed)} of {len(results)} clean{note}", flush=True)
    return results


def lint(scope: list[Path], build_dir: Path, fix: bool, thorough: bool) -> list[Result]:
    os.chdir(output_of("git", "rev-parse", "--show-toplevel").strip())
    sources = find_sources()
    exempt, list_result = exempt_files(sources, fix)
    new = [path for path in sources if path not in exempt]
    not_exempt = set(new)
    if scope:
        new = [path for path in new if any(map(Path(path).resolve().is_relative_to, scope))]
    files = {language: [path for path in new if sources[path] is language] for language in Language}
    python = files[Language.PYTHON]
    if fix:
        # Formatting removes some of the findings of the check, whose fixes in turn need formatting.
        list(linters.ruff_format(python, fix))
    return [
        *report("exempt-list", [list_result]),
        *report("ruff-check", linters.ruff_check(python, fix)),
        *report("ruff-format", linters.ruff_format(python, fix)),
        *report("mypy", linters.mypy([path for path in python if not is_test(path)])),
        *report("shellcheck", linters.shellcheck(files[Language.SHELL])),
        *report("clang-format", linters.clang_format(files[Language.CPP], fix)),
        *report("clang-tidy", clang_tidy(files[Language.CPP], not_exempt, build_dir, thorough)),
        *(
            result
            for linter in PROJECT_LINTERS
            for result in report(linter.name, lint_projects(linter, files[linter.language], fix))
        ),
    ]


def existing_path(text: str) -> Path:
    if not os.path.exists(text):
        raise argparse.ArgumentTypeError(f"{text} does not exist")
    return Path(text).resolve()


def main() -> int:
    parser = argparse.ArgumentParser(prog="./waggle lint", description=__doc__)
    parser.add_argument("paths", nargs="*", type=existing_path, metavar="PATH", help="only these files and folders")
    parser.add_argument("--fix", action="store_true", help="format, apply ruff's safe fixes and update the list")
    parser.add_argument("--thorough", action="store_true", help="run clang-tidy on each file alone: much slower")
    parser.add_argument("--build-dir", type=Path, default="build/release", help="a Meson build (default: %(default)s)")
    options = parser.parse_args()
    try:
        results = lint(options.paths, options.build_dir.resolve(), options.fix, options.thorough)
    except LintError as error:
        results = report("setup", [Result("(not run)", str(error))])
    failed = sum(bool(result.findings) for result in results)
    print(f"{len(results) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
