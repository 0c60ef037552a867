"""Remote shards whose rows exceed their first allowance are asked again."""

import pytest

from spread_collections import make_spread, points_of
from test_placement import on_two_of_three
from test_tenants_together import FAST


@pytest.mark.full
def test_large_results_of_remote_shards_are_complete(company):
    world = on_two_of_three(company, **FAST)
    client = world.client("acme")
    client.ok("DELETE", "/collections/docs")
    make_spread(world.cluster, client)
    for n in range(24):
        point = {"id": n, "vector": [1, n], "payload": {"text": "a" * 1_000_000}}
        client.ok("POST", "/collections/docs/points", {"points": [point]})

    hits = client.ok("POST", "/collections/docs/search", {"vector": [1, 0], "limit": 100, "compact": True})["results"]
    assert [len(hit["payload"]["text"]) for hit in hits] == [1_000_000] * 24
    page = client.ok("POST", "/qdrant/collections/docs/points/scroll", {"limit": 100})["result"]
    assert [point["id"] for point in page["points"]] == list(range(24))
    assert "next_cursor" in client.ok("GET", "/collections/docs/vectors?limit=1000&cursor=")
    assert len(points_of(client)) == 24
