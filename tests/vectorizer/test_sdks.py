"""Vectorizer's SDKs 3.5.0 from their registries. Each scenario program asserts its own results."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from node import REPOSITORY
from python_clients import installed
from tools.lint import toolchains

HERE = Path(__file__).resolve().parent


def run_scenario(command, **environment):
    done = subprocess.run(
        command, env={**os.environ, **environment}, capture_output=True, text=True, timeout=300, check=False
    )
    assert (done.returncode, done.stdout) == (0, "passed\n"), done.stderr


def test_python(endpoint):
    run_scenario([sys.executable, HERE / "python/scenario.py", *endpoint], PYTHONPATH=str(installed("vectorizer")))


@pytest.fixture(scope="session")
def rust_scenario():
    target = REPOSITORY / "build/cargo/vectorizer"
    command = ["cargo", "build", "--quiet", "--locked", "--target-dir", target]
    subprocess.run(command, cwd=HERE / "rust", env={**os.environ, **toolchains.rust().environment}, check=True)
    return target / "debug/vectorizer-scenario"


@pytest.mark.full
@pytest.mark.timeout(3600)  # the first build compiles some 150 crates
def test_rust(rust_scenario, endpoint):
    run_scenario([rust_scenario, *endpoint])
