"""Followers get the leader's segment files and load them, so that a new leader builds nothing."""

import secrets

import pytest

POINTS = 4200  # enough for a graph
ONE_GROUP = {"cluster.groups": "1"}
SEALED, BUILDS = 'waggle_index_points{kind="sealed"}', "waggle_index_build_seconds_count"
FAILURES = "waggle_segment_transfer_failures_total"
SLOW = {**ONE_GROUP, "cluster.copy_mb_per_second": "1"}


def metric(node, name):
    client = node.client()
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


def drain(cluster, node):
    path, operator = f"/cluster/nodes/{cluster.nodes.index(node) + 1}/drain", node.client()
    operator.ok("POST", path)
    cluster.wait_until(lambda: cluster.leader() is not node)
    return cluster.leader()


def test_a_new_leader_has_the_index_loaded_and_builds_only_new_points(make_cluster):
    cluster = make_cluster(**ONE_GROUP)
    old = cluster.leader()
    fill(old.client())
    wait_until_loaded(cluster, POINTS)
    old.client().ok("DELETE", "/collections/docs/vectors/7")
    wait_until_loaded(cluster, POINTS - 1)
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
    second = cluster.add(cluster.token())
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
    second = cluster.add(cluster.token())
    cluster.wait_until(lambda: metric(second, SEALED) > 0)
    assert metric(second, FAILURES) >= 3
    assert metric(second, BUILDS) > 0


@pytest.mark.full
def test_a_drain_waits_for_a_warm_successor(make_cluster):
    cluster = make_cluster(**SLOW)
    old = cluster.leader()
    fill(old.client(), note="x" * 1000)
    new = drain(cluster, old)
    assert metric(new, SEALED) == POINTS
    assert metric(new, BUILDS) == 0


@pytest.mark.full
def test_a_drain_stops_waiting_at_its_limit(make_cluster):
    cluster = make_cluster(**SLOW, **{"cluster.handover_wait_seconds": "1"})
    old = cluster.leader()
    fill(old.client(), note="x" * 5000)
    new = drain(cluster, old)
    cluster.wait_until(lambda: any("cold replica" in event.get("message", "") for event in old.log_events()))
    assert nearest(new, 500) == 500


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
