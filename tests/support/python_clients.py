"""Clients from PyPI that tests drive a node with: exactly those of a list, installed once into the build directory."""

import fcntl
import hashlib
import shutil
import subprocess
import sys
import tempfile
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
            # Debian's Python has no pip outside a virtual environment.
            with tempfile.TemporaryDirectory() as venv:
                subprocess.run([sys.executable, "-m", "venv", venv], check=True, timeout=120)
                pip = [f"{venv}/bin/pip", "install", "--quiet", "--no-deps", "--no-compile", "--target", str(directory)]
                subprocess.run([*pip, "-r", str(pins)], check=True, timeout=500)
            (directory / "whole").touch()
    return directory


def qdrant_client():
    """Qdrant's Python client as a module. Afterwards `grpc` and `google.protobuf` can be imported, too."""
    directory = str(installed("qdrant-client"))
    if directory not in sys.path:
        sys.path.insert(0, directory)
        sys.modules.pop("typing_extensions", None)  # pytest may have loaded the system's, which is too old.
    import qdrant_client as module

    return module
