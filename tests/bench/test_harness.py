"""How every benchmark starts and ends."""

import signal
import subprocess
import sys
from pathlib import Path


def run(statement):
    command = [sys.executable, "-c", f"from support import harness; {statement}"]
    benches = Path(__file__).parents[2] / "tools/bench"
    return subprocess.run(command, cwd=benches, capture_output=True, text=True, check=False)


def test_ctrl_c_ends_it_by_the_signal_without_a_traceback():
    done = run("raise KeyboardInterrupt")
    assert (done.returncode, done.stderr) == (-signal.SIGINT, "")


def test_an_error_keeps_its_traceback():
    assert "Traceback" in run("raise ValueError").stderr


def test_a_missing_scratch_directory_is_created(tmp_path, monkeypatch):
    monkeypatch.setenv("BENCH_DIR", str(tmp_path / "new"))
    assert Path(run("print(harness.data_directory().name)").stdout).parent == tmp_path / "new"


def test_an_unusable_scratch_directory_is_named(monkeypatch):
    monkeypatch.setenv("BENCH_DIR", __file__)
    done = run("harness.data_directory()")
    assert done.returncode == 1
    assert done.stderr.startswith(f"BENCH_DIR: cannot use {__file__}")
