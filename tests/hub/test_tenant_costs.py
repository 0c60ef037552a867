"""What an operator sees of each tenant's CPU time, memory and disk."""

from cluster_nodes import Cluster
from disk_usage import fill_with_noise
from test_tenant_metrics import scrape


def costs(world, query=""):
    return {row["tenant_id"]: row for row in world.service().ok("GET", f"/cluster/costs{query}")["tenants"]}


def test_a_tenant_is_charged_for_its_own_work(world):
    acme, birch = world.users["acme"], world.users["birch"]
    fill_with_noise(world.client("birch"), "docs", 1, 10)
    fill_with_noise(world.client("acme"), "docs", 2000, 2000)
    world.client("acme").seal("docs")
    usage = world.client("acme").ok("GET", "/hub/usage/statistics")["stats"]
    assert usage["total_cpu_us"] > usage["cpu_us"]
    seen = costs(world)
    assert seen[acme]["total_cpu_us"] >= usage["total_cpu_us"] > 3 * seen[birch]["total_cpu_us"]
    assert seen[acme]["memory_bytes"] > seen[birch]["memory_bytes"]
    assert seen[acme]["disk_bytes"] > 2_000_000 > seen[birch]["disk_bytes"]
    Cluster.wait_until(lambda: scrape(world).get(("waggle_tenant_disk_bytes", acme), 0) > 2_000_000)
    series = scrape(world)
    assert series["waggle_tenant_work_seconds_total", acme] > series["waggle_tenant_cpu_seconds_total", acme]
    world.node.restart()
    assert costs(world)[acme]["total_cpu_us"] >= usage["total_cpu_us"]


def test_the_list_is_the_operators_and_has_pages(world):
    for name in world.users:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert world.client("acme").get("/cluster/costs").status == 403
    first = world.service().ok("GET", "/cluster/costs?limit=1")
    assert first["nodes_missing"] == []
    assert {first["next_cursor"], *costs(world, f"?cursor={first['next_cursor']}")} == set(world.users.values())
    assert world.service().get("/cluster/costs?cursor=x").code == "VALIDATION_ERROR"


def test_a_graph_counts_as_memory(world):
    world.client("acme").ok("POST", "/cypher", {"query": "UNWIND range(1, 5000) AS n CREATE (:A {n: n})"})
    assert costs(world)[world.users["acme"]]["memory_bytes"] > 100_000
    world.client("acme").ok("POST", "/cypher", {"query": "MATCH (a:A) RETURN count(a)"})
    assert scrape(world)["waggle_tenant_memory_bytes", world.users["acme"]] > 100_000
