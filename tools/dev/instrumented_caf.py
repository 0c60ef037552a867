"""Builds CAF for ThreadSanitizer, from the source of Debian's package.

ThreadSanitizer cannot see the atomics by which the packaged library hands messages from thread to thread. Suppressing
the resulting reports would hide every race in an actor.
"""

import subprocess
from pathlib import Path
from urllib.parse import urljoin

from tools.dev.process import ROOT, CommandError, run_logged

VERSION = "0.17.6"
SHA256 = "e2bf5bd243f08bb7d8adde197cfe3e6d71314ed3378fe0692f8932f4c3b3928c"
FOLDER = ROOT / "build/tsan-caf"


def ensure_built() -> Path:
    """Returns the folder for LD_LIBRARY_PATH. The first call downloads and compiles."""
    library = FOLDER / f"libcaf_core.so.{VERSION}"
    if library.exists():
        return FOLDER
    archive = FOLDER / f"actor-framework_{VERSION}.orig.tar.gz"
    _run("/usr/lib/apt/apt-helper", "download-file", urljoin(_package_url(), archive.name), archive, f"SHA256:{SHA256}")
    _run("tar", "-xf", archive, "-C", FOLDER, "--strip-components=1")
    # ripemd_160.cpp goes last because it leaves one-letter macros defined.
    sources = sorted(FOLDER.glob("libcaf_core/src/**/*.cpp"), key=lambda path: (path.stem == "ripemd_160", path))
    unity, output = FOLDER / "unity.cpp", FOLDER / "unfinished.so"
    unity.write_text("".join(f'#include "{source}"\n' for source in sources))
    _run("g++", "-std=c++14", "-O1", "-g1", "-w", "-fsanitize=thread", "-fPIC", "-shared", unity, "-o", output)
    output.rename(library)
    return FOLDER


def _package_url() -> str:
    """The source lies beside the binary package, on whichever mirror this machine uses."""
    query = ["apt-get", "download", "--print-uris", "libcaf-dev"]
    listed = subprocess.run(query, capture_output=True, text=True, check=False).stdout
    if "'" not in listed:
        raise CommandError("apt knows no address for libcaf-dev; run apt-get update")
    return listed.split("'")[1]


def _run(*command: str | Path) -> None:
    log = FOLDER / "build.log"
    if run_logged([str(word) for word in command], log, 1800) != 0:
        raise CommandError(f"cannot build CAF for ThreadSanitizer:\n{log.read_text()[-3000:]}")
