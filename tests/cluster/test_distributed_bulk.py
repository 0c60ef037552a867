"""Snapshots and writes by filter in steps, where the shards are in other groups."""

import pytest

from spread_collections import make_spread, points_of
from test_placement import on_two_of_three
from test_tenants_together import FAST

DOCS = "/collections/docs"


@pytest.mark.full
def test_a_large_distributed_collection_is_restored_and_billed_exactly(company):
    world = on_two_of_three(company, **FAST)
    client = world.client("acme")
    client.ok("DELETE", DOCS)
    make_spread(world.cluster, client, shards=2)
    for first in range(0, 1000, 250):
        ids = range(first, first + 250)
        points = [{"id": n, "vector": [n, 1], "payload": {"n": n, "text": "x" * 12_000}} for n in ids]
        client.ok("POST", f"{DOCS}/points", {"points": points})

    def used():
        return client.ok("GET", "/cluster/usage")["storage"]["used_bytes"]

    before, size = points_of(client), used()
    snapshot = client.ok("POST", f"{DOCS}/snapshot")["id"]
    assert used() == 2 * size
    most = {"filter": {"must": [{"key": "n", "range": {"gte": 10}}]}}
    for _ in range(2):
        done = client.ok("POST", f"{DOCS}/vectors/delete_by_filter", most, {"X-Waggle-Request-Id": "once"})
        assert done["deleted"] == 990
    client.ok("POST", f"{DOCS}/snapshots/{snapshot}/restore")
    assert points_of(client) == before
    assert client.ok("POST", f"/qdrant{DOCS}/points/count", most)["result"]["count"] == 990
    client.ok("DELETE", f"/qdrant{DOCS}/snapshots/{snapshot}")
    assert used() == size
    client.ok("DELETE", DOCS)
    assert used() == 0
