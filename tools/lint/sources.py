"""Finds the source files of the work tree and their languages."""

import re
from enum import Enum, auto
from pathlib import Path

from .process import output_of


class Language(Enum):
    CPP = auto()
    PYTHON = auto()
    SHELL = auto()
    GO = auto()
    RUST = auto()
    CSHARP = auto()


SUFFIXES = {
    ".cpp": Language.CPP,
    ".hpp": Language.CPP,
    ".py": Language.PYTHON,
    ".sh": Language.SHELL,
    ".bash": Language.SHELL,
    ".go": Language.GO,
    ".rs": Language.RUST,
    ".cs": Language.CSHARP,
}
SHEBANGS = {rb"#!.*\b(ba|da)?sh\b": Language.SHELL, rb"#!.*\bpython3\b": Language.PYTHON}


def language_of(path: Path) -> Language | None:
    if path.is_symlink() or not path.is_file():
        return None
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        first_line = file.readline(200)
    return next((language for pattern, language in SHEBANGS.items() if re.match(pattern, first_line)), None)


def find_sources() -> dict[str, Language]:
    """Tracked files, and untracked ones that git does not ignore."""
    paths = output_of("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return {path: language for path in sorted(paths) if (language := language_of(Path(path)))}


def is_test(path: str) -> bool:
    *folders, name = path.split("/")
    return "tests" in folders or name.startswith("test_") or name == "conftest.py"
