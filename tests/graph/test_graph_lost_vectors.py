"""A graph's records hold its short vectors too, so damage to their index loses nothing."""

import pytest

from cluster_nodes import Cluster
from cypher_client import Cypher
from lost_vectors import compact, health, lose_two
from operator_commands import doctor, wagglectl
from shared_vectors import links, random_rows

INDEX = (
    "CREATE VECTOR INDEX scents FOR (b:Bee) ON (b.scent)"
    " OPTIONS {indexConfig: {`vector.dimensions`: 32, `vector.similarity_function`: 'euclidean'}}"
)
NEAREST = "CALL db.index.vector.queryNodes('scents', 1, $vector) YIELD node RETURN node.n, node.scent"


@pytest.mark.full
@pytest.mark.parametrize("remedy", ["index", "backup"])
def test_the_graph_is_served_and_repaired(make_node, remedy):
    node = make_node().start()
    client, graph = node.client(), Cypher(node.client())
    rows = {n: row[:32] for n, row in random_rows(count=12_000).items()}
    graph.run(INDEX)
    graph.rows(
        "UNWIND $rows AS r CREATE (:Bee {n: r[0], scent: r[1]})", rows=[[n, v.tolist()] for n, v in rows.items()]
    )
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "a", "vector": [1, 2]}]})
    complete = client.ok("POST", "/hub/backups", {"name": "complete", "format": "native"})["backup"]
    Cluster.wait_until(node.segment_files)
    Cluster.wait_until(lambda: compact(client) or links(node))
    node.stop()
    lost = lose_two(links(node)[0], rows)
    client, graph = node.start().client(), Cypher(node.client())

    def check():
        for n in lost:
            assert Cypher(node.client()).rows(NEAREST, vector=rows[n].tolist()) == [[n, rows[n].tolist()]]

    check()
    graph.run("CREATE (:Hive)")
    assert any("--overwrite --collections :graph" in found["remedy"] for found in doctor(node, "", "damage"))
    made = wagglectl(node, "", "backup", "create", "rest", "--skip-lost")
    assert made.returncode == 0 and "the whole graph was left out" in made.stderr, made
    rest = client.ok("GET", "/hub/backups")["backups"][0]
    assert (rest["collections"], rest["vector_count"]) == (["docs"], 1) and rest["lost_points"][":graph"] > len(rows)
    assert wagglectl(node, "", "backup", "drill", rest["id"]).returncode == 0
    only_graph = wagglectl(node, "", "backup", "create", "none", "--skip-lost", "--collections", ":graph")
    assert only_graph.returncode == 1 and "restore a backup" in only_graph.stderr

    if remedy == "index":
        graph.run("DROP INDEX scents")
        graph.run(INDEX)
    else:
        done = wagglectl(node, "", "backup", "restore", complete["id"], "--overwrite", "--collections", ":graph")
        assert done.returncode == 0, done
    Cluster.wait_until(lambda: health(client) == "healthy")
    assert ":graph" in client.ok("POST", "/hub/backups", {"name": "all", "format": "native"})["backup"]["collections"]
    node.restart()
    check()
    assert doctor(node, "", "damage") == []
