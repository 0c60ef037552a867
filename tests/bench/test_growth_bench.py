"""The growth benchmark runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
def test_growth(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "5000", "BENCH_BASE": "", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path))
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/growth.py"], env=environment, check=True, timeout=600)
    rows = json.loads((tmp_path / "growth.json").read_text("utf-8"))["rows"]
    steps = {row["step"] for row in rows if row.get("growth", 0) > 0}
    assert steps >= {"import", "restart", "scroll", "filtered count", "delete by filter", "snapshot", "backup"}
    assert [row["points"] for row in rows if row.get("recall_at_10", 0) > 0.9] == [500, 5000]
