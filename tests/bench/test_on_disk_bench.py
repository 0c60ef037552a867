"""The benchmark of collections on disk runs from end to end on few points, with its rivals."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
@pytest.mark.timeout(1200)
def test_every_engine_reaches_the_recall_from_files_that_are_not_cached(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "20000", "WAGGLE_BUILD": str(build_dir()), "BENCH_OUT": str(tmp_path)}
    command = [sys.executable, "-c", "import on_disk; on_disk.BUDGET_PER_VECTOR_BYTE = 1; on_disk.main()"]
    subprocess.run(command, cwd=REPOSITORY / "tools/bench", env=environment, check=True, timeout=1100)
    rows = json.loads((tmp_path / "on_disk.json").read_text("utf-8"))["rows"]
    compared = [row for row in rows if row.get("aim") == "recall 0.95"]
    assert [row["engine"] for row in compared] == ["waggle", "waggle, encrypted", "lancedb", "qdrant-edge"]
    assert all(row["recall_at_10"] >= 0.95 and row["cold_read_mib"] > 0.01 for row in compared)
