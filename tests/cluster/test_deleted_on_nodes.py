"""Deleted distributed collections, across a failover."""

import time

from spread_collections import make_spread, points_of


def used(client):
    quota = client.ok("GET", "/hub/usage/quota")["quota"]
    return quota["vectors"]["used"], quota["storage"]["used"]


def test_its_shards_wait_unbilled_and_return_without_their_expired_points(company):
    world = company(**{"cluster.groups": "3", "rate_limiting.default_requests_per_minute": "100000"})
    cluster, client = world.cluster, world.client("acme")
    make_spread(cluster, client, shards=2)
    lasting = [{"id": f"p{i}", "vector": [1, i]} for i in range(20)]
    client.ok("POST", "/collections/docs/points", {"points": lasting})
    points, billed = points_of(client), used(client)
    expires_at = time.time() + 2
    expiring = [{"id": f"e{i}", "vector": [2, i], "expires_at": int(1000 * expires_at)} for i in range(10)]
    client.ok("POST", "/collections/docs/points", {"points": expiring})
    client.ok("DELETE", "/collections/docs")
    while time.time() < expires_at + 4:  # The shards delete those points and report it.
        assert used(client) == (0, 0)
        time.sleep(0.2)

    cluster.leader_of(world.users["acme"]).kill9()
    world.node = cluster.alive()[0]
    client = world.client("acme")
    cluster.wait_until(lambda: client.get("/deleted_collections").status == 200)
    assert used(client) == (0, 0)
    client.ok("POST", "/deleted_collections/docs/restore")
    assert points_of(client) == points
    cluster.wait_until(lambda: used(client) == billed)
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "new", "vector": [3, 3]}]})

    billed = used(client)
    snapshot = client.ok("POST", "/collections/docs/snapshot")["id"]
    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", f"/collections/docs/snapshots/{snapshot}")
    client.ok("POST", "/deleted_collections/docs/restore")
    assert (client.ok("GET", "/collections/docs/snapshots")["snapshots"], used(client)) == ([], billed)

    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", "/deleted_collections/docs")
    assert (used(client), client.ok("GET", "/deleted_collections")["total"]) == ((0, 0), 0)
