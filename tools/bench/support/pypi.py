"""The pinned PyPI packages of tests/support/requirements, for benchmarks."""

import importlib
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[3] / "tests" / "support"))


def installed(requirements: str) -> str:
    """The folder for PYTHONPATH."""
    return str(importlib.import_module("python_clients").installed(requirements))


def module(requirements: str, name: str) -> Any:
    sys.path.append(installed(requirements))
    return importlib.import_module(name)
