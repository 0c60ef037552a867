"""Distributed collections and the transport between nodes, while a node stalls or a task throws."""

import itertools
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from faults import inject
from mock_hub import bearer
from spread_collections import groups_of, make_spread, metric

GROUPS = 6
POINTS = {"points": [{"id": f"p{n}", "vector": [n, 1]} for n in range(20)]}


def hits(client, consistency="strong"):
    path = f"/collections/docs/search?consistency={consistency}"
    return len(client.ok("POST", path, {"vector": [1, 1], "limit": 100})["results"])


def hits_after_a_stall(client):
    """None if the stall outlasted the ten seconds for which a node waits for a shard."""
    response = client.post("/collections/docs/search", {"vector": [1, 1], "limit": 100})
    if response.status == 503 and response.json()["code"] == "NO_QUORUM":
        return None
    assert response.status == 200, response
    return len(response.json()["results"])


def tenants_led_by(world, node):
    """Yields the headers of new tenants, each with a collection that has a shard in every data group."""
    for number in itertools.count():
        user = world.hub.user(f"tenant{number}")
        if world.cluster.leader_of(user) is node:
            headers = bearer(world.hub.key(user, "ADMIN"))
            client = node.client(headers=headers)
            make_spread(world.cluster, client, shards=GROUPS - 1)
            client.ok("POST", "/collections/docs/points", POINTS)
            yield headers


def failures(cluster, service):
    return metric(cluster, f'waggle_task_failures_total{{service="{service}"}}')


def test_reads_that_wait_for_a_stalled_node_hold_up_no_other_tenant(company):
    # No election replaces the stalled node, so the reads wait until it continues.
    world = company(**{"cluster.groups": GROUPS, "cluster.election_timeout_ms": 30000})
    cluster = world.cluster
    cluster.wait_until(lambda: sorted(cluster.shards().values()) == ["1", "1", "2", "2", "3", "3"])
    coordinator = cluster.leader()
    stalled = next(node for node in cluster.nodes if node is not coordinator)
    other, *waiting = itertools.islice(tenants_led_by(world, coordinator), 17)
    bystander, operator = coordinator.client(headers=other), coordinator.client(headers=cluster.headers)
    cluster.wait_until(lambda: hits(bystander, "eventual") == 20)
    clients = [coordinator.client(headers=headers) for headers in waiting for _ in range(8)]

    def local_calls():
        page = operator.get("/metrics").text
        return float(re.search(r'^waggle_shard_calls_total{result="local"} (\S+)', page, re.M)[1])

    with ThreadPoolExecutor(len(clients)) as pool:
        stalled.freeze()
        try:
            before = local_calls()
            reads = [pool.submit(hits_after_a_stall, client) for client in clients]
            # The coordinator leads one shard of each collection, which a read asks as soon as it starts.
            cluster.wait_until(lambda: local_calls() >= before + len(reads))
            assert hits(bystander, "eventual") == 20
            assert not any(read.done() for read in reads)
        finally:
            stalled.thaw()
        # How long the stall lasted depends on the machine's load. A read that gave up must succeed when repeated.
        found = [
            hits(client) if read.result() is None else read.result()
            for client, read in zip(clients, reads, strict=True)
        ]
        assert found == [20] * len(reads)


@pytest.mark.full
def test_maintenance_and_transport_continue_after_an_exception(make_cluster):
    cluster = make_cluster(**{"cluster.groups": GROUPS, "limits.shard_split_points": 1000})
    for node in cluster.nodes:
        assert inject(node, "throw distributed_collections") and inject(node, "throw peer_transport")
    cluster.wait_until(lambda: failures(cluster, "distributed_collections") >= 3)
    # The transport sleeps, and so throws, only while a peer is unreachable.
    cluster.nodes[2].kill9()
    cluster.wait_until(lambda: failures(cluster, "peer_transport") >= 1)
    cluster.nodes[2].start()
    client = cluster.any()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for first in (0, 600):
        points = [{"id": f"p{n}", "vector": [n, 1]} for n in range(first, first + 600)]
        client.ok("POST", "/collections/docs/points?write_concern=3", {"points": points})
    cluster.wait_until(lambda: groups_of(client))
    assert hits(client) == 100
