"""A small collection whose vectors are stored once, and damage to it that parity cannot undo."""

import numpy as np

from client import Disconnected
from cluster_nodes import Cluster
from shared_vectors import links, write

ROWS, DIMENSION = 4200, 48
# Each overlaps a partner in the next stripe of parity.
LOST = [*range(8), *range(1365, 1373)]
VECTORS = dict(enumerate(np.random.default_rng(1).normal(size=(ROWS, DIMENSION)).astype("<f4")))
NEW = np.ones(DIMENSION, "<f4")


def create(client, name):
    graph = {"m": 4, "ef_construction": 16}
    client.ok("POST", "/collections", {"name": name, "dimension": DIMENSION, "metric": "euclidean", "hnsw": graph})


def fill(client):
    create(client, "docs")
    write(client, VECTORS)
    client.seal("docs")


def compact(operator):
    operator.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not operator.ok("GET", "/cluster/compaction")["running"])


def share(node, operator):
    Cluster.wait_until(lambda: compact(operator) or links(node))


def lose_vectors(node):
    (path,) = links(node)
    data = path.read_bytes()
    with path.open("r+b") as file:
        for n in LOST:
            file.seek(data.index(VECTORS[n].tobytes()))
            file.write(bytes(VECTORS[n].nbytes))


def vector_of(client, n, collection="docs"):
    """None unless the point can be read."""
    answer = client.get(f"/collections/{collection}/vectors/p{n}")
    return np.array(answer.json()["vector"], "<f4").tolist() if answer.status == 200 else None


def is_healthy(client):
    try:
        return client.get("/health").json().get("status") == "healthy"
    except Disconnected:
        return False


def spoil_tables(directory):
    """Flips a bit in the first data block of each SST file."""
    for path in directory.glob("*.sst"):
        with path.open("r+b") as file:
            first = file.read(1)
            file.seek(0)
            file.write(bytes([first[0] ^ 1]))


def halve(path):
    path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])


# What happens to a stopped database, and a part of the name of the file that is to blame.
STORE_DAMAGE = {
    "table flipped": (spoil_tables, ".sst"),
    "table deleted": (lambda directory: max(directory.glob("*.sst")).unlink(), ".sst"),
    "wal truncated": (lambda directory: halve(max(directory.glob("*.log"))), ".log"),
    "wal deleted": (lambda directory: max(directory.glob("*.log")).unlink(), ".log"),
    "manifest truncated": (lambda directory: halve(max(directory.glob("MANIFEST-*"))), "MANIFEST"),
    "manifest deleted": (lambda directory: max(directory.glob("MANIFEST-*")).unlink(), "MANIFEST"),
    "current deleted": (lambda directory: (directory / "CURRENT").unlink(), "CURRENT"),
}
