"""The benchmark of ingest through the embedder runs from end to end on few texts."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir


@pytest.mark.full
@pytest.mark.timeout(1200)
def test_embed(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "100", "BENCH_ROUNDS": "1", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path))
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/embed.py"], env=environment, check=True, timeout=1100)
    rows = json.loads((tmp_path / "embed.json").read_text("utf-8"))["rows"]
    *runtimes, node = (row for row in rows if "engine" in row)
    ndcg = {row["search"]: row["ndcg_at_10"] for row in rows if "search" in row}
    assert ndcg["int8"] == pytest.approx(ndcg["float32"], abs=0.05) and ndcg["int8"] > 0.5
    assert (node["engine"], node["texts"]) == ("node and embedder", 100)
    assert node["of_runtime"] == pytest.approx(node["texts_per_s"] / max(row["texts_per_s"] for row in runtimes))
