"""The operator's pages on three nodes, and a picture of every page."""

import pytest

from console_world import ACME, BIRCH, CEDAR, SCREENSHOTS, LocalCluster, add_library, add_products, browse

pytestmark = pytest.mark.full


def test_operator_pages(make_node):
    cluster = LocalCluster(make_node)
    add_products(cluster.client(CEDAR))
    assert cluster.client(BIRCH).delete("/collections/absent").status == 404
    browse("operator.tenantsAndAudit", cluster.nodes[1], login=cluster.login(), bySize=[ACME, CEDAR, BIRCH])
    assert cluster.client(BIRCH).get("/collections").code == "TENANT_SUSPENDED"
    assert cluster.client(ACME).get("/collections").status == 200
    assert cluster.client(CEDAR).get("/collections/made_by_operator").status == 200
    made = [key for key in cluster.any().ok("GET", "/auth/keys")["keys"] if key["name"] == "made by operator"]
    assert sorted(key["tenant_id"] for key in made) == [ACME, CEDAR]

    browse("operator.nodesAndJobs", cluster.nodes[2], login=cluster.login())
    assert len(cluster.any().ok("GET", "/cluster/backups")["backups"]) == 1
    assert [member["status"] for member in cluster.members()] == ["active"] * 3


def test_losing_nodes(make_node):
    cluster = LocalCluster(make_node)
    first, second, third = cluster.nodes
    third.kill9()
    cluster.wait_until(
        lambda: cluster.any().post("/auth/keys", {"name": "missed by n3", "tenant_id": ACME}).status == 200
    )
    browse("operator.oneNodeDown", first, login=cluster.login())
    second.kill9()
    cluster.wait_until(lambda: first.client(headers=cluster.headers).get("/readyz").status == 503)
    browse("operator.noLeader", first, login=cluster.login())


def test_a_running_job_shows_progress_and_stops(make_node):
    node = make_node(settings={"backup.max_mb_per_second": 1}).start()
    client = node.client()
    for batch in range(20):
        points = [{"id": f"{batch}-{n}", "vector": [1, n], "payload": {"pad": "x" * 30_000}} for n in range(100)]
        client.ok("PUT", "/collections/large/points", {"points": points})
    browse("operator.runningJob", node)
    assert [job["state"] for job in client.ok("GET", "/hub/jobs")["jobs"]] == ["cancelled"]


def test_every_page_fits_its_window(make_node):
    """Also leaves a screenshot of each in build/console-screenshots."""
    cluster = LocalCluster(make_node, **{"quotas.defaults.vector_count": 900, "quotas.defaults.storage_bytes": 2**20})
    acme = cluster.client(ACME)
    add_products(acme)
    add_library(acme)
    acme.ok("POST", "/auth/keys", {"name": "website", "scopes": [{"collection": "articles"}], "expires_in": 10**7})
    acme.ok("POST", "/hub/backups", {"name": "before the import", "format": "native"})
    acme.ok("PUT", "/hub/backups/schedule", {"daily_at": "03:30"})
    assert cluster.any().post("/cluster/backups").status == 202
    cluster.any().ok("PATCH", f"/cluster/tenants/{ACME}", {"name": "Acme"})
    credentials = {"login": cluster.login(), "tenant": "Acme", "key": cluster.keys[ACME]}
    browse("pictures.everyPage", cluster.nodes[0], folder=str(SCREENSHOTS), **credentials)
