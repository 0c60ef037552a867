"""Random collections, writes, filters and queries get the same answers as from the local mode of Qdrant's client."""

import copy

import pytest

from python_clients import qdrant_client
from random_requests import ID_COUNT, RandomRequests

QUERIES = [
    "nearest",
    "average_vector",
    "best_score",
    "sum_scores",
    "discover",
    "context",
    "feedback",
    "mmr",
    "rrf",
    "dbsf",
    "formula",
]


def close(value):
    return pytest.approx(value, rel=2e-4, abs=2e-5)


class Pair:
    """A collection in a node, and its twin in local mode."""

    def __init__(self, node, seed, distance):
        self.sdk = sdk = qdrant_client()
        self.random = RandomRequests(seed)
        self.waggle = sdk.QdrantClient(url=f"http://127.0.0.1:{node.port}", prefix="qdrant", check_compatibility=False)
        self.local = sdk.QdrantClient(":memory:")
        self.waggle.delete_collection("docs")
        vectors = sdk.models.VectorParams(size=self.random.dimension, distance=distance)
        self.both("create_collection", vectors_config=vectors, shard_number=1 + seed % 3)
        self.write({"upsert": {"points": self.random.points(ID_COUNT - 10)}})

    def both(self, method, **arguments):
        # Local mode changes some of its arguments.
        return [getattr(one, method)("docs", **copy.deepcopy(arguments)) for one in (self.waggle, self.local)]

    def write(self, operation):
        operations = self.sdk.models.UpdateOperations(operations=[operation]).operations
        self.both("batch_update_points", update_operations=operations)
        ours, theirs = ({p.id: p for p in page} for page, _ in self.both("scroll", limit=ID_COUNT, with_vectors=True))
        assert {id_: p.payload for id_, p in ours.items()} == {id_: p.payload for id_, p in theirs.items()}, operation
        assert all(p.vector == close(theirs[id_].vector) for id_, p in ours.items()), operation
        self.random.stored = list(ours)

    def filter(self):
        return self.sdk.models.Filter(**self.random.filter())

    def check_reads(self):
        accept = self.filter()
        ours, theirs = ({p.id for p in page} for page, _ in self.both("scroll", scroll_filter=accept, limit=ID_COUNT))
        assert ours == theirs, accept
        assert self.waggle.count("docs", count_filter=accept).count == len(theirs), accept
        ours, theirs = self.both("facet", key="tags", facet_filter=accept)
        assert ours == theirs, accept

    def check_query(self, kind):
        rng = self.random.rng
        asked = self.sdk.models.QueryRequest(**self.random.query(kind))
        arguments = {"query": asked.query, "prefetch": asked.prefetch, "limit": rng.randint(1, 10)}
        # Local mode applies an outer filter after its prefetches, and Qdrant's server inside them.
        if not asked.prefetch and rng.random() < 0.5:
            arguments["query_filter"] = self.filter()
        ours, theirs = (found.points for found in self.both("query_points", **arguments))
        if kind == "mmr":
            assert [(p.id, p.score) for p in ours] == [(p.id, close(p.score)) for p in theirs], arguments
            return len(ours)
        everything = self.local.query_points("docs", **copy.deepcopy({**arguments, "limit": ID_COUNT})).points
        if kind == "feedback":  # under Euclid, local mode puts the worst first, unlike Qdrant's server
            theirs = sorted(everything, key=lambda p: -p.score)[: arguments["limit"]]
        assert [p.score for p in ours] == close([p.score for p in theirs]), arguments
        # Points with one score may come in any order.
        scores = {p.id: p.score for p in everything}
        assert [p.score for p in ours] == close([scores.get(p.id) for p in ours]), arguments
        assert len({p.id for p in ours}) == len(ours)
        return len(ours)

    def check_matrix(self):
        # Local mode cannot sort integers and UUIDs together.
        integers = [one for one in self.random.stored if isinstance(one, int)]
        accept = self.sdk.models.Filter(must=[{"has_id": self.random.rng.sample(integers, 12)}])
        ours, theirs = self.both("search_matrix_pairs", query_filter=accept, sample=20, limit=3)
        assert {(p.a, p.b): p.score for p in ours.pairs} == close({(p.a, p.b): p.score for p in theirs.pairs})
        assert len(ours.pairs) == 12 * 3


def compare(node, seed, distance):
    # Local mode fuses Euclidean distances as if they were scores, and so puts the farthest first.
    kinds = [kind for kind in QUERIES if (kind, distance) != ("dbsf", "Euclid")]
    pair, hits = Pair(node, seed, distance), dict.fromkeys(kinds, 0)
    for _ in range(6):
        pair.write(pair.random.write())
        for _ in range(4):
            pair.check_reads()
        for kind in kinds:
            hits[kind] += pair.check_query(kind)
    pair.check_matrix()
    assert all(hits.values()), hits


@pytest.mark.parametrize("seed, distance", list(enumerate(["Cosine", "Dot", "Euclid"])))
def test_answers_agree(module_node, seed, distance):
    compare(module_node, seed, distance)


@pytest.mark.full
@pytest.mark.parametrize("distance", ["Cosine", "Dot", "Euclid"])
@pytest.mark.parametrize("seed", range(3, 11))
def test_answers_agree_for_more_seeds(module_node, seed, distance):
    compare(module_node, seed, distance)
