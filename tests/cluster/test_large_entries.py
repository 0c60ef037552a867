"""A large write reaches every replica without an election, and every replica frees its space again."""

import os

import pytest

from disk_usage import fill_with_noise, noise_points, stored_bytes

SETTINGS = {"cluster.groups": 1, "cluster.election_timeout_ms": 6000 if "TSAN_OPTIONS" in os.environ else 2000}


def term(node):
    return next(
        line
        for line in node.client().get("/prometheus/metrics").text.splitlines()
        if line.startswith("waggle_raft_term")
    )


@pytest.mark.parametrize("megabytes", [4, pytest.param(100, marks=pytest.mark.full)])
def test_a_large_batch_keeps_the_leader(make_cluster, megabytes):
    cluster = make_cluster(**SETTINGS)
    leader = cluster.leader()
    client = leader.client()
    fill_with_noise(client, "docs", 1, 100)
    before = term(leader)
    points = noise_points(range(megabytes * 20), 50_000)
    # On a busy machine the write may outlast the request's deadline. An election would show in the term.
    for _ in range(5):
        answer = client.post("/collections/docs/points", {"points": points}, headers={"X-Waggle-Request-Id": "large"})
        if answer.status != 504:
            break
    assert answer.status == 200, answer
    path = f"/collections/docs/vectors/{points[-1]['id']}?consistency=eventual"
    for node in cluster.nodes:
        replica = node.client()
        cluster.wait_until(lambda replica=replica: replica.get(path).status == 200)
        assert points[-1]["payload"]["noise"] in replica.get(path).text
        assert term(node) == before


@pytest.mark.full
def test_followers_free_a_deleted_collection(make_cluster):
    cluster = make_cluster(**SETTINGS)
    client = cluster.leader().client()
    fill_with_noise(client, "docs", 1000, 8000)
    cluster.all_agree("docs")
    full = {node: stored_bytes(node) for node in cluster.nodes}
    client.ok("DELETE", "/collections/docs?purge=true")
    cluster.wait_until(lambda: all(stored_bytes(node) < size / 10 for node, size in full.items()), 120)
    fill_with_noise(client, "next", 10, 100)
    assert len(cluster.all_agree("next")) == 10
