"""tools/embedder/waggle-extract under test."""

import functools
import os
import subprocess
from pathlib import Path

from node import REPOSITORY

LAUNCHER = REPOSITORY / "tools/embedder/waggle-extract"


@functools.cache
def extractor_python():
    """The Python of the extractor's virtual environment, which the first call installs. It can write Office files."""
    return subprocess.check_output([LAUNCHER, "--install"], text=True, timeout=550).strip()


def extractor_variables():
    """What to add to a process's environment so that it finds a working `waggle-extract` on its PATH."""
    return {
        "EXTRACTOR_VENV": str(Path(extractor_python()).parents[1]),
        "PATH": f"{LAUNCHER.parent}{os.pathsep}{os.environ['PATH']}",
    }
