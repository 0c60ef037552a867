"""Vectors that every replica has lost stop no snapshot transfer, and arrive as lost."""

import pytest

from cluster_nodes import Cluster
from damaged_points import LOST, NEW, STORE_DAMAGE, VECTORS, create, fill, is_healthy, lose_vectors, share, vector_of
from lost_vectors import lost_ids, names
from operator_commands import doctor, wagglectl
from shared_vectors import write
from test_self_healing import COMPARED, LOCAL, REBUILT, assert_equal_replicas, store_of

pytestmark = pytest.mark.full


def cluster_with_loss(make_cluster, **settings):
    cluster = make_cluster(**COMPARED, **settings)
    fill(cluster.any())
    for node in cluster.nodes:
        share(node, node.client())
    for node in cluster.nodes:
        lose_vectors(node)
    assert wagglectl(cluster.nodes[0], "", "scrub").returncode == 1
    return cluster


def rebuild_a_follower(cluster):
    node = next(node for node in cluster.nodes if node is not cluster.leader())
    node.stop()
    STORE_DAMAGE["manifest deleted"][0](store_of(node))
    assert node.start().logged(REBUILT)
    return node


def assert_lost_until_overwritten(cluster, receiver):
    local = receiver.client(headers=LOCAL)
    cluster.wait_until(lambda: vector_of(local, 100) == VECTORS[100].tolist())
    assert {local.get(f"/collections/docs/vectors/p{n}").status for n in LOST} == {503}
    assert lost_ids(local) == names(LOST)
    cluster.wait_until(lambda: not is_healthy(local))
    write(cluster.any(), dict.fromkeys(LOST, NEW))
    assert_equal_replicas(cluster)
    assert vector_of(local, LOST[0]) == NEW.tolist()


def test_a_store_is_rebuilt(make_cluster):
    cluster = cluster_with_loss(make_cluster)
    assert_lost_until_overwritten(cluster, rebuild_a_follower(cluster))


def test_a_single_node_grows_into_a_cluster(make_node, tmp_path):
    single = make_node(directory=tmp_path / "first").start()
    client = single.client()
    fill(client)
    share(single, client)
    lose_vectors(single)
    create(client, "other")
    # The refusal truncates the log, so the new member needs a snapshot.
    assert client.post("/collections/docs/vectors/copy", {"destination": "other", "ids": ["p0"]}).status == 503
    single.stop()
    cluster = Cluster(make_node, 2, COMPARED, each=[{"directory": single.directory}])
    assert_lost_until_overwritten(cluster, cluster.nodes[1])


@pytest.mark.parametrize("remedy", ["overwrite", "delete"])
def test_a_loss_in_the_history_needs_no_operator(make_cluster, remedy):
    cluster = cluster_with_loss(make_cluster, **{"backup.pitr.enabled": "true"})
    if remedy == "overwrite":
        write(cluster.any(), dict.fromkeys(LOST, NEW))
    else:
        cluster.any().ok("DELETE", "/collections/docs")
    assert_equal_replicas(cluster)
    rebuilt = rebuild_a_follower(cluster)
    scrub = wagglectl(rebuilt, "", "scrub")
    assert scrub.returncode == 0 and "history_only" in scrub.stdout, scrub
    assert_equal_replicas(cluster)
    assert doctor(rebuilt, "", "damage") == []
