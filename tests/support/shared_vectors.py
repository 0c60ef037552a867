"""A collection that is large enough for its vectors to be stored once, and the files that hold them."""

import base64

import numpy as np

from cluster_nodes import Cluster

ROWS, DIMENSION = 4200, 600
RAW_BYTES = 4 * ROWS * DIMENSION
PARITY_BYTES = 256 << 10


def random_rows(seed=1, count=ROWS):
    return dict(enumerate(np.random.default_rng(seed).normal(size=(count, DIMENSION)).astype("<f4")))


def write(client, rows):
    points = [
        {"id": f"p{n}", "vector": ["f32:" + base64.b64encode(row.tobytes()).decode()], "payload": {"n": n}}
        for n, row in rows.items()
    ]
    for first in range(0, len(points), 600):
        client.ok("PUT", "/collections/docs/points", {"points": points[first : first + 600]})


def fill(client):
    graph = {"m": 4, "ef_construction": 16}
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "metric": "euclidean", "hnsw": graph})
    rows = random_rows()
    write(client, rows)
    client.seal("docs")
    return rows


def links(node):
    return sorted(node.data_dir.glob("*/kv/*.vectors"))


def has_parity(link):
    """The node creates the file before it writes it, and takes only a whole one for parity."""
    try:
        return link.with_suffix(".parity").stat().st_size >= PARITY_BYTES
    except FileNotFoundError:
        return False


def wait_until_shared(node):
    def is_shared():
        try:
            linked = {link.stat().st_ino if has_parity(link) else None for link in links(node)}
            return linked and linked == {file.stat().st_ino for file in node.data_dir.glob("*/*/*/*.segment")}
        except FileNotFoundError:
            return False

    Cluster.wait_until(is_shared, 180)


def check(client, rows):
    """Reads by id use the store, and searches the segment files."""
    assert client.ok("GET", "/collections/docs")["vector_count"] == len(rows)
    for n in list(rows)[::23]:
        assert np.array_equal(np.array(client.ok("GET", f"/collections/docs/vectors/p{n}")["vector"], "<f4"), rows[n])
    query = {"vector": rows[n].tolist(), "limit": 1, "params": {"exact": True}}
    assert client.ok("POST", "/collections/docs/search", query)["results"][0]["id"] == f"p{n}"


def damage(node, row, size):
    """Zeroes bytes of the only segment file, from the beginning of a vector."""
    (path,) = node.segment_files()
    at = path.read_bytes().index(row.tobytes())
    with path.open("r+b") as file:
        file.seek(at)
        file.write(bytes(size))


def logged(node, message):
    return [event for event in node.log_events() if event.get("message") == message]
