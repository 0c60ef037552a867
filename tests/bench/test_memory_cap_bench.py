"""The benchmark of the memory budget runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
def test_memory_cap(tmp_path):
    environment = {**os.environ, "BENCH_BASE": "", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path))
    environment.update(BENCH_TENANTS="3", BENCH_ROWS="1800", BENCH_BODIES="2", BENCH_BODY_MB="1")
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/memory_cap.py"], env=environment, check=True, timeout=600)
    result, *outcomes = json.loads((tmp_path / "memory_cap.json").read_text("utf-8"))["rows"]
    assert (result["survived"], result["acknowledged"], result["lost"]) == ("yes", 1800, 0)
    assert result["recall_at_10"] > 0.9
    assert {row["outcome"][:3] for row in outcomes} <= {"200", "429"}
