"""A precompiled header for clang-tidy, which otherwise spends seconds on Asio and CAF for each file."""

import threading
from pathlib import Path

from .process import output_of

HEADER = Path("tools/precompiled/async_pch.hpp")
# The flags that all such files share. Clang refuses a precompiled header that was made with other macros.
SHARED_FLAGS = ("-std=", "-pthread", "-D_FILE_OFFSET_BITS", "-DBOOST_", "-DSIMDJSON_")


def uses_coroutines(inputs: list[Path]) -> bool:
    return any(file.name == "awaitable.hpp" for file in inputs)


class PrecompiledHeaders:
    """Builds one in `folder` per set of flags, on first use. Thread-safe."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._built: dict[tuple[str, ...], str] = {}
        self._lock = threading.Lock()

    def flags_for(self, flags: list[str], inputs: list[Path]) -> list[str]:
        if not uses_coroutines(inputs):
            return []
        shared = tuple(sorted({flag for flag in flags if flag.startswith(SHARED_FLAGS)}))
        with self._lock:
            if shared not in self._built:
                output = str(self._folder / f"{len(self._built)}.pch")
                options = ["-w", "-D__clang_analyzer__", "-fpch-instantiate-templates", "-xc++-header"]
                output_of("clang++-22", *shared, *options, str(HEADER), "-o", output)
                self._built[shared] = output
            return ["-include-pch", self._built[shared]]
