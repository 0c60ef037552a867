"""Finds ruff and mypy, which tools/dev/environment.py installs beside this interpreter."""

import sys
from pathlib import Path

from .process import LintError


def python_tool(name: str) -> Path:
    program = Path(sys.executable).with_name(name)
    if not program.exists():
        raise LintError(f"{program} does not exist; use build/venv/bin/python, which ./waggle lint creates")
    return program
