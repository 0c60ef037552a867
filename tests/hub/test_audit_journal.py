"""A write shares one sync with its audit record, and no acknowledged write lacks that record."""

import collections
import contextlib
import itertools
import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Disconnected
from cluster_world import INBOUND_SECRET, World
from faultfs import FaultDisk
from node import built

UPSERT = ("PUT", "/collections/docs/points", {"points": [{"id": "p", "vector": [1, 0]}]})
GRAPHQL = {"query": 'mutation { deleteVector(collection: "docs", id: "p") { success } }'}
WRITES = {
    "upsert": (UPSERT, ("W", "docs", "rest")),
    "cypher": (("POST", "/cypher", {"query": "CREATE (:Bee)"}), ("W", "", "rest")),
    "nested": (("POST", "/graphql", GRAPHQL), ("D", "docs", "graphql")),
}


def send(client, name, request=UPSERT):
    return client.request(*request, headers={"X-Correlation-ID": name, "Content-Type": "application/json"})


def records_of(client, name):
    return [entry for entry in client.ok("GET", "/auth/audit")["entries"] if entry["correlation_id"] == name]


def prepare(world):
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert send(client, "first").status == 200
    return client


def verify(node):
    subprocess.run([built("tools/wagglectl/wagglectl"), "audit", "verify", "--dir", node.audit_dir], check=True)


@pytest.mark.parametrize(
    ("kind", "isolation"), [("upsert", "collection"), ("cypher", "storage"), ("nested", "collection")]
)
def test_the_store_keeps_a_record_that_never_reached_the_file(hub, make_node, tmp_path, kind, isolation):
    disk = FaultDisk(tmp_path / "disk")
    directory = disk.data_dir / "_node/audit"
    directory.mkdir(parents=True)
    environment = {**hub.environment, **disk.environment, "FAULTFS_DIR": str(directory)}
    node = make_node(
        directory=tmp_path / "disk",
        settings=hub.settings(**{"hub.tenant_isolation": isolation}),
        environment={**environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET},
    )
    world = World(hub, node.start())
    client = prepare(world)
    # This one waits for the audit log, which then has nothing left to fail on.
    client.ok("POST", "/collections", {"name": "other", "dimension": 2})
    request, expected = WRITES[kind]
    disk.set("eio-write")
    answer = send(client, "acknowledged", request)
    assert answer.status == 200
    assert "errors" not in answer.json()
    assert records_of(client, "acknowledged") == []
    assert send(client, "refused").code == "AUDIT_UNAVAILABLE"

    node.kill9()
    node.start()  # the log still fails
    node.stop()
    disk.set("off")
    for _ in range(2):
        node.start()
        (record,) = records_of(world.client("acme"), "acknowledged")
        assert (record["class"], record["target"], record["protocol"]) == expected
        assert (record["status"], record["result"], record["actor"]["id"]) == (0, "unknown", world.keys["acme"]["id"])
        assert [record["result"] for record in records_of(world.client("acme"), "first")] == ["ok"]
        assert records_of(world.client("birch"), "acknowledged") == []
        node.kill9()
    node.start().stop()
    verify(node)


def test_a_write_is_listed_at_once_with_its_outcome(world):
    client = prepare(world)
    for name in map(str, range(10)):
        assert send(client, name).status == 200
        assert [(record["status"], record["result"]) for record in records_of(client, name)] == [(200, "ok")]


def test_each_acknowledged_write_has_one_record_after_kills(world):
    prepare(world)
    acknowledged = []

    def write(client, prefix):
        with contextlib.suppress(Disconnected):
            for number in itertools.count():
                assert send(client, f"{prefix}-{number}").status == 200
                acknowledged.append(f"{prefix}-{number}")

    for life in range(3):
        wanted = len(acknowledged) + 300
        with ThreadPoolExecutor(4) as pool:
            writers = [pool.submit(write, world.client("acme"), f"w{life}-{n}") for n in range(4)]
            while len(acknowledged) < wanted and not any(writer.done() for writer in writers):
                time.sleep(0.01)
            world.node.process.kill()
            for writer in writers:
                writer.result()
        assert len(acknowledged) >= wanted
        world.node.kill9()
        world.node.start()
    world.node.stop()
    counts = collections.Counter(json.loads(line).get("correlation_id") for line in world.node.audit_lines())
    assert {counts[name] for name in acknowledged} == {1}
    verify(world.node)
