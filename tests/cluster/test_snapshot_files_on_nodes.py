"""Every node of an encrypted cluster serves snapshot files, also those of a distributed collection."""

from numpy.random import default_rng

from mock_hub import bearer
from qdrant_routes import Qdrant
from snapshot_files import all_points, download, fill_large, restore, upload
from spread_collections import groups_of
from test_encryption_on_nodes import encrypted
from test_placement import on_two_of_three
from test_tenants_together import FAST

SNAPSHOTS = "/collections/docs/snapshots"


def test_every_node_downloads_and_uploads(company, tmp_path):
    world = on_two_of_three(company, **FAST, **encrypted(tmp_path))
    apis = [Qdrant(node.client(headers=bearer(world.keys["acme"]))) for node in world.cluster.nodes]
    api = apis[0]
    api.ok("DELETE", "/collections/docs")
    fill_large(api, default_rng(5), points=2000, shards=5)
    world.cluster.wait_until(lambda: groups_of(api.client))
    points, snapshot = all_points(api), api.ok("POST", SNAPSHOTS)["name"]
    file = download(api, snapshot)

    for n, other in enumerate(apis):
        api.ok("POST", "/collections/docs/points/delete", {"points": [n, 100, 101]})
        assert download(other, snapshot) == file
        assert upload(other, file[:-1]).code == "INVALID_BACKUP"
        restore(other, file)
        assert all_points(api) == points
        restore(other, file, f"copy{n}")
        assert all_points(api, f"copy{n}") == points
        local = api.ok("POST", f"/collections/copy{n}/snapshots")["name"]
        assert len({download(each, local, f"copy{n}") for each in apis}) == 1

    # Without its stored snapshot, the distributed collection is replaced as a whole.
    api.ok("DELETE", f"{SNAPSHOTS}/{snapshot}")
    api.upsert((5000, [1] * 256))
    restore(apis[1], file)
    assert [all_points(other) for other in apis] == [points] * 3
    world.cluster.wait_until(lambda: groups_of(api.client))
    assert all_points(api) == points
