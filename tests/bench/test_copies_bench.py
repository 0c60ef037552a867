"""The benchmark of copies runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
@pytest.mark.timeout(600)
def test_each_copy_is_measured_with_its_recall(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "5000", "WAGGLE_BUILD": str(build_dir()), "BENCH_OUT": str(tmp_path)}
    subprocess.run([sys.executable, "copies.py"], cwd=REPOSITORY / "tools/bench", env=environment, check=True)
    rows = json.loads((tmp_path / "copies.json").read_text("utf-8"))["rows"]
    assert [row["step"] for row in rows] == ["import", "set_key", "clone", "backup", "restore", "fork", "snapshot"] * 2
    assert all(row["recall_at_10"] >= 0.95 for row in rows)
    assert rows[5]["disk_mib"] < rows[0]["disk_mib"] / 4
