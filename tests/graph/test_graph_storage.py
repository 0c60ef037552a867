"""A graph through crashes, hibernation, encryption and erasure."""

import contextlib
import random
import secrets
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Client, Disconnected
from cypher_client import Cypher
from graph_tenants import eventually, finished
from mock_hub import bearer
from node import built
from sample_graph import assert_empty, assert_same, change, fill, seen

APART = {"hub.tenant_isolation": "storage"}
LAYOUTS = pytest.mark.parametrize(
    "layout", [{}, pytest.param(APART, marks=pytest.mark.full)], ids=["shared store", "own stores"]
)


def encryption(tmp_path):
    file = tmp_path / "master.key"
    file.write_text(secrets.token_hex(32))
    file.chmod(0o600)
    return {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": file}


def leave_marks(graph):
    """Random, so that compression hides none."""
    marks = {what: "m" + secrets.token_hex(12) for what in ("label", "key", "value", "type", "index")}
    graph.run("CREATE FULLTEXT INDEX {index} FOR (n:{label}) ON EACH [n.{key}]".format(**marks))
    graph.run("CREATE (:{label} {{{key}: '{value}'}})-[:{type}]->()".format(**marks))
    return marks


def on_disk(node, marks):
    found = set()
    for path in node.directory.rglob("*"):
        try:
            data = path.read_bytes()
        except FileNotFoundError, IsADirectoryError:
            continue
        found |= {what for what, mark in marks.items() if mark.encode() in data}
    return found


def test_a_standalone_node_keeps_its_graph(make_node):
    node = make_node().start()
    assert_empty(Cypher(node.client()))
    expected = fill(Cypher(node.client()))
    node.restart()
    assert_same(Cypher(node.client()), expected)
    refused = node.client().get("/cluster/stats/self")
    assert (refused.status, refused.code) == (404, "CLUSTER_MODE_DISABLED")


@LAYOUTS
def test_a_crash_loses_nothing(start_world, layout):
    world = start_world(layout)
    first = fill(world.graph("acme"))
    fill(world.graph("birch"))
    second = change(world.graph("birch"))
    world.graph("acme").begin("CREATE (:Uncommitted)")
    world.crash()
    assert_same(world.graph("acme"), first)
    assert_same(world.graph("birch"), second)
    world.client("birch").ok("DELETE", "/graph")
    world.crash()
    assert_empty(world.graph("birch"))
    assert world.graph("birch").value("CREATE (n) RETURN id(n)") == 0
    assert change(world.graph("acme")) == second
    assert world.node.stop() == 0
    recount = [built("tools/wagglectl/wagglectl"), "usage", "--data-dir", world.node.data_dir]
    done = subprocess.run(recount, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_id_of_a_deleted_node_is_not_used_again(world, graph):
    old = graph.rows("CREATE (), (a)-[r:T]->(a) RETURN id(a), id(r)")[0]
    graph.run("MATCH (n) DETACH DELETE n")
    world.hibernate("acme")
    new = graph.rows("CREATE (a)-[r:T]->(a) RETURN id(a), id(r)")[0]
    assert new[0] > old[0] and new[1] > old[1]


def test_hibernation_frees_the_memory(start_world):
    world = start_world()
    graph, count, size = world.graph("acme"), 2_000, 2_000

    def held():
        others = ("store", "raft_log", "requests", "responses", "other")
        series = "waggle_memory_used_bytes"
        return world.metric(series) - world.metric(tuple(f'{series}{{use="{use}"}}' for use in others))

    graph.rows("UNWIND range(1, $count) AS n CREATE (:Cell {wax: $text + n})", count=count, text="w" * size)
    eventually(lambda: held() > count * size)
    stats = world.stats("acme")
    world.hibernate("acme")
    eventually(lambda: abs(held()) < count * size / 20)
    assert world.service().ok("GET", f"/hub/tenant/{world.users['acme']}/stats")["state"] == "hibernated"
    assert graph.value("MATCH (c:Cell) RETURN count(DISTINCT c.wax)") == count
    assert world.stats("acme") == stats
    eventually(lambda: held() > count * size)
    graph.client.ok("DELETE", "/graph")
    eventually(lambda: abs(held()) < count * size / 20)


def test_a_hibernated_graph_returns_whole(world, graph):
    expected = fill(graph)
    world.hibernate("acme")
    assert_same(graph, expected)
    expected = change(graph)
    world.hibernate("acme")
    assert_same(graph, expected)


@pytest.mark.parametrize("encrypted", [True, False])
def test_encryption_leaves_no_name_or_value_on_the_disk(start_world, tmp_path, encrypted):
    world = start_world(APART | (encryption(tmp_path) if encrypted else {}))
    graph = world.graph("acme")
    fill(graph)
    marks = leave_marks(graph)
    expected = seen(graph)
    graph.client.ok("POST", "/hub/backups", {"name": "daily", "format": "native"})
    world.node.kill9()
    found = on_disk(world.node, marks)
    world.node.start()
    assert_same(world.graph("acme"), expected)
    assert world.node.stop() == 0
    assert found | on_disk(world.node, marks) == (set() if encrypted else set(marks))


@pytest.mark.full
def test_a_cluster_encrypts_the_graph_on_every_node(start_cluster, tmp_path):
    world, cluster = start_cluster(encryption(tmp_path))
    fill(world.graph("acme"))
    marks = leave_marks(world.graph("acme"))
    expected = seen(world.graph("acme"))
    for node in cluster.nodes:
        node.kill9()
    assert [on_disk(node, marks) for node in cluster.nodes] == [set()] * 3
    for node in cluster.nodes:
        node.start()
    eventually(lambda: world.graph("acme").send("RETURN 1").status == 200)
    assert_same(world.graph("acme"), expected)


@LAYOUTS
def test_erasure_takes_the_graph_and_spares_the_neighbours(start_world, layout):
    world = start_world(layout | {"backup.pitr.enabled": "true"})
    theirs = fill(world.graph("birch"))
    marks = leave_marks(world.graph("acme"))
    assert on_disk(world.node, marks) == set(marks)
    unfinished = world.graph("acme").begin("MATCH (n) RETURN count(n)")
    erased = finished(world.service(), "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    assert erased.status == 200, erased
    assert unfinished.send("MATCH (n) RETURN n").code == "TRANSACTION_NOT_FOUND"
    assert_empty(world.graph("acme"))
    assert world.client("acme").ok("GET", "/property_keys")["property_keys"] == []
    assert world.usage("acme")["total_storage"] == 0
    assert world.node.stop() == 0
    assert on_disk(world.node, marks) == set()
    world.node.start()
    assert fill(world.graph("acme")) == theirs
    assert_same(world.graph("birch"), theirs)


def test_no_write_fails_or_is_lost_while_the_tenant_hibernates(world, graph):
    operator, path = world.service(), f"/hub/tenant/{world.users['acme']}/hibernate"
    graph.run("CREATE (n) DELETE n")
    with ThreadPoolExecutor(1) as pool:
        for n in range(1, 31):
            hibernating = pool.submit(operator.post, path)
            assert graph.value("CREATE () WITH 1 AS one MATCH (n) RETURN count(n)") == n
            assert hibernating.result().status in (200, 409)
    transaction = graph.begin("CREATE ()")
    operator.post(path)
    committed = transaction.commit()
    assert committed.code in (None, "TRANSACTION_NOT_FOUND")
    assert graph.value("MATCH (n) RETURN count(n)") == 30 + (committed.status == 200)


@pytest.mark.full
def test_large_statements_are_atomic_in_a_crash(start_world):
    world, size, rng = start_world(), 20_000, random.Random(1)
    world.graph("acme").rows(
        "UNWIND range(1, $size) AS n CREATE (c:Cell {round: 0, wax: $wax})-[:T]->(c)", size=size, wax="w" * 400
    )
    rounds = [0]

    def write(graph):
        with contextlib.suppress(Disconnected):
            while True:
                rounds.append(graph.value("MATCH (c:Cell) SET c.round = c.round + 1 RETURN max(c.round)"))

    for _ in range(8):
        with ThreadPoolExecutor(1) as pool:
            count, writer = (
                len(rounds),
                pool.submit(write, Cypher(Client(world.node.port, headers=bearer(world.keys["acme"])))),
            )
            try:
                eventually(lambda count=count, writer=writer: len(rounds) > count or writer.done())
                time.sleep(rng.random())
            finally:
                world.node.kill9()
        writer.result()
        world.node.start()
        ((stored, cells),) = world.graph("acme").rows("MATCH (c:Cell)-->(c) RETURN c.round, count(c)")
        assert cells == size and stored - rounds[-1] in (0, 1)
