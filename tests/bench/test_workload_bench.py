"""The workload benchmark on few points: both engines agree with its oracle, and a wrong answer fails the run."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir

SMALL = """
import workload
from support import workload_corpus, workload_node, workload_reads
workload_corpus.DEFINITIONS_MAX, workload.REPLACED_DOCUMENTS = 1000, 3
workload_reads.TURN = workload_reads.TUNING_READS = 8
workload_reads.TURN_SECONDS = 1000
"""
SPOILED = """
right = workload_node.answer_of
spoil = {
    "dense": lambda hits: [(point, score + 0.01, payload) for point, score, payload in hits],
    "count": lambda count: count + 1,
    "scroll": lambda hits: hits[1:],
    "order": lambda hits: hits[::-1],
    "facet": lambda counts: [(value + "0", count) for value, count in counts],
    "groups": lambda groups: [(name + "0", hits) for name, hits in groups],
    "text": lambda hits: [(point, score, {**payload, "date": 0}) for point, score, payload in hits],
    "sparse": lambda hits: hits[:-1],
    "hybrid": lambda hits: [(point + 1, score, payload) for point, score, payload in hits],
}
workload_node.answer_of = lambda kind, response: spoil[kind](right(kind, response))
"""
SKIPS_THE_BEST = """
def skipping(read, ef, right=workload_node.request_of):
    path, body, tenant = right(read, ef)
    return path, {**body, "offset": 2}, tenant
workload_node.request_of = skipping
"""
TARGETS = """
from support.workload_tables import Figure, Tables
def pair(row, ours, theirs, recall=1.0):
    both = {"waggle": ours, "library": theirs}
    return [Figure("6,000 points", 6000, "idle", row, engine, us / 1e6, recall) for engine, us in both.items()]
figures = pair("search", 51, 100) + pair("count", 69, 10) + pair("facet", 71, 10) + pair("filtered", 10, 90, 0.98)
print(Tables([*figures, Figure("6,000 points", 6000, "write", "payload", "waggle", 2)]).markdown())
"""


def run(directory, script, **variables):
    settings = {"VECTORS": "random", "ROUNDS": 1, "IDLE_SECONDS": 1, "SIZES": 1200, "TENANTS": 0, **variables}
    environment = {name: value for name, value in os.environ.items() if not name.startswith("BENCH_")}
    environment |= {f"BENCH_{name}": str(value) for name, value in settings.items()}
    environment |= {"BENCH_OUT": str(directory), "BENCH_DIR": str(directory), "WAGGLE_BUILD": str(build_dir())}
    command, folder = [sys.executable, "-c", script], REPOSITORY / "tools/bench"
    return subprocess.run(
        command, cwd=folder, env=environment, capture_output=True, text=True, timeout=600, check=False
    )


def figures(directory, change="", status=0, **variables):
    done = run(directory, f"{SMALL}{change}workload.main()", **variables)
    assert done.returncode == status, done.stdout + done.stderr
    return json.loads((directory / "workload.json").read_text("utf-8"))["rows"]


@pytest.mark.parametrize("case", [{}, pytest.param({"SIZES": 0, "TENANTS": 3}, marks=pytest.mark.full)])
def test_both_engines_agree_with_the_oracle(tmp_path, case):
    rows = figures(tmp_path, **case)
    for state in ("idle", "trickle", "after"):
        assert [row["answers"] for row in rows if row["state"] == state] == [8] * (12 + 11)
    assert [row["row"] for row in rows if row["state"] == "write"][::2] == ["import", "replace", "payload"]
    assert not [row for row in rows if row["wrong"] or row["recall"] < 0.9]
    assert "| hybrid in a group |" in (tmp_path / "workload.md").read_text("utf-8")


def test_a_wrong_answer_in_any_row_fails_the_run(tmp_path):
    rows = figures(tmp_path, SPOILED, status=1, ENGINES="waggle", PARTS="reads")
    assert [row["wrong"] > 0 for row in rows if row["state"] == "idle"] == [True] * 12


def test_missed_neighbours_lower_the_recall(tmp_path):
    _, search = figures(tmp_path, SKIPS_THE_BEST, ENGINES="waggle", PARTS="search", SIZES=200)
    assert (search["recall"], search["ef"]) == (pytest.approx(0.8), 1024)


@pytest.mark.full
def test_a_kept_collection_is_not_imported_again(tmp_path):
    variables = {"KEEP": tmp_path / "kept", "BASE": build_dir(), "PARTS": "chunks"}
    assert [row["row"] for row in figures(tmp_path, **variables)] == ["import"] * 3 + ["chunks"] * 3
    assert [(row["row"], row["recall"]) for row in figures(tmp_path, ROUNDS=2, **variables)] == [("chunks", 1)] * 3


def test_targets_need_time_recall_and_a_baseline(tmp_path):
    assert set(run(tmp_path, TARGETS).stdout.splitlines()) >= {
        "| count a group | 69 / 10 |",
        "| facet | **71** / 10 |",
        "| search in a group | **10** / 90 |",
        "| reads: the library + 60 µs | **missed** in 2 of 4 |",
        "| search: half the library | **missed** |",
        "| payload update: 30 % of the earlier build | not measured |",
    }


@pytest.mark.parametrize(("name", "value"), [("SIZES", "30"), ("PARTS", "serch"), ("BASE", "nowhere")])
def test_a_wrong_variable_is_named(tmp_path, name, value):
    done = run(tmp_path, "import workload; workload.main()", **{name: value})
    assert done.returncode == 1 and done.stderr.startswith(f"BENCH_{name}: ")
