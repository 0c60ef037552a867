"""A declared payload index is there before any filter has asked for its key, and takes memory until it is deleted (ADR 0030)."""
import time

from qdrant_routes import Qdrant

ROWS = 3000


def write(qdrant):
    qdrant.upsert(*((n, [n, 1], {"serial": f"bee-{n:020}", "story": f"word{n} of many"}) for n in range(ROWS)))


def settled(node):
    """The bytes of the collection's indexes, when all of it is in files and nothing is due. No filter asks."""
    client = node.client()
    client.ok("POST", "/collections/docs/search", {"vector": [1, 1]})
    client.seal("docs")
    return client.ok("GET", "/collections/docs")["size"]["index_bytes"]


def becomes(node, holds):
    limit = time.monotonic() + 60
    while not holds(now := settled(node)):
        assert time.monotonic() < limit, now
        time.sleep(0.05)
    return now


def test_it_is_built_without_being_asked_and_after_a_restart(node, qdrant):
    qdrant.collection()
    write(qdrant)
    without = settled(node)
    qdrant.ok("PUT", "/collections/docs/index", {"field_name": "serial", "field_schema": "keyword"})
    with_one = becomes(node, lambda now: now > without + 24 * ROWS)
    qdrant.ok("PUT", "/collections/docs/index", {"field_name": "story", "field_schema": {"type": "text"}})
    with_both = becomes(node, lambda now: now > with_one + 8 * ROWS)
    node.restart()
    qdrant = Qdrant(node.client())
    assert settled(node) == with_both
    for key in ("serial", "story"):
        qdrant.ok("DELETE", f"/collections/docs/index/{key}")
    becomes(node, lambda now: now == without)


def test_points_that_come_later_are_in_it(node, qdrant):
    qdrant.collection()
    qdrant.ok("PUT", "/collections/docs/index", {"field_name": "serial", "field_schema": "keyword"})
    write(qdrant)
    with_it = settled(node)
    asked = {"must": [{"key": "serial", "match": {"value": f"bee-{17:020}"}}]}
    assert qdrant.ok("POST", "/collections/docs/points/count", {"filter": asked, "exact": True})["count"] == 1
    qdrant.ok("DELETE", "/collections/docs/index/serial")
    becomes(node, lambda now: now < with_it - 24 * ROWS)
