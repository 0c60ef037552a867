"""A HiveHub whose vector limit is for each collection, and which checks projects, on three nodes."""

import uuid

from cluster_nodes import Cluster
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, fill, insert, quota_of, through_gateway, until
from spread_collections import make_spread


def test_a_distributed_collection_meets_its_limit_across_a_failover(make_node):
    with SdkHub("--vector-limit", "collection", "--projects", "checked") as hub:
        settings = hub.settings(**{"hub.usage_report_interval": 10, "cluster.groups": 3})
        cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 3, settings, headers=OPERATOR)
        project = str(uuid.uuid4())
        user = hub.user("acme", [project], vector_count=60)
        hub.store_elsewhere(user, "a", 5, project)
        hub.store_elsewhere(user, "b", 7, project)
        client = through_gateway(cluster.nodes[1], user)
        assert quota_of(client)["vectors"]["limit_per_collection"] == 60
        fill(client, "plain", 60)
        make_spread(cluster, client, shards=2)
        assert [insert(client, "docs", [n]).status for n in range(30)] == [200] * 30

        cluster.leader_of(user).kill9()
        client = through_gateway(cluster.alive()[0], user)
        for n in range(30, 60):
            until(lambda n=n: insert(client, "docs", [n]).status == 200)
        assert client.ok("GET", "/collections/docs")["vector_count"] == 60
        for name in ("docs", "plain"):
            assert insert(client, name, [60]).code == "QUOTA_EXCEEDED"
        until(lambda: hub.records(user) == {"a": 5, "b": 7, "plain": 60, "docs": 60})
