"""The task and measures of the quality benchmark, and a run on few definitions."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir
from tools.bench.support import relevance


def test_measures():
    rankings = [[7, 1], [1, 2, 7], [*range(10, 20), 7], []]
    assert relevance.measures(rankings, [7] * 4) == pytest.approx(((1 + 1 / 2) / 4, (1 + 1 / 3) / 4))


def test_fusion_prefers_what_both_sides_found():
    assert relevance.fused([5, 1, 3], [2, 4, 3]) == [3, 2, 5, 1, 4]


def test_a_definition_does_not_hold_its_examples():
    line = '00000001 00 a 02 wax_like(p) 0 waxy 1 000 | made of wax; soft; "a waxy leaf"; "it felt waxy"- A. Poet  \n'
    assert relevance.entry(line) == ("wax like, waxy: made of wax; soft", ["a waxy leaf", "it felt waxy"])
    assert relevance.entry(line.replace('leaf"', "leaf"))[1] == []


@pytest.mark.full
def test_quality(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "400", "BENCH_QUERIES": "70", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), BENCH_MODES="words,vectors,hybrid,reranked")
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/quality.py"], env=environment, check=True, timeout=580)
    rows = json.loads((tmp_path / "quality.json").read_text("utf-8"))["rows"]
    assert [row["search"] for row in rows] == ["words", "vectors", "hybrid", "reranked"]
    # A random order would have about 0.01.
    assert all(row["within"] == "yes" and 0.4 < row["mrr_at_10"] < row["ndcg_at_10"] < 1 for row in rows), rows
