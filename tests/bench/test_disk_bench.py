"""The disk benchmark runs from end to end on few points."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
def test_disk(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "1000", "BENCH_BASE": "", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), BENCH_BATCH_ROWS="300")
    command = [sys.executable, "-c", "import disk; disk.WATCH_SECONDS = disk.LARGE_TRIES = 1; disk.main()"]
    subprocess.run(command, cwd=REPOSITORY / "tools/bench", env=environment, check=True, timeout=600)
    collection, points, batch = json.loads((tmp_path / "disk.json").read_text("utf-8"))["rows"]
    assert collection["deleted_mib"] > 1 and points["deleted_mib"] > 1
    assert points["recall_at_10"] > 0.9
    assert batch["batch_mb"] > 3 and batch["written"] == 1
