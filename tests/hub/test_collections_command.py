"""`wagglectl collections` in multi-tenant mode."""

import json

from test_cluster_backups import ctl


def test_an_operator_lists_one_tenants_collections(world):
    for name in world.users:
        world.client(name).ok("POST", "/collections", {"name": f"of-{name}", "dimension": 2})
    code, output = ctl(world, "--output", "json", "collections", "list", "--tenant", world.users["birch"])
    assert code == 0, output
    assert [one["name"] for one in json.loads(output)["collections"]] == ["of-birch"]
