"""Clients from PyPI that tests drive a node with: exactly those of a list, installed once into the build directory."""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

from node import REPOSITORY

REQUIREMENTS = Path(__file__).resolve().with_name("requirements")


def installed(name):
    """The folder with the packages of requirements/NAME.txt, for PYTHONPATH."""
    pins = REQUIREMENTS / f"{name}.txt"
    digest = hashlib.sha256(pins.read_bytes() + sys.version.encode()).hexdigest()[:12]
    directory = REPOSITORY / "build" / "pypi" / f"{name}-{digest}"
    directory.parent.mkdir(parents=True, exist_ok=True)
    with directory.with_suffix(".lock").open("w") as guard:
        fcntl.flock(guard, fcntl.LOCK_EX)  # tests run side by side
        if not (directory / "whole").exists():
            shutil.rmtree(directory, ignore_errors=True)
            pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile"]
            environment = os.environ | {"PYSTEMMER_SYSTEM_LIBSTEMMER": "1"}  # see bm25s.txt
            subprocess.run([*pip, "--target", directory, "-r", pins], env=environment, check=True, timeout=500)
            (directory / "whole").touch()
    return directory


def qdrant_client():
    """Qdrant's Python client as a module. Afterwards `grpc` and `google.protobuf` can be imported, too."""
    directory = str(installed("qdrant-client"))
    if directory not in sys.path:
        sys.path.insert(0, directory)
    import qdrant_client as module

    return module
