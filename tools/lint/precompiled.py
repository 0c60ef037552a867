"""Precompiled headers for clang-tidy, which otherwise spends seconds on Asio, CAF and simdjson for each file."""

import threading
from pathlib import Path

from .process import output_of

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
    """Builds one in `folder` per header and set of flags, on first use. Thread-safe."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._built: dict[tuple[str, ...], str] = {}
        self._lock = threading.Lock()

    def flags_for(self, flags: list[str], inputs: list[Path]) -> list[str]:
        header = header_for(inputs)
        if header is None:
            return []
        shared = (*sorted({flag for flag in flags if flag.startswith(SHARED_FLAGS)}), "-xc++-header", str(header))
        with self._lock:
            if shared not in self._built:
                output = str(self._folder / f"{len(self._built)}.pch")
                options = ["-w", "-D__clang_analyzer__", "-fpch-instantiate-templates"]
                output_of("clang++-22", *options, *shared, "-o", output)
                self._built[shared] = output
            return ["-include-pch", self._built[shared]]
