"""The benchmark of multi-tenant mode's overhead runs from end to end."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
def test_overhead(tmp_path):
    environment = {**os.environ, "BENCH_SECONDS": "1", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path))
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/overhead.py"], env=environment, check=True, timeout=600)
    rows = json.loads((tmp_path / "overhead.json").read_text("utf-8"))["rows"]
    measured = {row["request"] for row in rows if row["standalone_per_s"] > 0 and row["shared_lost_%"] < 100}
    assert measured >= {"search", "upsert", "graph look-up", "graph write"}
