"""Derives the flags that parse one C++ file on its own from a build's compile_commands.json."""

import json
import os
import re
import shlex
from pathlib import Path

from .process import LintError

# Only what changes the meaning of the source is kept. That leaves out the compiler and its launcher, outputs,
# warnings that only g++ knows, and precompiled headers, which another compiler cannot read.
INCLUDE_FLAG = re.compile(r"(-I|-isystem|-iquote|-idirafter)(.*)")
LANGUAGE_FLAG = re.compile(r"-[DU].+|-std=.+|-m(arch=|avx|sse|fma|bmi|f16c|popcnt).*|-pthread")
UNITY_INCLUDE = re.compile(r'^\s*#\s*include\s*[<"](.+\.cpp)[>"]', re.MULTILINE)


def portable_flags(command: str, directory: Path) -> list[str]:
    flags: list[str] = []
    words = iter(shlex.split(command))
    for word in words:
        if include := INCLUDE_FLAG.fullmatch(word):
            flags.append(include[1] + os.path.normpath(directory / (include[2] or next(words))))
        elif word in ("-D", "-U"):
            flags.append(word + next(words))
        elif LANGUAGE_FLAG.fullmatch(word):
            flags.append(word)
    return flags


def macros_of(flags: list[str]) -> frozenset[str]:
    """The flags on which two files must agree in order to share parsed headers."""
    return frozenset(flag for flag in flags if not INCLUDE_FLAG.match(flag) and not flag.startswith("-x"))


def unity_members(unit: Path, flags: list[str]) -> list[Path]:
    folders = [unit.parent, *(Path(flag[2:]) for flag in flags if flag.startswith("-I"))]
    members = []
    for name in UNITY_INCLUDE.findall(unit.read_text(errors="replace")):
        members += [(folder / name).resolve() for folder in folders if (folder / name).is_file()][:1]
    return members


class CompileFlags:
    def __init__(self, build_dir: Path) -> None:
        database = build_dir / "compile_commands.json"
        if not database.exists():
            raise LintError(f"{database} is missing; configure that build, or name another one with --build-dir")
        self._by_source: dict[Path, list[str]] = {}
        self._places: dict[Path, tuple[Path, int]] = {}
        for entry in json.loads(database.read_text()):
            unit = Path(entry["directory"], entry["file"]).resolve()
            if unit.suffix == ".cpp" and unit.exists():
                flags = portable_flags(entry["command"], Path(entry["directory"]).resolve())
                for position, source in enumerate([unit, *unity_members(unit, flags)]):
                    self._by_source.setdefault(source, flags)
                    self._places.setdefault(source, (unit, position))
        if not self._by_source:
            raise LintError(f"{database} names no C++ source that exists; configure that build again")

    def place_of(self, path: str) -> tuple[Path, int]:
        """The translation unit that compiles a source, and the source's position in it."""
        file = Path(path).resolve()
        return self._places.get(file, (file, 0))

    def of(self, path: str) -> list[str]:
        """A header, or a source that this build leaves out, borrows the flags of the nearest source."""
        file = Path(path).resolve()

        def nearness(source: Path) -> tuple[int, int]:
            return len(os.path.commonpath([source, file])), -len(source.parts)

        source = file.with_suffix(".cpp")
        if source not in self._by_source:
            source = max(self._by_source, key=nearness)
        return ["-xc++-header" if file.suffix == ".hpp" else "-xc++", "-w", f"-I{Path.cwd()}", *self._by_source[source]]
