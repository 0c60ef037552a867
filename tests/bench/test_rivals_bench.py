"""The comparisons with other engines run from end to end on few vectors, and count recall truly."""

import json
import os
import subprocess
import sys

import h5py
import numpy
import pytest

from node import REPOSITORY, build_dir

pytestmark = [pytest.mark.full, pytest.mark.timeout(1500)]

LIBRARIES = {"hnswlib", "faiss", "usearch", "SymphonyQG", "qdrant-edge"}
WAGGLE = {"Waggle in process", "Waggle, JSON", "Waggle, JSON with base64", "Waggle, gRPC"}


def run(directory, code, **variables):
    environment = os.environ | {"BENCH_SECONDS": "1", "BENCH_LINKS": "16", "WAGGLE_BUILD": str(build_dir())}
    environment |= {"BENCH_OUT": str(directory), "BENCH_DIR": str(directory), **variables}
    options = {"cwd": REPOSITORY / "tools/bench", "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    return subprocess.run([sys.executable, "-c", code], env=environment, timeout=1400, check=False, **options)


def rows_of(directory, bench, constants, **variables):
    done = run(directory, f"import {bench} as bench; vars(bench).update({constants!r}); bench.main()", **variables)
    assert done.returncode == 0, done.stdout
    return json.loads((directory / f"{bench}.json").read_text("utf-8"))["rows"]


def write_file(directory, distance, **parts):
    """The vectors differ in length, so that each metric has other neighbours."""
    chance = numpy.random.default_rng(3)
    vectors = chance.normal(size=(3100, 8)) @ chance.normal(size=(8, 64)) * chance.uniform(0.5, 2, (3100, 1))
    with h5py.File(directory / "own.hdf5", "w") as file:
        file.attrs["distance"] = distance
        file.update({"train": vectors[:3000], "test": vectors[3000:]} | parts)
    return {"BENCH_DATA": str(directory / "own.hdf5")}


def test_every_engine_finds_the_nearest_by_the_files_metric(tmp_path):
    variables = write_file(tmp_path, "euclidean") | {"BENCH_PEERS": "1"}
    rows = rows_of(tmp_path, "rivals", {"KS": (10,), "CURVE": (1,)}, **variables)
    drawn = {row["engine"]: row["recall"] for row in rows if "curve" in row}
    assert set(drawn) - {"pgvector"} == LIBRARIES | WAGGLE | {"Chroma"}
    assert min(drawn.values()) >= 0.99, drawn
    assert [row["target"] for row in rows if row.get("ratio", 0) > 0] == [1.2, 3, 4, 4]
    sizes = [row["disk_mib"] for row in rows if row.get("disk_mib")]
    assert len(sizes) >= len(LIBRARIES) + 2 and min(sizes) > 3000 * 64 * 2 / 2**20
    assert all(name in (tmp_path / "rivals.svg").read_text("utf-8") for name in drawn)


@pytest.mark.parametrize("distance", ["angular", "euclidean", "ip"])
def test_recall_is_counted_by_the_files_metric(tmp_path, distance):
    variables = write_file(tmp_path, distance)
    with h5py.File(variables["BENCH_DATA"]) as file:
        rows, queries = file["train"][:], file["test"][:]
    lengths = numpy.linalg.norm(rows, axis=1)
    nearness = queries @ rows.T
    nearness = {"ip": nearness, "angular": nearness / lengths, "euclidean": nearness - lengths**2 / 2}[distance]
    # Seven of the ten nearest, and three that are not.
    found = numpy.argsort(-nearness, axis=1)[:, [0, 1, 2, 3, 4, 5, 9, 20, 21, 22]].tolist()
    done = run(tmp_path, f"from support import datasets; print(next(datasets.chosen()).recall({found}))", **variables)
    assert done.stdout.strip() == "0.7"


@pytest.mark.parametrize(
    ("distance", "parts", "complaint"),
    [
        ("hamming", {}, "its distance is 'hamming'"),
        ("angular", {"test": numpy.zeros((2, 64))}, "a zero vector"),
        ("ip", {"train": numpy.ones((5, 64))}, "needs at least 1,000"),
        ("ip", {"train": numpy.zeros(9)}, "needs the matrices"),
        ("ip", {"test": numpy.ones((2, 3))}, "finite vectors of one dimension"),
        ("ip", {"test": numpy.full((2, 64), numpy.nan)}, "finite vectors of one dimension"),
    ],
)
def test_a_file_that_cannot_be_searched_is_refused(tmp_path, distance, parts, complaint):
    done = run(tmp_path, "import rivals; rivals.main()", **write_file(tmp_path, distance, **parts))
    assert done.returncode == 1 and complaint in done.stdout and "Traceback" not in done.stdout


@pytest.mark.parametrize(
    ("name", "value"),
    [("BENCH_LINKS", "0"), ("BENCH_LIBRARIES", "faiss:"), ("BENCH_ROWS", "abc"), ("BENCH_OUT", __file__)],
)
def test_a_wrong_variable_is_refused_at_once(tmp_path, name, value):
    done = run(tmp_path, "import rivals; rivals.main()", **write_file(tmp_path, "ip"), **{name: value})
    assert done.returncode == 1 and done.stdout.startswith(f"{name}: ")


@pytest.mark.parametrize(
    ("peers", "servers", "complaint"), [("1", "Redis,Oracle", "no server Oracle"), ("", "Redis", "only with --peers")]
)
def test_a_server_that_would_not_run_is_refused(tmp_path, peers, servers, complaint):
    variables = write_file(tmp_path, "ip") | {"BENCH_PEERS": peers, "BENCH_SERVERS": servers}
    done = run(tmp_path, "import rivals; rivals.main()", **variables)
    assert done.returncode == 1 and done.stdout.startswith("BENCH_SERVERS: ") and complaint in done.stdout


def test_only_the_chosen_servers_run(tmp_path):
    variables = write_file(tmp_path, "angular") | {"BENCH_PEERS": "1", "BENCH_SERVERS": "Redis", "BENCH_LIBRARIES": ""}
    rows = rows_of(tmp_path, "rivals", {"KS": (10,), "CURVE": (1,)}, **variables)
    is_missing = "left out: Redis" in (tmp_path / "rivals.json").read_text("utf-8")
    assert {row["engine"] for row in rows if "curve" in row} == WAGGLE | (set() if is_missing else {"Redis"})


def test_a_library_that_refuses_is_left_out(tmp_path):
    variables = write_file(tmp_path, "angular") | {"BENCH_LIBRARIES": "SymphonyQG,hnswlib", "BENCH_LINKS": "24"}
    rows = rows_of(tmp_path, "rivals", {"KS": (10,), "CURVE": (1,)}, **variables)
    assert {row["engine"] for row in rows if "curve" in row} == WAGGLE | {"hnswlib"}
    assert "left out: SymphonyQG, M 24" in (tmp_path / "rivals.json").read_text("utf-8")


def test_symphonyqg_is_tuned_for_embeddings_that_share_a_direction(tmp_path):
    chance = numpy.random.default_rng(3)
    vectors = 30 + chance.normal(size=(3100, 8)) @ chance.normal(size=(8, 64))
    variables = write_file(tmp_path, "angular", train=vectors[:3000], test=vectors[3000:])
    rows = rows_of(tmp_path, "rivals", {"KS": (10,), "CURVE": (1,)}, BENCH_LIBRARIES="SymphonyQG:32", **variables)
    (row,) = (row for row in rows if "reached_recall" in row and row["engine"] not in WAGGLE)
    assert row["engine"] == "SymphonyQG, M 32" and row["reached_recall"] >= 0.99 and row["ef"] < 100


def test_filtered(tmp_path):
    rows = rows_of(tmp_path, "rivals_filtered", {"SHARES": (0.1,)}, **write_file(tmp_path, "ip"))
    assert [row["where"] for row in rows] == ["anywhere", "near", "far"]
    assert all(min(row["recall_at_10"], row["qdrant_recall"]) >= 0.99 and row["ratio"] > 0 for row in rows)


def test_large_import(tmp_path):
    rows = rows_of(tmp_path, "large_import", {"REST_SECONDS": 0}, BENCH_ROWS="9000")
    assert [row["cores"] for row in rows] == [1, 2]
    for row in rows:
        assert row["recall_at_10"] > 0.95 and row["disk_per_raw"] > 1 and row["peak_mib"] >= row["settled_mib"] > 0
        assert row["indexed_seconds"] > row["written_seconds"] > 0


def test_a_baseline_refuses_a_metric_that_it_would_ignore(tmp_path):
    code = f"from support import datasets, engines; engines.Library({str(tmp_path)!r}, 'faiss')"
    done = run(tmp_path, code + ".fill(next(datasets.chosen()))", **write_file(tmp_path, "ip"))
    assert done.returncode == 1 and "measures Euclidean distance" in done.stdout
