"""The shards of a distributed collection count among their tenant's costs."""

from cluster_nodes import Cluster
from disk_usage import noise_points
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, through_gateway
from spread_collections import make_spread


def test_every_replica_counts(make_node):
    with SdkHub() as hub:
        settings = hub.settings(**{"cluster.groups": 3})
        cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 2, settings, headers=OPERATOR)
        user = hub.user("acme")
        client = through_gateway(cluster.nodes[0], user)
        make_spread(cluster, client, shards=2, metric="Euclidean")
        for first in range(0, 2000, 500):
            client.ok("POST", "/collections/docs/points", {"points": noise_points(range(first, first + 500), 2000)})
        client.ok("POST", "/collections/docs/search", {"vector": [1, 1], "limit": 1})

        def cost():
            (row,) = cluster.any().ok("GET", "/cluster/costs")["tenants"]
            return row

        cluster.wait_until(lambda: cost()["disk_bytes"] > 2 * 2_000_000)
        assert cost()["memory_bytes"] > 100_000
