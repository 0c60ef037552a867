"""The data of the graph benchmark, its comparison of answers, and a run on a small graph."""

import json
import os
import statistics
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir
from tools.bench.support.social_graph import READS, WRITES, SocialGraph

WORKLOADS = {workload.name: workload for workload in (*READS, *WRITES)}


def test_the_graph_is_seeded_and_skewed():
    graph = SocialGraph(5000)
    assert vars(graph) == vars(SocialGraph(5000)) != vars(SocialGraph(5000, seed=2))
    pairs = {frozenset((a, b)) for a, b, _ in graph.relationships}
    assert len(pairs) == len(graph.relationships) == 5000 and {len(pair) for pair in pairs} == {2}
    assert graph.largest_degree > 5 * 2 * len(graph.relationships) / len(graph.people)


def test_answers_differ_by_value_type_number_and_requested_order():
    expected = [[1, "a"], [2, "b"]]
    answers = [expected, expected[::-1], [[1, "a"], [3, "b"]], [[1.0, "a"], [2, "b"]], expected[:1], 2 * expected]
    assert WORKLOADS["1 hop"].differences(answers, 6 * [expected]) == [2, 3, 4, 5]
    assert WORKLOADS["2 hops"].differences(answers, 6 * [expected]) == [1, 2, 3, 4, 5]


@pytest.mark.full
def test_graph(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "5000", "BENCH_SECONDS": "0.2", "BENCH_PARTS": "engines,tenancy"}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), WAGGLE_BUILD=str(build_dir()))
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/graph.py"], env=environment, check=True, timeout=580)
    report = json.loads((tmp_path / "graph.json").read_text("utf-8"))
    ratios = {row["workload"]: row["ratio"] for row in report["rows"] if row["table"] == "Rates"}
    assert set(ratios) == {*WORKLOADS, "bulk load"}
    assert f"mean: {statistics.geometric_mean(ratios.values()):.2f} x" in report["notes"][0]
    assert 0 < next(row["Neo4j_compiling"] for row in report["rows"] if row["table"] == "Shares of time") <= 1
    engines = [row for row in report["rows"] if "engine" in row]
    assert [row["engine"] for row in engines] == ["Waggle", "Neo4j", "Ladybug"]
    assert all(row["answers"] > 0 and row["unlike_Neo4j's"] == 0 and row["resident_MiB"] > 0 for row in engines)
    modes = {(row["workload"], row["protocol"]) for row in report["rows"] if "protocol" in row}
    assert modes == {("bulk load", "Bolt"), *((name, protocol) for name in WORKLOADS for protocol in ("HTTP", "Bolt"))}


@pytest.mark.full
def test_graphrag(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "6000", "BENCH_SECONDS": "0.2", "BENCH_PARTS": "graphrag"}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), WAGGLE_BUILD=str(build_dir()))
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/graph.py"], env=environment, check=True, timeout=580)
    rows = json.loads((tmp_path / "graph.json").read_text("utf-8"))["rows"]
    assert len([row for row in rows if row["table"] == "GraphRAG" and row["ratio"] > 0]) == 4
    recall = {row["engine"]: row["recall"] for row in rows if "engine" in row}
    assert recall["Waggle"] > 0.99 and recall["Neo4j"] > 0.5
