"""A large graph build uses spare cores at a low priority, and goes on after a restart where it was."""

import contextlib
from pathlib import Path

import numpy
import pytest

from node import TENANT
from waiting import seal, until

pytestmark = pytest.mark.full

ROWS, DIMENSION, MAGIC = 70_000, 16, b"WGLCKP"


def checkpoints(node):
    return list((node.data_dir / TENANT).glob("*/*/*.checkpoint"))


def continued_rows(node):
    return [event["rows"] for event in node.log_events() if "continues from its checkpoint" in event["message"]]


def helper_priorities(node):
    """A helper has the name of the build thread that started it."""
    by_name = {}
    for stat in Path(f"/proc/{node.process.pid}/task").glob("*/stat"):
        with contextlib.suppress(OSError):
            name, fields = stat.read_text().split("(", 1)[1].rsplit(")", 1)
            by_name.setdefault(name, []).append(int(fields.split()[16]))
    return [nice for name, values in by_name.items() if name.startswith("background-") for nice in values[1:]]


def encryption(folder):
    key = folder / "operator.key"
    key.write_text("5a" * 32)
    key.chmod(0o600)
    return {"hub.tenant_isolation": "storage", "tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": key}


def interrupt_a_build(node, vectors, end):
    """The first graph is cheap, so that its replacement is one long build of all points."""
    client = node.client()
    hnsw = {"m": 4, "ef_construction": 8}
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "metric": "euclidean", "hnsw": hnsw})
    for first in range(0, ROWS, 5000):
        points = [{"id": first + n, "vector": vector} for n, vector in enumerate(vectors[first:][:5000].tolist())]
        client.ok("PUT", "/collections/docs/points", {"points": points})
    seal(client, "docs")
    assert client.post("/collections/docs/reindex", {"m": 16, "ef_construction": 300}).status in (200, 202)
    assert set(until(lambda: helper_priorities(node), "a helper thread", step=0.005)) == {10}
    (checkpoint,) = until(lambda: checkpoints(node), "a checkpoint", step=0.005)
    end()
    return checkpoint


@pytest.mark.parametrize("case", ["stopped", "killed", "encrypted", "damaged"])
def test_a_build_continues_after_a_restart(make_node, tmp_path, case):
    node = make_node({"server.threads": 2, **(encryption(tmp_path) if case == "encrypted" else {})}).start()
    vectors, queries = numpy.split(numpy.random.default_rng(1).integers(-99, 100, (ROWS + 200, DIMENSION)), [ROWS])
    checkpoint = interrupt_a_build(node, vectors, node.stop if case == "stopped" else node.kill9)
    assert (MAGIC in checkpoint.read_bytes()) == (case != "encrypted")
    if case == "damaged":
        checkpoint.write_bytes(checkpoint.read_bytes()[:-1000])

    client = node.start().client()
    seal(client, "docs")
    assert [rows > 32_768 for rows in continued_rows(node)] == ([] if case == "damaged" else [True])
    assert not checkpoints(node)
    hits = 0
    for query in queries:
        distances = numpy.square(vectors - query).sum(axis=1)
        found = client.ok("POST", "/collections/docs/search", {"vector": query.tolist(), "params": {"ef": 100}})
        hits += sum(distances[int(hit["id"])] <= numpy.partition(distances, 9)[9] for hit in found["results"])
    assert hits >= 0.99 * 10 * len(queries)
