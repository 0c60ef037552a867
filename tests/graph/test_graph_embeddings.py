"""Long lists of floats are stored once, apart from their entities, and keep every bit."""

import numpy as np
import pytest

from cluster_nodes import Cluster
from cypher_client import Cypher
from graph_tenants import finished
from lost_vectors import compact, health, lose_two
from shared_vectors import links, random_rows
from test_graph_storage import encryption

SIZE, COUNT = 256, 200
RAW_BYTES = 4 * SIZE * COUNT
PUT = "UNWIND $rows AS row MERGE (c:Chunk {n: row[0]}) WITH c, row CALL db.create.setNodeVectorProperty(c, 'e', row[1])"
INDEX = "CREATE VECTOR INDEX chunks FOR (c:Chunk) ON c.e"
NEAREST = "CALL db.index.vector.queryNodes('chunks', 1, $vector) YIELD node RETURN node.n"
ALL = "MATCH (c:Chunk) RETURN c.n, c.e ORDER BY c.n"


def drawn(seed=1, count=COUNT):
    vectors = np.random.default_rng(seed).normal(size=(count, SIZE)).astype("f4")
    return [[n, vector] for n, vector in enumerate(vectors.tolist())]


def billed(world):
    return world.stats("acme")["storage_bytes"]


def test_an_embedding_is_billed_once_with_and_without_its_index(world, graph):
    rows = drawn()
    graph.rows(PUT, rows=rows)
    for statement in ("RETURN 1", INDEX, "DROP INDEX chunks", INDEX, "MATCH (c {n: 0}) REMOVE c:Chunk SET c:Other"):
        graph.run(statement)
        assert RAW_BYTES < billed(world) < 1.5 * RAW_BYTES, statement
        world.hibernate("acme")
        assert graph.rows("MATCH (c) RETURN c.n, c.e ORDER BY c.n") == rows
    assert graph.value(NEAREST, vector=rows[7][1]) == 7 and graph.value(NEAREST, vector=rows[0][1]) != 0
    graph.run("MATCH (c) REMOVE c.e")
    assert billed(world) < RAW_BYTES / 10


def test_other_properties_change_without_writing_the_embedding(start_world):
    world = start_world()
    graph = world.graph("acme")
    graph.run(INDEX)

    def logged_by(statement, **parameters):
        def logged():
            return sum(file.stat().st_size for file in world.node.data_dir.rglob("*.log"))

        before = logged()
        graph.rows(statement, **parameters)
        return logged() - before

    assert logged_by(PUT, rows=drawn()) > RAW_BYTES
    assert logged_by("MATCH (c:Chunk) SET c.community = 1, c:Seen") < RAW_BYTES / 2


@pytest.mark.parametrize("encrypted", [False, True])
def test_every_bit_survives_a_crash_and_a_restore(start_world, tmp_path, encrypted):
    world = start_world({"hub.tenant_isolation": "storage"} | encryption(tmp_path) if encrypted else {})
    graph, rng = world.graph("acme"), np.random.default_rng(2)
    lists = [rng.normal(size=size).astype(kind).tolist() for size in range(63, 75) for kind in ("f4", "f8")]
    lists += [[0.0] * 64, [-0.0] * 64, [5e-324] * 64, [1e300] * 64, [3e38, float(np.float32(3e38))] * 32]
    lists += [[float(np.float32(3e38))] * 64, [float("inf")] * 64, list(range(64))]
    graph.run(INDEX)
    graph.rows(
        "UNWIND range(0, size($all) - 1) AS n CREATE (c:Chunk {n: n, e: $all[n]})-[:T {e: $all[n]}]->(c)", all=lists
    )

    def check():
        found = world.graph("acme").rows("MATCH (c:Chunk)-[r]->() RETURN c.e, properties(r).e, c.e = r.e ORDER BY c.n")
        assert repr(found) == repr([[one, one, True] for one in lists])
        for n in range(24):
            assert world.graph("acme").value(NEAREST, vector=lists[n]) == n

    check()
    world.crash()
    check()
    for form in ("native", "json"):
        client = world.client("acme")
        backup = client.ok("POST", "/hub/backups", {"name": form, "format": form})["backup"]
        world.graph("acme").run("MATCH (c:Chunk) SET c.e = $other", {"other": lists[5]})
        restored = finished(client, "/hub/backups/restore", {"backup_id": backup["id"], "overwrite": True})
        assert restored.status == 200, restored
        check()


def test_the_procedure_stores_32_bits_and_set_stores_64(graph):
    tenths = [0.1] * 64
    graph.rows("CREATE (c {exact: $v}) WITH c CALL db.create.setNodeVectorProperty(c, 'e', $v)", v=tenths)
    assert graph.rows("MATCH (c) RETURN c.exact, c.e") == [[tenths, [float(np.float32(0.1))] * 64]]


def test_a_snapshot_keeps_embeddings_that_were_replaced(world, graph):
    old, new = drawn(1), drawn(2)
    graph.run(INDEX)
    graph.rows(PUT, rows=old)
    reader = graph.begin(read_only=True)
    graph.rows(PUT, rows=new)
    graph.run("MATCH (c:Chunk) WHERE c.n >= 100 DELETE c")
    assert (reader.rows(ALL), graph.rows(ALL)) == (old, new[:100])
    assert [reader.value(NEAREST, vector=old[n][1]) for n in (3, 150)] == [3, 150]


def test_a_new_leader_has_the_embeddings(start_cluster):
    world, cluster = start_cluster()
    rows = drawn(count=1500)
    world.graph("acme").run(INDEX)
    world.graph("acme").rows(PUT, rows=rows)
    leader = cluster.leader_of(world.users["acme"])
    leader.kill9()
    world.node = next(node for node in cluster.nodes if node is not leader)
    Cluster.wait_until(lambda: world.graph("acme").send("RETURN 1").status == 200)
    assert world.graph("acme").rows(ALL) == rows
    assert world.graph("acme").value(NEAREST, vector=rows[9][1]) == 9


@pytest.mark.full
def test_a_damaged_embedding_is_named_and_can_be_set_again(make_node):
    node = make_node().start()
    graph, rows = Cypher(node.client()), random_rows()
    graph.run("CREATE INDEX FOR (c:Chunk) ON c.n")
    graph.run(INDEX)
    for first in range(0, len(rows), 600):
        graph.rows(PUT, rows=[[n, rows[n].tolist()] for n in range(first, first + 600)])
    Cluster.wait_until(node.segment_files)
    Cluster.wait_until(lambda: compact(node.client()) or links(node))
    node.stop()
    lost = lose_two(links(node)[0], rows)
    graph = Cypher(node.start().client())
    assert graph.value("MATCH (c:Chunk) SET c.seen = true RETURN count(c)") == len(rows)
    answers = {n: graph.send("MATCH (c:Chunk {n: $n}) RETURN c.e", {"n": n}) for n in rows}
    damaged = [n for n, answer in answers.items() if answer.status != 200]
    assert set(lost) <= set(damaged) and len(damaged) < 10
    assert all(answers[n].status == 503 and "set it again" in answers[n].text for n in damaged)
    graph.rows(PUT, rows=[[n, rows[n].tolist()] for n in damaged])
    Cluster.wait_until(lambda: health(node.client()) == "healthy")
    assert graph.value(NEAREST, vector=rows[lost[0]].tolist()) == lost[0]
    assert graph.rows(ALL) == [[n, row.tolist()] for n, row in rows.items()]
