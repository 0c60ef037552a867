"""A request that meets a tenant's hibernation succeeds, however the threads are scheduled."""

from cluster_nodes import Cluster
from faults import inject


def test_a_write_waits_until_the_directory_learns_of_the_exit(world):
    client, service = world.client("acme"), world.service()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert inject(world.node, "delay tenant exit") == 1
    Cluster.wait_until(lambda: service.post(f"/hub/tenant/{world.users['acme']}/hibernate").status == 200)
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "a", "vector": [1, 2]}]})
    assert client.ok("GET", "/collections/docs")["vector_count"] == 1
