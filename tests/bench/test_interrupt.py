"""Ctrl-C ends a benchmark quietly, and by its signal, so that the shell does not start the next one."""

import signal
import subprocess
import sys
from pathlib import Path


def run_raising(exception):
    command = [sys.executable, "-c", f"import support.harness; raise {exception}"]
    benches = Path(__file__).parents[2] / "tools/bench"
    return subprocess.run(command, cwd=benches, capture_output=True, text=True, check=False)


def test_ctrl_c_prints_no_traceback():
    done = run_raising("KeyboardInterrupt")
    assert (done.returncode, done.stderr) == (-signal.SIGINT, "")


def test_an_error_keeps_its_traceback():
    assert "Traceback" in run_raising("ValueError").stderr
