"""Keeps the checked-in list of exempt files equal to the baseline commit's source files."""

from collections.abc import Iterable
from pathlib import Path

from .history import present_paths
from .process import LintError, Result

LIST = Path("tools/lint/exempt.txt")
HEADING = "# baseline "


def exempt_files(sources: Iterable[str], fix: bool) -> tuple[set[str], Result]:
    """The exempt files, and the verdict on the list. A file that just moved is exempt while the list is stale."""
    text = LIST.read_text(encoding="utf-8") if LIST.exists() else ""
    if not text.startswith(HEADING):
        raise LintError(f"{LIST} must begin with '{HEADING}COMMIT'; restore it from git")
    heading, *listed = text.splitlines()
    baseline = heading.removeprefix(HEADING)
    exempt = present_paths(baseline).intersection(sources)
    if fix:
        listed = sorted(exempt)
        LIST.write_text("\n".join([heading, *listed, ""]), encoding="utf-8")
    problems = [
        f"{path} does not stem from a source file of {baseline[:7]}" if Path(path).exists() else f"{path} is gone"
        for path in listed
        if path not in exempt
    ]
    problems += [f"{path} is missing from the list" for path in sorted(exempt.difference(listed))]
    return exempt, Result(str(LIST), "\n".join(f"{problem}; run ./waggle lint --fix" for problem in problems))
