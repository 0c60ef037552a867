"""Followers page the files that they fetch, and the shards of a distributed collection follow its setting."""

import pytest

from backup_steps import new_master_key
from cluster_nodes import Cluster
from disk_collections import PAGED, embeddings, metric, recall, upsert
from spread_collections import groups_of

POINTS, QUERIES = embeddings(4200, 128), embeddings(10, 128, seed=2)
COLLECTION = {"name": "docs", "dimension": 128, "hnsw": {"m": 8, "ef_construction": 40}}


@pytest.mark.parametrize("encrypted", [False, True])
def test_a_new_leader_searches_the_files_that_it_has_fetched(make_node, tmp_path, encrypted):
    settings = new_master_key(tmp_path / "master.key") if encrypted else {}
    cluster = Cluster(make_node, 3, {"cluster.groups": "1", **settings})
    leader = cluster.leader()
    client = leader.client()
    client.ok("POST", "/collections", COLLECTION | {"on_disk": True})
    upsert(client, "docs", POINTS)
    client.seal("docs")
    cluster.wait_until(lambda: all(metric(node.client(), PAGED) == 1 for node in cluster.nodes))
    leader.kill9()
    successor = cluster.leader().client()
    assert recall(successor, "docs", POINTS, QUERIES) >= 0.95
    assert metric(successor, "waggle_index_build_seconds_count") == 0


def test_a_distributed_collection_moves_to_disk(make_node):
    cluster = Cluster(make_node, 3, {"cluster.groups": "3"})
    client = cluster.any()
    client.ok("POST", "/collections", COLLECTION | {"sharding": {"shard_count": 2}})
    cluster.wait_until(lambda: groups_of(client))
    upsert(client, "docs", POINTS)
    client.ok("PUT", "/collections/docs", {"on_disk": True})
    client.seal("docs")
    cluster.wait_until(lambda: sum(metric(node.client(), PAGED) for node in cluster.nodes) >= 2)
    assert recall(client, "docs", POINTS, QUERIES, include_vectors=True) >= 0.95
