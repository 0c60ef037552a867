"""A restore over a distributed collection keeps the snapshots that its shards hold in other groups."""

from numpy.random import default_rng

from mock_hub import bearer
from qdrant_routes import Qdrant
from snapshot_files import all_points, fill_large
from spread_collections import groups_of
from test_encryption_on_nodes import encrypted
from test_placement import on_two_of_three
from test_tenants_together import FAST


def test_the_snapshot_of_a_distributed_collection_survives_a_restore(company, tmp_path):
    world = on_two_of_three(company, **FAST, **encrypted(tmp_path))
    api = Qdrant(world.cluster.nodes[0].client(headers=bearer(world.keys["acme"])))
    api.ok("DELETE", "/collections/docs")
    fill_large(api, default_rng(5), points=1000, shards=5)
    world.cluster.wait_until(lambda: groups_of(api.client))
    saved, backup = all_points(api), api.client.ok("POST", "/hub/backups", {"name": "daily"})["backup"]["id"]
    api.upsert((5000, [1] * 256))
    later, snapshot = all_points(api), api.ok("POST", "/collections/docs/snapshots")

    assert api.client.ok("POST", "/hub/backups/restore", {"backup_id": backup, "overwrite": True})["success"]
    world.cluster.wait_until(lambda: groups_of(api.client))
    assert all_points(api) == saved
    assert api.ok("GET", "/collections/docs/snapshots") == [snapshot]
    api.ok("PUT", "/collections/docs/snapshots/recover", {"location": snapshot["name"]})
    assert all_points(api) == later
