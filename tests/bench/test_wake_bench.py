"""The benchmark of first requests runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
@pytest.mark.timeout(600)
def test_plain_and_encrypted_files_are_measured_with_their_recall(tmp_path):
    sizes = {"BENCH_ROWS": "5000", "BENCH_DIMENSION": "1536", "BENCH_COLLECTIONS": "20"}
    environment = {**os.environ, **sizes, "WAGGLE_BUILD": str(build_dir()), "BENCH_OUT": str(tmp_path)}
    subprocess.run([sys.executable, "wake.py"], cwd=REPOSITORY / "tools/bench", env=environment, check=True)
    *large, small = json.loads((tmp_path / "wake.json").read_text("utf-8"))["rows"]
    assert [row["files"] for row in large] == ["plain", "encrypted"]
    assert all(row["recall_at_10"] >= 0.95 for row in large)
    assert small["heap_per_data"] > 1
