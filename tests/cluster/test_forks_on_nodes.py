"""Forks on three nodes."""

from cluster_nodes import Cluster
from disk_collections import segment_files
from shared_vectors import check, fill, wait_until_shared
from spread_collections import make_spread

SETTINGS = {"cluster.groups": "3", "rate_limiting.default_requests_per_minute": "100000"}


def test_each_replica_links_its_files_and_the_fork_survives_a_failover(company):
    world = company(**SETTINGS)
    cluster, client = world.cluster, world.client("acme")
    cluster.wait_for_balanced_leaders()  # The file is to come from the leader that the writes went to.
    rows = fill(client)
    for node in cluster.alive():
        wait_until_shared(node)
    client.ok("POST", "/collections/docs/fork", {"new_name": "fork"})
    client.ok("DELETE", "/collections/docs?purge=true")
    client.ok("POST", "/collections/fork/rename", {"new_name": "docs"})

    def has_only_the_inherited_file(node):
        files = segment_files(node)
        return len(files) == 1 and "-c0" in files[0].name

    Cluster.wait_until(lambda: all(map(has_only_the_inherited_file, cluster.alive())))
    cluster.leader_of(world.users["acme"]).kill9()
    world.node = cluster.alive()[0]
    client = world.client("acme")
    cluster.wait_until(lambda: client.get("/collections/docs/vectors/p0").status == 200)
    check(client, rows)
    assert all(map(has_only_the_inherited_file, cluster.alive()))


def test_a_distributed_collection_is_refused_with_the_way_out(company):
    world = company(**SETTINGS)
    client = world.client("acme")
    make_spread(world.cluster, client, shards=2)
    refused = client.post("/collections/docs/fork", {"new_name": "fork"})
    assert (refused.status, "restore a backup" in refused.text) == (409, True)
