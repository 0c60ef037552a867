"""A graph is restored beside the original or into an emptied one, and jobs leave each other's staged graphs alone."""

import gzip
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster_world import INBOUND_SECRET
from cypher_client import Cypher, outcome
from graph_tenants import NO_LIMITS, GraphTenants, eventually
from node import built
from sample_graph import READS, SEARCHES, assert_same, change, exact, fill
from test_graph_backups import FORMATS, add_collection, back_up, collections, download, restore, upload

EMPTY_IT = "MATCH (n) DETACH DELETE n"


def assert_copy(graph, name, expected):
    for what, query in READS.items():
        assert exact(graph.run(query, graph_copy=name).rows) == expected[what]
    for what, search in SEARCHES.items():
        query = f"{search} RETURN id(e), round(score, 9) ORDER BY id(e)"
        assert graph.run(query, graph_copy=name).rows == expected[what]


def backup_command(world, *arguments):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "backup"]
    environment = {**os.environ, "WAGGLE_TOKEN": world.keys["acme"]["key"]}
    return subprocess.run([*command, *arguments], capture_output=True, text=True, env=environment, check=False)


@FORMATS
def test_a_copy_beside_the_original_answers_cypher(world, graph, form):
    client, saved = graph.client, fill(graph)
    add_collection(client)
    backup = back_up(client, format=form)
    later = change(graph)
    done = backup_command(world, "restore", backup, "--suffix", "_old", "--graph-as", "old")
    assert done.returncode == 0, done
    assert set(collections(client)) == {"docs", "docs_old", "old"}
    assert world.usage("acme")["total_vectors"] == sum(collections(client).values())
    assert_copy(graph, "old", saved)
    assert_same(graph, later)

    client.ok("GET", "/qdrant/collections/old")
    with_copy = back_up(client, format=form)
    client.ok("DELETE", "/collections/old")
    assert restore(client, backup_id=with_copy)["collections_restored"] == ["old"]
    assert_copy(graph, "old", saved)


def test_what_a_copy_refuses(world, graph):
    client = graph.client
    add_collection(client)
    without_graph = back_up(client)
    graph.rows("CREATE (:Bee)")
    backup = back_up(client)
    for more, status in (
        ({"backup_id": without_graph}, 404),
        ({"graph_as": ":graph"}, 400),
        ({"graph_as": "docs"}, 400),
        ({"collections": ["docs"]}, 400),
    ):
        assert client.post("/hub/backups/restore", {"backup_id": backup, "graph_as": "old", **more}).status == status
    restore(client, backup_id=backup, graph_as="old")
    count = {"query": "MATCH (n) RETURN count(n)", "graph_copy": "old"}
    assert graph.send(EMPTY_IT, graph_copy="old").status == 403
    assert client.ok("POST", "/cypher", count)["rows"] == graph.rows(count["query"]) == [[1]]
    assert client.post("/cypher/transactions", count).status == 400
    assert outcome(graph.send("RETURN 1", graph_copy="docs")) == (400, "VALIDATION_ERROR")
    for name in ("old", f"user_{world.users['acme']}:old", ":graph"):
        assert world.graph("birch").send("RETURN 1", graph_copy=name).status in (403, 404)


def test_a_drill_finds_a_graph_that_cannot_be_restored(world, graph):
    client, saved = graph.client, fill(graph)
    backup = back_up(client)
    nodes, relationships = len(saved["nodes"]), len(saved["relationships"])
    assert f"{nodes} nodes and {relationships} relationships" in backup_command(world, "drill", backup).stdout
    document = json.loads(gzip.decompress(download(client, backup)).replace(b'"bee 7"', b'"bee 8"'))
    del document["collections"][0]["metadata"]["content_sha256"]
    drilled = backup_command(world, "drill", upload(client, document))
    assert drilled.returncode == 1 and "bee_name" in drilled.stderr
    assert_same(graph, saved)


def test_an_emptied_graph_is_restored_unless_it_has_another_index(graph):
    saved = fill(graph)
    backup = back_up(graph.client)
    change(graph)
    graph.rows(EMPTY_IT)
    refused = graph.client.ok("POST", "/hub/backups/restore", {"backup_id": backup})
    assert not refused["success"] and "drone_weight" in refused["restore_result"]["errors"][0]
    graph.rows("DROP INDEX drone_weight")
    assert restore(graph.client, backup_id=backup)["collections_restored"] == [":graph"]
    assert_same(graph, saved)


@pytest.mark.parametrize("kind", ["clone", "transfer_ownership"])
def test_an_emptied_graph_takes_another_tenants(world, graph, kind):
    source, birch = fill(graph), world.graph("birch")
    birch.rows("CREATE (:Old)")
    birch.rows(EMPTY_IT)
    assert world.migrate(kind).json()["success"]
    assert_same(birch, source)


@pytest.mark.parametrize("emptied", [False, True])
def test_restores_leave_the_graph_of_a_migration_alone(hub, make_node, emptied):
    environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    node, size = make_node().start(), 20_000
    Cypher(node.client()).rows("UNWIND range(1, $size) AS n CREATE (:Cell {n: n})", size=size)
    assert node.stop() == 0
    node.settings |= hub.settings(**NO_LIMITS)
    node.environment |= environment
    world = GraphTenants(hub, node.start())
    graph, operator = world.graph("acme"), world.service()
    add_collection(graph.client)
    backup = back_up(graph.client)
    if emptied:
        graph.rows("CREATE (:Old)")
        graph.rows(EMPTY_IT)
    plan = operator.ok("POST", "/hub/migration/plan", {"default_owner": world.users["acme"]})["id"]
    with ThreadPoolExecutor(1) as pool:
        migration = pool.submit(operator.post, "/hub/migration/execute", {"plan_id": plan})
        while not migration.done():
            restore(graph.client, backup_id=backup, overwrite=True)
    eventually(lambda: operator.ok("GET", f"/hub/migration/{plan}")["phase"] == "executed")
    assert graph.value("MATCH (c:Cell) RETURN count(c)") == size, migration.result()
