"""What /metrics says about replication (contract metrics.md §2, §3) moves when the cluster does."""
from cluster_nodes import ELECTION_TIMEOUT_MS
from spread_collections import metric

ONE_GROUP = {"cluster.groups": "1"}


def write(client, n, **headers):
    return client.post("/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]}]}, headers=headers)


def test_a_dead_node_shows_as_lag_and_missing_replicas(make_cluster):
    cluster = make_cluster(**ONE_GROUP)
    leader = cluster.leader()
    leader.client().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    away = next(node for node in cluster.nodes if node is not leader)
    lag = f'waggle_replica_lag_operations{{peer="{cluster.nodes.index(away) + 1}"}}'
    is_whole = lambda: not any(metric(cluster, name) for name in (lag, "waggle_under_replicated_units", "vectorizer_replication_operations_pending"))  # noqa: E731
    cluster.wait_until(is_whole)
    away.kill9()
    for n in range(20):
        assert write(leader.client(), n).status == 200
    cluster.wait_until(lambda: metric(cluster, lag) >= 20 and metric(cluster, "waggle_under_replicated_units") == 1)
    away.start()
    cluster.wait_until(is_whole)
    for node in (away, leader):
        node.kill9()
    cluster.wait_until(lambda: metric(cluster, "vectorizer_replication_lag_ms") > 1500)


def test_a_write_under_a_lead_that_is_over_counts_as_fenced(make_cluster):
    cluster = make_cluster(**ONE_GROUP)
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def is_fenced():
        """The leader may have noticed that it is alone before the write comes."""
        leading = cluster.leader()
        rest = [node for node in cluster.nodes if node is not leading]
        for node in rest:
            node.freeze()
        try:
            assert write(leading.client(), 1, **{"X-Request-Timeout-Ms": str(5 * ELECTION_TIMEOUT_MS)}).status in (503, 504)
        finally:
            for node in rest:
                node.thaw()
        return metric(cluster, "waggle_fenced_writes_total") > 0
    assert metric(cluster, "waggle_fenced_writes_total") == 0
    cluster.wait_until(is_fenced)
