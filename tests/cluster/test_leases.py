"""Readiness, and promises that rest on time, when nodes have different election timeouts or lose their leader."""

import hashlib
import http.client
import json
import time

import pytest

from mock_hub import bearer
from node import built
from ports import free_port


def probe(port, path):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    try:
        connection.request("GET", path)
        return connection.getresponse().status
    finally:
        connection.close()


def lead_with(cluster, node):
    number = node.client().ok("GET", "/cluster/role")["node_id"]

    def leads():
        node.client().post("/cluster/failover", {"replica_id": number})
        return cluster.role(node) == "leader"

    cluster.wait_until(leads)


def add_with_timeout(cluster, election_timeout_ms):
    node = cluster.add(cluster.token(), start=False)
    node.settings["cluster.election_timeout_ms"] = election_timeout_ms
    node.start()
    cluster.wait_until(lambda: len(cluster.voters()) == len(cluster.nodes))
    return node


def test_a_node_without_a_leader_is_alive_and_not_ready(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": 1})
    node, other = cluster.nodes
    probes = free_port()

    def readiness():
        return {probe(node.port, "/readyz"), probe(node.port, "/qdrant/readyz"), probe(probes, "/readyz")}

    other.kill9()
    node.kill9()
    node.settings["server.liveness.listen"] = f"127.0.0.1:{probes}"
    node.start()
    assert readiness() == {503}
    other.start()
    cluster.wait_until(lambda: readiness() == {200})
    other.kill9()
    cluster.wait_until(lambda: readiness() == {503})
    assert probe(node.port, "/livez") == probe(probes, "/livez") == 200


def test_a_paused_leader_with_a_longer_timeout_serves_no_stale_read(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": 1})
    others = list(cluster.nodes)
    old = add_with_timeout(cluster, 30000)
    lead_with(cluster, old)

    def write(node, value):
        node.client().ok(
            "POST", "/collections/docs/points", {"points": [{"id": "p", "vector": [1, 1], "payload": {"value": value}}]}
        )

    old.client().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    write(old, "old")
    readers = [http.client.HTTPConnection("127.0.0.1", old.port, timeout=30) for _ in range(5)]
    for reader in readers:
        reader.request("GET", "/livez")
        reader.getresponse().read()
    old.freeze()
    cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
    write(others[0], "new")
    for reader in readers:
        reader.request("GET", "/collections/docs/vectors/p?consistency=strong")
    old.thaw()
    assert [json.load(reader.getresponse())["payload"]["value"] for reader in readers] == ["new"] * 5


def test_a_paused_leader_takes_no_key_that_was_revoked_meanwhile(company):
    world = company(**{"cluster.groups": 1, "hub.cache.api_key_ttl_seconds": 86400})
    cluster, key = world.cluster, world.hub.key(world.users["acme"], "ADMIN")
    old = cluster.leader()
    others = [node for node in cluster.nodes if node is not old]
    old.client(headers=bearer(key)).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for node in others:  # to a node that never saw it valid, the key would be a guess, and block the address
        node.client(headers=bearer(key)).ok("GET", "/collections")
    writers = [http.client.HTTPConnection("127.0.0.1", old.port, timeout=30) for _ in range(16)]
    for writer in writers:
        writer.request("GET", "/collections", headers=bearer(key))
        writer.getresponse().read()
    old.freeze()
    cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
    world.node = others[0]
    world.hub.act("keys", key["id"], "revoke")
    digest = hashlib.sha256(key["key"].encode()).hexdigest()
    event = {"id": "e1", "type": "key.revoked", "at": "2026-01-01T00:00:00Z", "key_sha256": digest}
    world.service().ok("POST", "/hub/events", {"events": [event]})
    for n, writer in enumerate(writers):
        body = json.dumps({"points": [{"id": n, "vector": [1, 1]}]})
        writer.request("POST", "/collections/docs/points", body, bearer(key))
    old.thaw()
    assert {writer.getresponse().status for writer in writers} == {401}


@pytest.mark.full
def test_a_change_of_credentials_outwaits_the_timeout_of_a_silent_node(make_cluster):
    """A node trusts what it knows of keys and tokens for two of its own election timeouts."""
    cluster = make_cluster(2, **{"cluster.groups": 1})
    silent = add_with_timeout(cluster, 2500)
    cluster.token()
    began = time.monotonic()
    silent.freeze()
    cluster.token()
    silent.thaw()
    assert time.monotonic() - began >= 4.5


def test_the_clock_of_leases_and_deadlines_counts_a_suspend(make_node, tmp_path):
    suspended = tmp_path / "suspended"
    environment = {"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SUSPENDED_FILE": str(suspended)}
    node = make_node(environment=environment).start()
    suspended.write_bytes(bytes(3600))
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert client.ok("GET", "/cluster/health")["uptime_seconds"] >= 3600
