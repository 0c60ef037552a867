"""A collection that is large enough for a graph, and what a node says of graphs that came with a backup."""
import random
import time

POINTS, DIMENSION = 4500, 64  # two pieces


def vector(n):
    rng = random.Random(n)
    return [rng.randrange(-64, 64) / 64 for _ in range(DIMENSION)]


def put(client, numbers, shift=0, **more):
    for at in range(0, len(numbers), 500):
        client.ok("PUT", "/collections/docs/points", {"points": [{"id": f"p{n}", "vector": vector(n + shift), **more} for n in numbers[at:at + 500]]})


def seal(client):
    client.seal("docs")


def fill(client, points=POINTS, **settings):
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "hnsw_config": {"m": 8, "ef_construction": 32}, **settings})
    put(client, range(points))
    seal(client)


def rows_carried(node):
    return sum(e["rows"] for e in node.log_events() if e.get("message") == "a segment was built on the graph of a backup or clone")


def has_carried(node, rows):
    """The log is written in the background: its line may come after the answer."""
    limit = time.monotonic() + 10
    while rows_carried(node) < rows and time.monotonic() < limit:
        time.sleep(0.02)
    return rows_carried(node) == rows
