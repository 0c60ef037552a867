"""Vector indexes against NumPy, and /knn_traverse."""

from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest

from cypher_client import outcome
from graph_tenants import eventually

DIMENSIONS, K = 16, 10
SEARCH = "CALL db.index.vector.queryNodes('scents', $k, $vector) YIELD node, score RETURN node.n, score"
PUT = "UNWIND $rows AS row MERGE (b:Bee {n: row[0]}) SET b.scent = row[1]"


class Scents:
    """Bees with vectors, in a graph and in NumPy."""

    def __init__(self, graph, similarity):
        self.graph, self.similarity, self.vectors = graph, similarity, {}
        self.random = np.random.default_rng(1)
        graph.run("CREATE CONSTRAINT IF NOT EXISTS FOR (b:Bee) REQUIRE b.n IS UNIQUE")

    def create_index(self):
        config = f"`vector.dimensions`: {DIMENSIONS}, `vector.similarity_function`: '{self.similarity}'"
        self.graph.run(f"CREATE VECTOR INDEX scents FOR (b:Bee) ON (b.scent) OPTIONS {{indexConfig: {{{config}}}}}")

    def draw(self):
        return self.random.normal(size=DIMENSIONS) * self.random.uniform(0.5, 2)

    def put(self, numbers):
        for first in range(0, len(numbers), 2000):
            drawn = {n: self.draw() for n in numbers[first : first + 2000]}
            self.graph.rows(PUT, rows=[[n, vector.tolist()] for n, vector in drawn.items()])
            self.vectors |= drawn

    def remove(self, numbers, clause):
        self.graph.rows(f"UNWIND $numbers AS n MATCH (b:Bee {{n: n}}) {clause}", numbers=list(numbers))
        for n in numbers:
            del self.vectors[n]

    def scores(self, query):
        matrix = np.array(list(self.vectors.values()))
        if self.similarity == "cosine":
            scores = (1 + matrix @ query / np.linalg.norm(matrix, axis=1) / np.linalg.norm(query)) / 2
        else:
            scores = 1 / (1 + ((matrix - query) ** 2).sum(axis=1))
        return dict(zip(self.vectors, scores.tolist(), strict=True))

    def check(self, recall, near=()):
        """Scores are exact and sorted, whatever the recall."""
        queries, hits = [*near, *(self.draw() for _ in range(10))], 0
        for query in queries:
            found, truth = self.graph.rows(SEARCH, k=K, vector=query.tolist()), self.scores(query)
            assert len(dict(found)) == K and dict(found).keys() <= truth.keys()
            assert [score for _, score in found] == pytest.approx(
                sorted((truth[n] for n, _ in found), reverse=True), abs=1e-12
            )
            hits += len(dict(found).keys() & sorted(truth, key=truth.get)[-K:])
        assert hits >= recall * K * len(queries)

    def churn_and_check(self, recall):
        self.check(recall)
        former = [self.vectors[n] for n in range(0, 100, 10)]
        self.put(range(20))
        self.remove(range(20, 40), "DETACH DELETE b")
        self.remove(range(40, 60), "REMOVE b:Bee")
        self.remove(range(60, 80), "REMOVE b.scent")
        self.remove(range(80, 90), "SET b.scent = [1.0]")
        self.remove(range(90, 100), "SET b.scent = 'none'")
        self.check(recall, former + [self.vectors[n] for n in range(5)])

    def check_in_a_transaction(self, recall):
        """A transaction finds its own changes, and an older one its snapshot."""
        outside, before = self.graph, dict(self.vectors)
        near = [before[n] for n in range(100, 106)]
        older = outside.begin("MATCH (b:Bee) RETURN count(b)")
        writer = self.graph = outside.begin()
        self.put([100, 101, -1, -2])
        self.remove([102, 103], "DELETE b")
        after = self.vectors
        near += [after[n] for n in (100, 101, -1, -2)]

        def check(graph, vectors):
            self.graph, self.vectors = graph, vectors
            self.check(recall, near)
            for n in vectors.keys() & {100, 101, 102, 103, -1, -2}:
                assert graph.rows(SEARCH, k=K, vector=vectors[n].tolist())[0][0] == n

        check(writer, after)
        check(outside, before)
        assert writer.commit().status == 200
        check(older, before)
        check(outside, after)
        assert older.rollback().status == 200


@pytest.mark.parametrize(("similarity", "index_first"), [("cosine", True), ("euclidean", False)])
def test_a_small_index_is_exact(world, graph, similarity, index_first):
    scents = Scents(graph, similarity)
    if index_first:
        scents.create_index()
    scents.put(range(300))
    if not index_first:
        scents.create_index()
    scents.churn_and_check(recall=1)
    scents.check_in_a_transaction(recall=1)
    world.hibernate("acme")
    scents.check(recall=1)
    assert len(graph.rows(SEARCH, k=5000, vector=scents.draw().tolist())) == len(scents.vectors)


@pytest.mark.full
@pytest.mark.parametrize("similarity", ["cosine", "euclidean"])
@pytest.mark.parametrize("index_first", [True, False])
def test_an_index_with_an_hnsw_segment(start_world, similarity, index_first):
    world = start_world()
    scents = Scents(world.graph("acme"), similarity)
    if index_first:
        scents.create_index()
    scents.put(range(12_000))
    if not index_first:
        scents.create_index()
    scents.check(recall=0.95)
    folder = world.node.data_dir / world.users["acme"]
    eventually(lambda: [file for file in folder.rglob("*") if file.is_file() and file.suffix != ".tmp"])
    scents.churn_and_check(recall=0.95)
    scents.check_in_a_transaction(recall=0.95)
    world.crash()
    scents.graph = world.graph("acme")
    scents.check(recall=0.95)
    # An index of the same name with the other similarity has nothing of the old one.
    scents.graph.run("DROP INDEX scents")
    scents.put(range(200, 400))
    scents.similarity = "cosine" if similarity == "euclidean" else "euclidean"
    scents.create_index()
    scents.check(recall=0.95, near=[scents.vectors[n] for n in range(200, 205)])


@pytest.mark.full
def test_an_index_that_is_created_during_writes(world, graph):
    scents, creator = Scents(graph, "cosine"), Scents(world.graph("acme"), "cosine")
    scents.put(range(12_000))
    with ThreadPoolExecutor(1) as pool:
        creating, changed = pool.submit(creator.create_index), []
        while not creating.done() or not changed:
            changed += [len(changed), 11_999 - len(changed)]
            scents.put(changed[-2:])
    creating.result()
    scents.check(recall=0.95, near=[scents.vectors[n] for n in changed[:20]])
    for n in changed[:200]:
        assert graph.rows(SEARCH, k=K, vector=scents.vectors[n].tolist())[0][0] == n


@pytest.fixture
def meadow(graph):
    graph.client.ok(
        "POST", "/schema/indexes", {"label": "Bee", "properties": ["scent"], "type": "vector", "dimensions": 2}
    )
    graph.run(
        """CREATE (a:Bee {name: 'a', scent: [1.0, 0.0]}), (b:Bee {name: 'b', scent: [3.0, 4.0]}),
        (c:Bee {name: 'c', scent: [0.0, 2.0]}), (:Wasp {scent: [1.0, 0.0]}),
        (a)-[:VISITS]->(:Flower {name: 'clover', height: 1}), (b)-[:VISITS]->(:Flower {name: 'rose', height: 9}),
        (b)-[:VISITS]->(:Pond {name: 'pond'}), (c)-[:VISITS]->(:Flower {name: 'far', height: 5})"""
    )
    return graph


def traverse(graph, **more):
    return graph.client.post("/knn_traverse", {"label": "Bee", "vector": [2, 0], "k": 2, **more})


def test_a_search_and_a_traversal_in_one_query(meadow):
    query = """CALL vector.knn('Bee', [2, 0], 2) YIELD node, score MATCH (node)-[:VISITS]->(f:Flower)
        RETURN f.name, score, vector.similarity.cosine(node.scent, [2, 0]) ORDER BY score DESC"""
    assert meadow.rows(query) == [["clover", 1, 1], ["rose", pytest.approx(0.6), pytest.approx(0.8)]]
    fresh = """CREATE (:Bee {name: 'new', scent: [-1, 0]}) WITH 1 AS x
        CALL vector.knn('Bee', [-1, 0], 1) YIELD node RETURN node.name"""
    assert meadow.value(fresh) == "new"


def test_knn_traverse(meadow):
    plain = traverse(meadow).json()
    assert [(r["node"]["properties"]["name"], r["node"]["labels"]) for r in plain["results"]] == [
        ("a", ["Bee"]),
        ("b", ["Bee"]),
    ]
    assert [(n["id"], n["score"]) for n in plain["nodes"]] == [(r["node"]["id"], r["score"]) for r in plain["results"]]
    assert [n["score"] for n in plain["nodes"]] == pytest.approx([1, 0.6]) and plain["result_count"] == 2
    assert all(plain[f"{step}_time_ms"] >= 0 for step in ("execution", "knn", "expand", "filter"))

    def flowers(**more):
        response = traverse(meadow, expand=["(n)-[:VISITS]->(m:Flower)"], **more)
        assert response.status == 200, response
        return [result["m"]["properties"]["name"] for result in response.json()["results"]]

    assert flowers() == ["clover", "rose"]
    assert flowers(where="m.height > 2") == ["rose"]
    assert flowers(order_by="m.height DESC", k=3) == ["rose", "far", "clover"]
    assert flowers(limit=1) == ["clover"]
    by_type = traverse(meadow, expand=["VISITS"]).text
    assert all(name in by_type for name in ("clover", "rose", "pond")) and "far" not in by_type
    projected = traverse(meadow, expand=["(n)-[:VISITS]->(m:Flower)"], **{"return": ["m.name AS flower"]}).json()
    assert [result["flower"] for result in projected["results"]] == ["clover", "rose"]


def test_knn_traverse_refuses(meadow):
    assert outcome(traverse(meadow, label="Wasp")) == (404, "INDEX_NOT_FOUND")
    assert outcome(traverse(meadow, label="Bee', [1, 0], 1) //")) == (404, "INDEX_NOT_FOUND")
    for wrong in (
        *({"vector": vector} for vector in ([1], [1, 2, 3], [], [0, 0], ["a", "b"], [1, None], None)),
        *({"k": k} for k in (0, -1, 1.5, "2")),
        *({"limit": -1}, {"expand": [3]}, {"expand": ["(n)-["]}, {"where": "absent.x ="}, {"order_by": ")"}),
    ):
        assert traverse(meadow, **wrong).status == 400, wrong
