"""The failover benchmark runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
def test_failover(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "5000", "BENCH_BASE": "", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), BENCH_SECONDS="0.2", BENCH_PATIENCE="15")
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/failover.py"], env=environment, check=True, timeout=600)
    (row,) = json.loads((tmp_path / "failover.json").read_text("utf-8"))["rows"]
    assert min(row["recall_before"], row["first_recall"], row["recall_at_10"]) >= 0.9
