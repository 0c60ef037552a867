"""Many clients change one thing at once: every write succeeds, and none is lost."""

from concurrent.futures import ThreadPoolExecutor

from qdrant_routes import Qdrant

WRITERS = 48
WRITES = 4
NAMES = {f"k{writer}_{n}" for writer in range(WRITERS) for n in range(WRITES)}
DOCS = "/collections/docs"


def write_concurrently(node, method, path, body_of):
    def write(writer):
        client = Qdrant(node.client())
        for n in range(WRITES):
            client.ok(method, path, body_of(f"k{writer}_{n}"))

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(write, range(WRITERS)))


def test_keys_of_one_payload(node, qdrant):
    qdrant.collection()
    qdrant.upsert((1, [1, 0]))
    write_concurrently(node, "POST", f"{DOCS}/points/payload", lambda name: {"payload": {name: 1}, "points": [1]})
    assert set(qdrant.ok("GET", f"{DOCS}/points/1")["payload"]) == NAMES


def test_conditional_upserts_of_one_point(node, qdrant):
    def upsert(name):
        return {"points": [{"id": 1, "vector": [0, 1], "payload": {"by": name}}], "update_mode": "update_only"}

    qdrant.collection()
    qdrant.upsert((1, [1, 0]))
    write_concurrently(node, "PUT", f"{DOCS}/points", upsert)
    assert qdrant.ok("GET", f"{DOCS}/points/1")["payload"]["by"].endswith(f"_{WRITES - 1}")


def test_keys_of_the_metadata_of_one_collection(node, qdrant):
    qdrant.collection()
    write_concurrently(node, "PATCH", DOCS, lambda name: {"metadata": {name: 1}})
    assert set(qdrant.ok("GET", DOCS)["config"]["metadata"]) == NAMES
