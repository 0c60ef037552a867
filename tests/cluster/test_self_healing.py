"""A member with damaged vectors or a damaged store ends equal to its peers, without an operator."""

import datetime
import shutil

import pytest

from cluster_nodes import Cluster
from damaged_points import (
    DIMENSION,
    LOST,
    NEW,
    STORE_DAMAGE,
    VECTORS,
    compact,
    create,
    fill,
    is_healthy,
    lose_vectors,
    share,
    spoil_tables,
    vector_of,
)
from node import NodeFailed
from shared_vectors import logged, write
from test_encryption_on_nodes import encrypted, shown_everywhere
from traces import leave

COMPARED = {"cluster.groups": "1", "cluster.compare_after_seconds": "1"}
REBUILT = "the store was rebuilt from the other nodes"
LOCAL = {"X-Waggle-Consistency": "eventual"}


def full(*values):
    return pytest.param(*values, marks=pytest.mark.full)


def assert_equal_replicas(cluster):
    """A digest covers counters, accounts, request outcomes, snapshots and history, and which vectors are lost."""
    cluster.wait_until(lambda: all(is_healthy(node.client()) for node in cluster.nodes))
    since = datetime.datetime.now(datetime.UTC)

    def replicas():
        return cluster.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]

    def is_fresh(one):
        return one["compared_at"] and datetime.datetime.fromisoformat(one["compared_at"]) > since

    cluster.wait_until(lambda: all(map(is_fresh, replicas())))
    assert not any(one["differs"] for one in replicas())


def touch_lost_points(client):
    """Each kind of entry that reads points. The peers end without the old bytes of some."""
    client.ok("PUT", "/collections/docs/vectors/p0", {"payload": {"new": 1}})
    client.ok("PATCH", "/collections/docs/vectors/p1/expiry", {"expires_at": None})
    client.ok("POST", "/collections/docs/vectors/copy", {"destination": "other", "ids": ["p2"]})
    client.ok("POST", "/collections/docs/vectors/copy", {"destination": "halves", "ids": ["p2"]})
    client.ok("POST", "/collections/docs/vectors/move", {"destination": "other", "ids": ["p3"]})
    snapshots = {name: client.ok("POST", f"/collections/{name}/snapshot")["id"] for name in ("docs", "other")}
    client.ok("PUT", "/collections/docs/vectors/p4", {"vector": NEW.tolist()})
    write(client, {5: VECTORS[5], 6: NEW})
    client.ok("DELETE", "/collections/docs/vectors/p7")
    for name, snapshot in snapshots.items():
        client.ok("POST", f"/collections/{name}/snapshots/{snapshot}/restore")
    everything = {"must": [{"key": "n", "range": {"gte": 0}}]}
    client.ok("POST", "/collections/docs/vectors/bulk_update_metadata", {"filter": everything, "patch": {"seen": 1}})
    write(client, {1: NEW, 1366: NEW})


@pytest.mark.parametrize("recovery", ["true", full("false")])
def test_a_follower_applies_entries_whose_vectors_it_has_lost(make_cluster, recovery):
    cluster = make_cluster(**COMPARED, **{"backup.pitr.enabled": recovery})
    client = cluster.leader().client()
    fill(client)
    create(client, "other")
    halves = {"size": DIMENSION, "distance": "Euclid", "datatype": "float16"}
    client.ok("PUT", "/qdrant/collections/halves", {"vectors": halves})
    hurt = next(node for node in cluster.nodes if node is not cluster.leader())
    share(hurt, hurt.client())
    hurt.stop()
    lose_vectors(hurt)
    touch_lost_points(client)
    local = hurt.start().client(headers=LOCAL)
    cluster.wait_until(lambda: vector_of(local, 1366) == NEW.tolist())
    assert_equal_replicas(cluster)
    assert logged(hurt, "damaged vectors were repaired from a replica")
    assert not logged(hurt, "applying failed") and not logged(hurt, REBUILT)
    for name in ("docs", "other"):
        query = (f"/collections/{name}/search", {"vector": VECTORS[2].tolist(), "params": {"exact": True}})
        cluster.wait_until(lambda query=query: local.post(*query).status == 200)
        assert local.ok("POST", *query)["results"] == client.ok("POST", *query)["results"]


@pytest.mark.full
def test_a_leader_acknowledges_writes_to_lost_points(make_cluster):
    cluster = make_cluster(**COMPARED, **{"backup.pitr.enabled": "true"})
    leader = cluster.leader()
    client = leader.client()
    fill(client)
    share(leader, client)
    lose_vectors(leader)
    write(client, {1: NEW, 1366: NEW})
    create(client, "other")
    client.ok("POST", "/collections/docs/vectors/move", {"destination": "other", "ids": ["p0"]})
    leader.kill9()
    leader.start()
    assert_equal_replicas(cluster)
    local = leader.client(headers=LOCAL)
    assert [vector_of(local, 0, "other"), vector_of(local, 1)] == [VECTORS[0].tolist(), NEW.tolist()]


@pytest.mark.full
def test_a_node_that_joins_later_does_not_apply_a_refused_entry(make_node, tmp_path):
    single = make_node(directory=tmp_path / "first").start()
    client = single.client()
    fill(client)
    share(single, client)
    lose_vectors(single)
    create(client, "other")
    refused = client.post("/collections/docs/vectors/copy", {"destination": "other", "ids": ["p0"]})
    assert "Nothing was written" in refused.text
    write(client, dict.fromkeys(LOST, NEW))
    single.kill9()
    assert_equal_replicas(Cluster(make_node, 2, COMPARED, each=[{"directory": single.directory}]))


def cluster_with_tables(make_cluster, count=3, **settings):
    cluster = make_cluster(count, **{**COMPARED, "cluster.groups": "2", **settings})
    create(cluster.any(), "docs")
    write(cluster.any(), {0: NEW})
    cluster.all_agree("docs")
    for node in cluster.nodes:
        compact(node.client())
    write(cluster.any(), {1: NEW})
    cluster.all_agree("docs")
    return cluster


def store_of(node):
    return node.data_dir / "_node" / "kv"


@pytest.mark.parametrize("kind", [kind if kind == "wal truncated" else full(kind) for kind in [*STORE_DAMAGE, "gone"]])
@pytest.mark.parametrize("number", [full(0), 1], ids=["founder", "follower"])
def test_a_store_that_does_not_open_is_rebuilt(make_cluster, kind, number):
    cluster = cluster_with_tables(make_cluster)
    hurt = cluster.nodes[number]
    hurt.stop()
    (shutil.rmtree if kind == "gone" else STORE_DAMAGE[kind][0])(store_of(hurt))
    assert hurt.start().logged(REBUILT)
    write(hurt.client(), {2: NEW})
    assert_equal_replicas(cluster)
    cluster.nodes[2].kill9()  # the quorum needs the rebuilt node
    cluster.wait_until(lambda: hurt.client().put("/collections/docs/vectors/p2", {"payload": {}}).status == 200)
    assert set(cluster.all_agree("docs")) == {"p0", "p1", "p2"}


@pytest.mark.full
@pytest.mark.parametrize("count", [3, 4], ids=["in all groups", "in some groups"])
def test_a_running_leader_rebuilds_its_store(make_cluster, count):
    cluster = cluster_with_tables(make_cluster, count)
    cluster.any().ok("POST", "/cluster/groups", {"total": 5})
    cluster.rebalance()
    hurt = cluster.leader()
    spoil_tables(store_of(hurt))
    hurt.client().ok("POST", "/cluster/scrub")
    assert hurt.logged(REBUILT, 120)
    assert_equal_replicas(cluster)
    assert set(cluster.all_agree("docs")) == {"p0", "p1"}


@pytest.mark.full
def test_a_node_without_its_log_makes_no_quorum(make_cluster):
    cluster = cluster_with_tables(make_cluster)
    holder, hurt, behind = cluster.nodes
    behind.stop()
    cluster.wait_until(lambda: holder.client().put("/collections/docs/vectors/p0", {"payload": {"k": 1}}).status == 200)
    holder.kill9()
    hurt.kill9()
    max(store_of(hurt).glob("*.log")).write_bytes(b"")
    behind.start()
    with pytest.raises(NodeFailed, match="no quorum without this node"):
        hurt.start()
    holder.start()
    assert hurt.start().logged(REBUILT)
    assert cluster.all_agree("docs")["p0"][1] == {"k": 1}


@pytest.mark.full
def test_an_encrypted_member_rebuilds_all_tenants(company, tmp_path):
    world = company(**encrypted(tmp_path), **{"cluster.groups": 3})
    for name in world.users:
        leave(world.client(name), name)
    hurt = world.cluster.nodes[1]
    hurt.stop()
    STORE_DAMAGE["manifest deleted"][0](store_of(hurt))
    assert hurt.start().logged(REBUILT)
    hurt.restart()
    for name in world.users:
        shown_everywhere(world, name, name)
