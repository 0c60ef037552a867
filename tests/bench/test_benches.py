"""The benches of search run from end to end on few vectors: what they write is whole, and an engine that finds little would show."""
import json
import os
import subprocess
import sys
import xml.etree.ElementTree as tree

import pytest

from node import REPOSITORY, build_dir

pytestmark = pytest.mark.full

LIBRARIES = {"waggle in process", "hnswlib", "faiss"}
SVG = "{http://www.w3.org/2000/svg}"


def run(directory, bench, sets="glosses-128", peers="0", **constants):
    """Its JSON and its plot; `constants` of the bench are set so that it measures less."""
    less = "".join(f"{bench}.{name} = {value!r}\n" for name, value in constants.items())
    environment = {**os.environ, "BENCH_ROWS": "3000", "BENCH_SECONDS": "1", "BENCH_SETS": sets, "BENCH_PEERS": peers,
                   "BENCH_OUT": str(directory / "out"), "BENCH_DIR": str(directory), "WAGGLE_BUILD": str(build_dir())}
    done = subprocess.run([sys.executable, "-c", f"import {bench}\n{less}{bench}.main()"], cwd=REPOSITORY / "tools/bench", env=environment,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)
    assert done.returncode == 0, done.stdout
    found = json.loads((directory / "out" / f"{bench}.json").read_text("utf-8"))
    return found, tree.parse(directory / "out" / f"{bench}.svg")


def engines(found):
    return {row["engine"] for row in found["rows"] if "engine" in row}


def check(found, plot, y, least=0.9, careless=()):
    """Every row has its recall, which is good but for `careless` engines, and, when it is drawn, its point."""
    assert all((0 if row.get("engine") in careless else least) <= row["recall_at_10"] <= 1 for row in found["rows"]), found["rows"]
    drawn = [row for row in found["rows"] if y in row]
    assert all(row[y] > 0 for row in drawn)
    assert len(plot.findall(f".//{SVG}circle")) == len(drawn) > 0
    assert engines(found) <= {text.text for text in plot.iter(f"{SVG}text")}


def test_search(tmp_path):
    found, plot = run(tmp_path, "search", peers="1", EFS=(100,))
    check(found, plot, "queries_per_s")
    left_out = {name for name in ("pgvector", "Redis") if any(f"left out: {name}" in note for note in found["notes"])}
    assert engines(found) | left_out == LIBRARIES | {"waggle over HTTP", "pgvector", "Redis"}
    alike = [row for row in found["rows"] if "least_ef_for" in row]
    assert {row["engine"] for row in alike} == engines(found) and all(row["recall_at_10"] >= 0.99 or row["ef"] == 400 for row in alike)


def test_filter(tmp_path):
    found, plot = run(tmp_path, "filter", SHARES=(0.1,))
    check(found, plot, "queries_per_s", careless={"hnswlib, then filtered"})
    assert len(found["rows"]) == 2 + 3 * 4 and all(row["of_unfiltered"] > 0 for row in found["rows"][2:])


def test_insert(tmp_path):
    found, plot = run(tmp_path, "insert", "clustered-128")
    check(found, plot, "rows_per_s")
    assert [row["searches"] for row in found["rows"] if "searches" in row] == ["alone", "while points come"]


def test_memory(tmp_path):
    found, plot = run(tmp_path, "memory", EFS=(100,), REST=0)
    check(found, plot, "queries_per_s", 0.5)
    assert all(row["data_per_raw"] > 1 for row in found["rows"] if row["engine"] in ("hnswlib", "faiss", "waggle, none"))


def test_bulk(tmp_path):
    found, plot = run(tmp_path, "bulk", ROWS=5000, REST=0)
    check(found, plot, "seconds")
    assert len(found["rows"]) == 6


def test_batch(tmp_path):
    found, plot = run(tmp_path, "batch", SIZES=(4,), FLAT_ROWS=1000)
    check(found, plot, "queries_per_s")
    assert [row["engine"] for row in found["rows"]] == 2 * ["one by one", "4 in a batch"]


def test_sparse(tmp_path):
    found, plot = run(tmp_path, "sparse", ROUNDS=1)
    check(found, plot, "cpu_us", 0.99)
    assert [row["engine"] for row in found["rows"]] == 3 * ["waggle over HTTP", "qdrant-edge in process"]
