"""Builds CAF for ThreadSanitizer, from the source of Debian's package.

ThreadSanitizer cannot see the atomics by which the packaged library hands messages from thread to thread. Suppressing
the resulting reports would hide every race in an actor.
"""

from pathlib import Path

from tools.dev import debian_source
from tools.dev.process import ROOT, CommandError, run_logged

VERSION = "0.17.6"
SHA256 = "e2bf5bd243f08bb7d8adde197cfe3e6d71314ed3378fe0692f8932f4c3b3928c"
FOLDER = ROOT / "build/tsan-caf"


def ensure_built() -> Path:
    """Returns the folder for LD_LIBRARY_PATH. The first call downloads and compiles."""
    library = FOLDER / f"libcaf_core.so.{VERSION}"
    if library.exists():
        return FOLDER
    archive = debian_source.fetch("actor-framework", VERSION, SHA256)
    _run("tar", "-xf", archive, "-C", FOLDER, "--strip-components=1")
    # ripemd_160.cpp goes last because it leaves one-letter macros defined.
    sources = sorted(FOLDER.glob("libcaf_core/src/**/*.cpp"), key=lambda path: (path.stem == "ripemd_160", path))
    unity, output = FOLDER / "unity.cpp", FOLDER / "unfinished.so"
    unity.write_text("".join(f'#include "{source}"\n' for source in sources))
    _run("g++", "-std=c++14", "-O1", "-g1", "-w", "-fsanitize=thread", "-fPIC", "-shared", unity, "-o", output)
    output.rename(library)
    return FOLDER


def _run(*command: str | Path) -> None:
    log = FOLDER / "build.log"
    if run_logged([str(word) for word in command], log, 1800) != 0:
        raise CommandError(f"cannot build CAF for ThreadSanitizer:\n{log.read_text()[-3000:]}")
