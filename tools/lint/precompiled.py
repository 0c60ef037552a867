"""Precompiled headers for clang-tidy, which otherwise spends seconds on the same headers for each file."""

import threading
from collections import defaultdict
from collections.abc import Mapping
from concurrent.futures import Executor
from pathlib import Path
from tempfile import NamedTemporaryFile

from .compile_flags import macros_of
from .header_tree import Chain, plan_chains
from .process import LintError, output_of

ASYNC_HEADER = Path("tools/precompiled/async_pch.hpp")
CORE_HEADER = Path("tools/precompiled/core_pch.hpp")
# The flags that all such files share. Clang refuses a precompiled header that was made with other macros.
SHARED_FLAGS = ("-std=", "-pthread", "-D_FILE_OFFSET_BITS", "-DBOOST_", "-DSIMDJSON_")


def uses_coroutines(inputs: list[Path]) -> bool:
    return any(file.name == "awaitable.hpp" for file in inputs)


def header_for(inputs: list[Path]) -> Path | None:
    if uses_coroutines(inputs):
        return ASYNC_HEADER
    return CORE_HEADER if any(file.name == "simdjson.h" for file in inputs) else None


class PrecompiledHeaders:
    """Builds them in `folder`, and returns the flags that load them. Thread-safe."""

    def __init__(self, folder: Path, flags: Mapping[str, list[str]], inputs: Mapping[str, list[Path]]) -> None:
        self._folder = folder
        self._flags = flags
        self._inputs = inputs
        self._libraries: dict[tuple[str, ...], list[str]] = {}
        self._lock = threading.Lock()

    def libraries(self, path: str) -> list[str]:
        """The build's own header of third-party libraries, if the file uses them."""
        header = header_for(self._inputs.get(path, []))
        if header is None:
            return []
        flags = sorted({flag for flag in self._flags[path] if flag.startswith(SHARED_FLAGS)})
        key = (str(header), *flags)
        with self._lock:
            if key not in self._libraries:
                self._libraries[key] = self._build((f'"{header.absolute()}"',), flags)
            return self._libraries[key]

    def shared(self, paths: list[str], pool: Executor) -> dict[str, list[str]]:
        """For each file, its libraries and the headers that it has in common with others of these files."""
        loaded = {path: self.libraries(path) for path in paths}
        alike: dict[frozenset[str], dict[str, list[Path]]] = defaultdict(dict)
        for path in paths:
            alike[macros_of(self._flags[path]).union(loaded[path])][path] = self._inputs[path]
        levels: dict[int, dict[tuple[int, Chain], list[str]]] = defaultdict(lambda: defaultdict(list))
        for tree, inputs in enumerate(alike.values()):
            for path, chain in plan_chains(inputs).items():
                for depth in range(len(chain)):
                    levels[depth][tree, chain[: depth + 1]].append(path)

        def add_layer(chain: Chain, users: list[str]) -> None:
            try:
                layer = self._build(chain[-1], [*self._flags[users[0]], *loaded[users[0]]])
            except LintError:
                return  # The files parse these headers themselves, and report the error.
            loaded.update(dict.fromkeys(users, layer))

        for level in levels.values():
            list(pool.map(add_layer, [chain for _, chain in level], level.values()))
        return loaded

    def _build(self, includes: tuple[str, ...], flags: list[str]) -> list[str]:
        with NamedTemporaryFile("w", suffix=".hpp", dir=self._folder, delete=False) as header:
            header.writelines(f"#include {name}\n" for name in includes)
        options = ["-w", "-D__clang_analyzer__", "-fpch-instantiate-templates", "-xc++-header"]
        output_of("clang++-22", *flags, *options, header.name, "-o", f"{header.name}.pch")
        return ["-include-pch", f"{header.name}.pch"]
