"""Replicas that store vectors once hand on whole points, and repair each other's damaged files."""

import pytest

from backup_steps import new_master_key
from shared_vectors import check, damage, fill, logged, wait_until_shared


@pytest.mark.parametrize("encrypted", [False, True])
def test_a_new_replica_gets_all_vectors_and_a_damaged_one_is_repaired(make_cluster, tmp_path, encrypted):
    cluster = make_cluster(1, **{"cluster.groups": "1"}, **(new_master_key(tmp_path / "key") if encrypted else {}))
    rows = fill(cluster.any())
    wait_until_shared(cluster.nodes[0])
    for _ in range(2):
        cluster.add(cluster.token())
        cluster.wait_until(lambda: len(cluster.voters()) == len(cluster.nodes))
    follower = next(node for node in cluster.nodes if node is not cluster.leader())
    wait_until_shared(follower)
    follower.stop()
    if encrypted:
        with follower.segment_files()[0].open("r+b") as file:
            file.write(bytes(3 << 20))
    else:
        damage(follower, rows[0], 3 << 20)
    # The follower needs a lost vector to apply this.
    cluster.leader().client().ok("POST", "/update", {"collection": "docs", "id": "p23", "metadata": {"new": 1}})
    follower.start()
    cluster.wait_until(lambda: logged(follower, "damaged vectors were repaired from a replica"))
    local = follower.client(headers={"X-Waggle-Consistency": "eventual"})
    cluster.wait_until(lambda: '"new"' in local.get("/collections/docs/vectors/p23").text)
    for node in cluster.nodes:
        if node is not follower:
            node.kill9()
    # The shard had loaded without the lost vectors, and loads again.
    cluster.wait_until(lambda: local.post("/collections/docs/search", {"vector": rows[0].tolist()}).status == 200)
    check(local, rows)
    assert local.ok("GET", "/collections/docs")["status"] != "degraded"
