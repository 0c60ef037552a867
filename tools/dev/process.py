"""Runs child processes with a log file and a time limit, and stops them when this program is stopped."""

import os
import subprocess
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CORES = len(os.sched_getaffinity(0))

_running: set[subprocess.Popen[bytes]] = set()
_stopping = threading.Event()


class CommandError(Exception):
    """The command cannot go on. The message is for the user."""


def run_logged(command: Sequence[str], log: Path, seconds: int, env: Mapping[str, str] | None = None) -> int:
    """The exit status. timeout(1) ends the child's whole process group, so no server outlives its test."""
    if _stopping.is_set():
        raise CommandError("interrupted")
    log.parent.mkdir(parents=True, exist_ok=True)
    with log.open("wb") as out:
        child = subprocess.Popen(
            ["timeout", "--kill-after=10", str(seconds), *command],
            cwd=ROOT,
            env={**os.environ, **(env or {})},
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=subprocess.STDOUT,
        )
    _running.add(child)
    status = child.wait()
    _running.discard(child)
    if _stopping.is_set():
        raise CommandError("interrupted")
    return status


def stop_children() -> None:
    _stopping.set()
    for child in list(_running):
        child.terminate()
