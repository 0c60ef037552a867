"""Caches clang-tidy's output by everything that it depends on, except the location of the checkout."""

import functools
import hashlib
import json
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path

from .header_tree import in_project
from .process import locate, run


@functools.cache
def path_of(name: str) -> Path:
    return Path(os.path.abspath(name))


@functools.cache
def digest_of(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def scan_inputs(flags: Mapping[str, list[str]]) -> dict[str, list[Path]]:
    """Every file that each source reads, itself included. A source that cannot be preprocessed is left out."""
    compiler = os.path.realpath(locate("clang-22"))
    entries = [{"directory": os.getcwd(), "file": path, "arguments": [compiler, *flags[path], path]} for path in flags]
    with tempfile.NamedTemporaryFile("w", suffix=".json") as database:
        json.dump(entries, database)
        database.flush()
        scan = run("clang-scan-deps-22", "-format=experimental-full", f"-compilation-database={database.name}")
    return {
        os.path.relpath(command["input-file"]): list(map(path_of, command["file-deps"]))
        for unit in json.loads(scan.stdout or "{}").get("translation-units", [])
        for command in unit["commands"]
    }


class CacheEntry:
    def __init__(self, command: list[str], inputs: list[Path], build_dir: Path) -> None:
        self._editable = [path for path in inputs if not str(path).startswith("/usr/") or in_project(path)]
        described = "\0".join([*command, *(f"{path} {digest_of(path)}" for path in inputs)])
        portable = described.replace(str(build_dir), "<build>").replace(os.getcwd(), "<root>")
        home = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
        self._file = home / "waggle" / "clang-tidy" / hashlib.sha256(portable.encode()).hexdigest()

    def load(self) -> str | None:
        return self._file.read_text(encoding="utf-8") if self._file.exists() else None

    def store(self, output: str) -> None:
        # If a file was saved while clang-tidy ran, the output may not belong to this key.
        if any(not path.exists() or digest_of.__wrapped__(path) != digest_of(path) for path in self._editable):
            return
        self._file.parent.mkdir(parents=True, exist_ok=True)
        partial = self._file.with_suffix(f".{os.getpid()}")
        partial.write_text(output, encoding="utf-8")
        partial.replace(self._file)
