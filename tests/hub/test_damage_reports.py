"""Only an operator learns whose data is damaged."""

import pytest

from cluster_nodes import Cluster
from lost_vectors import compact, health, lose_two, lost_ids, names
from shared_vectors import fill, links, write


def reports(world):
    (node,) = world.service().ok("GET", "/cluster/damage")["nodes"]
    return [(one["kind"], one["tenant"], one["collection"]) for one in node["damage"]]


@pytest.mark.parametrize("layout", ["storage", pytest.param("collection", marks=pytest.mark.full)])
def test_lost_vectors_are_named_to_their_tenant_and_the_operator(start_world, layout):
    world = start_world(**{"hub.tenant_isolation": layout})
    acme, birch = world.client("acme"), world.client("birch")
    rows = fill(acme)
    birch.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    compact(world.service())
    lost = lose_two(links(world.node)[0], rows)
    assert lost_ids(acme) == names(lost) and lost_ids(birch) == []
    assert [one.ok("GET", "/collections/docs")["status"] for one in (acme, birch)] == ["degraded", "ready"]
    assert ("lost_vectors", world.users["acme"], "docs") in reports(world)
    assert health(birch) == "degraded" and set(birch.ok("GET", "/health")) == {"status", "timestamp", "version"}
    assert acme.get("/cluster/damage").status == 403
    write(acme, {n: rows[n] for n in lost})
    Cluster.wait_until(lambda: health(birch) == "healthy")


def test_a_quarantined_database_is_reported_after_a_restart_until_it_is_repaired(start_world):
    world = start_world(**{"hub.tenant_isolation": "storage"})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    world.node.stop()
    current = world.node.data_dir / world.users["acme"] / "kv" / "CURRENT"
    intact = current.read_bytes()
    current.write_bytes(b"damaged")
    world.node.start()
    assert world.client("acme").get("/collections").status == 503
    world.node.restart()
    assert reports(world) == [("store", world.users["acme"], None)]
    world.node.stop()
    current.write_bytes(intact)
    world.node.start()
    assert reports(world) == []
