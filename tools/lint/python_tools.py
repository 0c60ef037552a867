"""Installs the pinned ruff and mypy into a virtual environment under build/."""

import fcntl
import sys
from pathlib import Path

from .process import output_of

REQUIREMENTS = Path(__file__).resolve().with_name("requirements.txt")
VENV = REQUIREMENTS.parents[2] / "build" / "lint" / "venv"


def python_tool(name: str) -> Path:
    # A virtual environment holds absolute paths, so it is also rebuilt when the checkout has moved.
    wanted = f"{VENV}\n{sys.version}\n{REQUIREMENTS.read_text()}"
    stamp = VENV / "installed"
    VENV.parent.mkdir(parents=True, exist_ok=True)
    with VENV.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            print(f"installing ruff and mypy into {VENV}", flush=True)
            output_of(sys.executable, "-m", "venv", "--clear", str(VENV))
            output_of(VENV / "bin" / "pip", "install", "--quiet", "--no-compile", "-r", str(REQUIREMENTS))
            stamp.write_text(wanted)
    return VENV / "bin" / name
