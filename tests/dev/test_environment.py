"""The tests' own Python: where it comes from, and when its environment is created again."""

import subprocess
import sys
from pathlib import Path

import pytest

from tools.dev import environment
from tools.dev.process import CommandError
from tools.lint.process import LintError

RUNNING = f"{sys.version_info.major}.{sys.version_info.minor}"


def folder_with(folder, name, script):
    folder.mkdir()
    (folder / name).write_text(f"#!/bin/sh\n{script}\n")
    (folder / name).chmod(0o755)
    return folder


def test_the_tests_run_on_the_named_version_with_all_dependencies():
    assert RUNNING == environment.VERSION
    subprocess.run([sys.executable, "-m", "pip", "check"], check=True)


def test_a_broken_shim_and_another_version_are_passed_over(tmp_path, monkeypatch):
    broken = folder_with(tmp_path / "broken", f"python{RUNNING}", "exit 127")
    other = folder_with(tmp_path / "other", "python3", "echo 3.99 /other/python3")
    right = folder_with(tmp_path / "right", "python3", f'exec "{sys.executable}" "$@"')
    monkeypatch.setenv("PATH", f"{broken}:{other}:{right}")
    assert environment.interpreter(RUNNING) == Path(sys.executable).resolve()


def test_without_the_version_or_an_installer_the_error_names_it(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    with pytest.raises(CommandError, match=r"need Python 3\.99 .*micromamba"):
        environment.interpreter("3.99")


def test_the_environment_is_kept_until_its_list_changes_and_a_failure_is_not_kept(tmp_path, monkeypatch):
    monkeypatch.setenv("PIP_NO_INDEX", "1")
    venv, pins = tmp_path / "venv", tmp_path / "requirements.txt"
    pins.write_text("pip\n")
    python = environment.ensure(venv, pins, RUNNING)
    assert subprocess.check_output([python, "-c", "import sys; print(sys.prefix)"], text=True) == f"{venv}\n"
    (venv / "mark").touch()
    assert environment.ensure(venv, pins, RUNNING) == python
    assert (venv / "mark").exists()
    pins.write_text("pip==0\n")
    for _ in range(2):
        with pytest.raises(LintError, match="pip==0"):
            environment.ensure(venv, pins, RUNNING)
    assert not (venv / "mark").exists()
