"""Followers get the leader's segment files and load them, so that a new leader builds nothing."""

import contextlib
import secrets
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from disk_collections import embeddings, upsert
from mock_hub import MockHub
from operator_commands import wagglectl

POINTS = 4200  # enough for a graph
ONE_GROUP = {"cluster.groups": "1"}
SEALED, BUILDS = 'waggle_index_points{kind="sealed"}', "waggle_index_build_seconds_count"
FAILURES = "waggle_segment_transfer_failures_total"
SLOW = {**ONE_GROUP, "cluster.copy_mb_per_second": "1"}


def metric(node, name, headers=None):
    client = node.client(headers=headers)
    lines = client.get("/metrics").text.splitlines()
    client.close()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(name + " "))


def add(client, first, note=""):
    for start in range(first, first + POINTS, 600):
        points = [{"id": n, "vector": [n % 97, n // 97], "payload": {"note": note}} for n in range(start, start + 600)]
        client.ok("PUT", "/collections/docs/points", {"points": points})
    client.seal("docs")


def fill(client, note=""):
    graph = {"m": 4, "ef_construction": 16}
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean", "hnsw": graph})
    add(client, 0, note)


def nearest(node, n):
    query = {"vector": [n % 97, n // 97], "limit": 1, "params": {"exact": True}}
    return int(node.client().ok("POST", "/collections/docs/search", query)["results"][0]["id"])


def files(node):
    return sorted(node.data_dir.glob("*-*/*/*/*.segment"))


def wait_until_loaded(cluster, points):
    cluster.wait_until(lambda: all(metric(node, SEALED) == points for node in cluster.alive()))


def join(cluster):
    node = cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == len(cluster.nodes))
    return node


@contextlib.contextmanager
def oversized_files(node, mib=256):
    """With SLOW, their transfer outlasts every deadline of a test. They are sparse, and the node keeps its mappings."""
    originals = {file: file.rename(node.directory / file.name) for file in files(node)}
    assert originals
    try:
        for file in originals:
            with file.open("wb") as sparse:
                sparse.truncate(mib << 20)
        yield
    finally:
        for file, original in originals.items():
            with contextlib.suppress(FileNotFoundError):  # the node has dropped the shard
                original.replace(file)


def wait_for_log(node, message, tenant="all"):
    Cluster.wait_until(lambda: any((e.get("message"), e.get("tenant")) == (message, tenant) for e in node.log_events()))


@pytest.fixture
def world(make_node):
    """One node that leads three groups, and a tenant with a graph."""
    with MockHub() as hub:
        environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        cluster = Cluster(
            lambda settings: make_node(settings=settings, environment=environment),
            1,
            hub.settings(**{**SLOW, "cluster.groups": "3", "hub.paths.get_quota": ""}),
            headers={"x-hivehub-service": INBOUND_SECRET},
        )
        cluster.wait_until(lambda: len(cluster.shards()) == 3)
        made = World(hub, cluster.nodes[0])
        made.cluster = cluster
        while "0" in cluster.shards(made.users["acme"]):
            made.users["acme"] = hub.user(secrets.token_hex(4))
        made.keys["acme"] = hub.key(made.users["acme"], "ADMIN")
        fill(made.client("acme"))
        yield made


def fail_over(cluster, tenant, to):
    cluster.any().ok("POST", "/cluster/failover", {"replica_id": to, "tenant_id": tenant})


def test_a_new_leader_has_the_index_loaded_and_builds_only_new_points(make_cluster):
    cluster = make_cluster(**ONE_GROUP)
    old = cluster.leader()
    fill(old.client())
    wait_until_loaded(cluster, POINTS)
    old.client().ok("DELETE", "/collections/docs/vectors/7")
    wait_until_loaded(cluster, POINTS - 1)
    assert cluster.leader() is old
    old.kill9()
    new = cluster.leader()
    assert nearest(new, 500) == 500
    assert nearest(new, 7) != 7
    assert metric(new, BUILDS) == 0
    add(new.client(), POINTS)
    wait_until_loaded(cluster, 2 * POINTS - 1)
    (follower,) = (node for node in cluster.alive() if node is not new)
    assert metric(follower, BUILDS) == 0
    assert [file.read_bytes() for file in files(follower)] == [file.read_bytes() for file in files(new)]


def test_a_new_replica_gets_the_files_of_a_collection_that_is_not_loaded(make_cluster, tmp_path):
    key = tmp_path / "operator.key"
    key.write_text(secrets.token_hex(32) + "\n")
    key.chmod(0o600)
    encrypted = {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": str(key)}
    cluster = make_cluster(1, **ONE_GROUP, **encrypted)
    fill(cluster.any(), note="a secret note")
    first = cluster.nodes[0].restart()
    second = join(cluster)
    cluster.wait_until(lambda: files(second))
    assert b"a secret note" not in files(second)[0].read_bytes()
    assert metric(first, SEALED) == metric(second, SEALED) == 0
    assert nearest(first, 500) == 500
    wait_until_loaded(cluster, POINTS)
    assert metric(second, BUILDS) == 0


@pytest.mark.full
def test_a_replica_builds_for_itself_when_the_leaders_file_is_damaged(make_cluster):
    cluster = make_cluster(1, **ONE_GROUP)
    fill(cluster.any())
    add(cluster.any(), POINTS)
    for file in files(cluster.nodes[0]):
        damaged = bytearray(file.read_bytes())
        damaged[600] ^= 1
        file.unlink()  # the leader keeps its sound mapping
        file.write_bytes(damaged)
    second = join(cluster)
    cluster.wait_until(lambda: metric(second, SEALED) > 0)
    assert metric(second, FAILURES) >= 3
    assert metric(second, BUILDS) > 0


@pytest.mark.full
def test_a_replica_without_room_for_a_transfer_builds_for_itself(make_cluster):
    cluster = make_cluster(1, **SLOW, **{"tenancy.memory_budget_mb": "1024"})
    fill(cluster.any())
    add(cluster.any(), POINTS)
    with oversized_files(cluster.nodes[0], mib=4096):
        second = join(cluster)
        cluster.wait_until(lambda: metric(second, BUILDS) > 0)
    wait_until_loaded(cluster, 2 * POINTS)  # a later transfer brings the rows that fill no segment


@pytest.mark.full
def test_followers_fetch_while_writes_never_pause(make_cluster):
    cluster = make_cluster(1, **ONE_GROUP)
    fill(cluster.any())
    ended = threading.Event()

    def write():
        client = cluster.any()
        while not ended.is_set():
            client.ok("PUT", "/collections/docs/points", {"points": [{"id": "busy", "vector": [0, 0]}]})

    with ThreadPoolExecutor(2) as pool:
        writers = [pool.submit(write) for _ in range(2)]
        try:
            second = join(cluster)
            cluster.wait_until(lambda: metric(second, SEALED) >= POINTS)
        finally:
            ended.set()
    for writer in writers:
        writer.result()
    assert metric(second, BUILDS) == 0


@pytest.mark.full
def test_a_drain_waits_for_a_warm_successor(make_cluster):
    cluster = make_cluster(1, **SLOW)
    old = cluster.leader()
    fill(old.client())
    with oversized_files(old):
        new = join(cluster)
        assert old.client().ok("POST", "/cluster/nodes/1/drain")["status"] == "running"
        assert "still leads; a handover waits" in wagglectl(old, "", "drain", "1", "--no-wait").stdout
        wait_for_log(old, "a handover waits for a warm replica")
    cluster.wait_until(lambda: cluster.leader() is new)
    assert metric(new, SEALED) == POINTS
    assert metric(new, BUILDS) == 0


@pytest.mark.full
def test_a_drain_waits_for_the_first_build(make_cluster):
    cluster = make_cluster(2, **ONE_GROUP)
    old, vectors = cluster.leader(), embeddings(8000, 512)
    (new,) = (node for node in cluster.nodes if node is not old)
    graph = {"m": 64, "ef_construction": 1000}  # for a build that outlasts a handover
    old.client().ok("POST", "/collections", {"name": "docs", "dimension": 512, "hnsw": graph})
    upsert(old.client(), "docs", vectors, batch=len(vectors))  # No pause seals a part of them.
    with ThreadPoolExecutor(1) as pool:
        sealing = pool.submit(old.client().post, "/collections/docs/force-save")
        cluster.wait_until(
            lambda: sealing.done() or old.client().ok("GET", "/indexing/progress")["overall_status"] == "indexing"
        )
        old.client().ok("POST", f"/cluster/nodes/{cluster.nodes.index(old) + 1}/drain")
        cluster.wait_until(lambda: cluster.leader() is new)
    assert (metric(new, SEALED), metric(new, BUILDS)) == (len(vectors), 0)


@pytest.mark.full
def test_a_drain_stops_waiting_at_its_limit(make_cluster):
    cluster = make_cluster(1, **SLOW, **{"cluster.handover_wait_seconds": "1"})
    old = cluster.leader()
    fill(old.client())
    with oversized_files(old):
        new = join(cluster)
        old.client().ok("POST", "/cluster/nodes/1/drain")
        cluster.wait_until(lambda: cluster.leader() is new)
        wait_for_log(old, "a handover goes to a cold replica")
        assert nearest(new, 500) == 500


@pytest.mark.parametrize("asked", ["1", pytest.param("2", marks=pytest.mark.full)])
def test_a_failover_to_a_cold_replica_succeeds(world, asked):
    cluster, acme = world.cluster, world.users["acme"]
    with oversized_files(world.node):
        join(cluster)
        cluster.any().ok("POST", "/cluster/failover", {"replica_id": asked})  # the leader of group 0 answers the next
        cluster.wait_until(lambda: len(cluster.voters()) == 2)  # node 2 learns of its promotions after node 1 does
        fail_over(cluster, acme, "2")
        wait_for_log(world.node, "a handover goes to a cold replica")
        assert world.client("acme").ok("POST", "/collections/docs/search", {"vector": [1, 1]})["results"]


@pytest.mark.full
def test_a_removal_does_not_wait_for_a_warm_successor(world):
    cluster = world.cluster
    with oversized_files(world.node):
        operator = join(cluster).client(headers=cluster.headers)
        operator.ok("POST", "/cluster/failover", {"replica_id": "2"})
        cluster.wait_until(lambda: len(cluster.voters()) == 2)  # node 2 learns of its promotions after node 1 does
        assert operator.ok("DELETE", "/cluster/nodes/1")["success"]


@pytest.mark.full
def test_a_tenant_move_waits_until_the_new_leader_has_the_files(world):
    cluster, acme = world.cluster, world.users["acme"]
    operator = cluster.any()
    (target,) = {"1", "2"} - set(cluster.shards(acme))
    resident = next(tenant for tenant in (str(uuid.uuid4()) for _ in range(1000)) if target in cluster.shards(tenant))

    def state():
        return operator.ok("GET", f"/cluster/migrations/tenant-{acme}")["state"]

    with oversized_files(world.node):
        new = join(cluster)
        fail_over(cluster, resident, "2")
        cluster.wait_until(lambda: operator.post(f"/cluster/tenants/{acme}/move", {"to": "2"}).status == 202)
        wait_for_log(world.node, "a handover waits for a warm replica", acme)
        assert world.client("acme").ok("POST", "/collections/docs/search", {"vector": [1, 1]})["results"]
        assert state() == "running"
    cluster.wait_until(lambda: state() != "running")
    assert state() == "completed"
    assert world.client("acme").ok("POST", "/collections/docs/search", {"vector": [1, 1]})["results"]
    assert metric(new, SEALED, cluster.headers) == POINTS
    assert metric(new, BUILDS, cluster.headers) == 0


@pytest.mark.full
def test_followers_hibernate_after_their_leader(make_cluster):
    cluster = make_cluster(**ONE_GROUP, **{"tenancy.idle_hibernate_seconds": "2"})
    client = cluster.leader().client()
    fill(client)

    def is_loaded_while_searched():
        client.ok("POST", "/collections/docs/search", {"vector": [1, 1]})
        return all(metric(node, SEALED) == POINTS for node in cluster.nodes)

    cluster.wait_until(is_loaded_while_searched)
    wait_until_loaded(cluster, 0)
    assert all(files(node) for node in cluster.nodes)
