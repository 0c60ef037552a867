"""Queries by named dense, sparse and multi-vectors get the same answers as from the local mode of Qdrant's client."""

import copy

import numpy as np
import pytest

from ports import free_port
from python_clients import qdrant_client
from vector_oracle import random_vector

# Local mode stores every number as float32, so only the shapes of the oracle's vectors are borrowed.
SHAPES = {"": "", "other": "half", "tokens": "tokens", "plain": "plain", "words": "words"}


def queries(m, rng, name):
    def vector():
        made = random_vector(rng, SHAPES[name])
        return m.SparseVector(**made) if isinstance(made, dict) else made

    yield {"query": vector()}
    yield {"query": 0}
    yield {"query": vector(), "query_filter": m.Filter(must_not=[m.HasVectorCondition(has_vector="other")])}
    yield {"query": vector(), "prefetch": m.Prefetch(query=random_vector(rng, ""), limit=30)}
    if name in ("", "other", "plain"):
        yield {"query": m.RecommendQuery(recommend=m.RecommendInput(positive=[0, vector()], negative=[vector()]))}
    if name in ("", "other", "tokens"):
        examples = m.RecommendInput(positive=[0, vector()], negative=[vector()], strategy="best_score")
        yield {"query": m.RecommendQuery(recommend=examples)}
    if name == "words":
        for strategy in ("best_score", "sum_scores"):
            examples = m.RecommendInput(positive=[0, vector()], negative=[vector()], strategy=strategy)
            yield {"query": m.RecommendQuery(recommend=examples)}
        pair = m.ContextPair(positive=vector(), negative=vector())
        yield {"query": m.DiscoverQuery(discover=m.DiscoverInput(target=vector(), context=[pair]))}


@pytest.mark.parametrize(
    ("distance", "grpc"), [("Cosine", False), ("Manhattan", False), ("Dot", True), ("Euclid", True)]
)
def test_the_same_answers(make_node, distance, grpc):
    port, sdk = free_port(), qdrant_client()
    node = make_node(settings={"qdrant.grpc_listen": f"127.0.0.1:{port}"}).start()
    m, rng = sdk.models, np.random.default_rng(len(distance))
    address = {"url": f"http://127.0.0.1:{node.port}", "prefix": "qdrant", "grpc_port": port}
    waggle = sdk.QdrantClient(**address, prefer_grpc=grpc, check_compatibility=False)
    local = sdk.QdrantClient(":memory:")

    def both(method, **arguments):
        return [getattr(client, method)("docs", **copy.deepcopy(arguments)) for client in (waggle, local)]

    multi = m.MultiVectorConfig(comparator="max_sim")
    dense = {"": (8, None), "other": (6, None), "tokens": (4, multi)}
    both(
        "create_collection",
        vectors_config={
            n: m.VectorParams(size=s, distance=distance, multivector_config=c) for n, (s, c) in dense.items()
        },
        sparse_vectors_config={"plain": m.SparseVectorParams(), "words": m.SparseVectorParams(modifier="idf")},
    )

    # Local mode counts all points for IDF, and Qdrant's server those that have the vector. It cannot search
    # while a point lacks its multivector.
    def kept(i, name):
        return i == 0 or name in ("words", "tokens") or rng.random() < 0.7

    points = [
        {"id": i, "vector": {n: random_vector(rng, s) for n, s in SHAPES.items() if kept(i, n)}} for i in range(80)
    ]
    both("upsert", points=[m.PointStruct(**point) for point in points])
    both("delete_vectors", vectors=["", "plain"], points=[5, 6])
    for name in SHAPES:
        for arguments in queries(m, rng, name):
            ours, theirs = (found.points for found in both("query_points", using=name, limit=5, **arguments))
            assert [p.score for p in ours] == pytest.approx([p.score for p in theirs], rel=2e-4, abs=2e-5), arguments
            # A discovery gives one score to all points that share no index with its target.
            tied = ours[-1].score if isinstance(arguments["query"], m.DiscoverQuery) else None
            ranked = sum(tied is None or p.score != tied for p in ours)
            assert [p.id for p in ours[:ranked]] == [p.id for p in theirs[:ranked]], arguments
    ours, theirs = both("retrieve", ids=[0], with_vectors=True)
    assert ours[0].vector["plain"].indices == theirs[0].vector["plain"].indices
    np.testing.assert_allclose(ours[0].vector["tokens"], theirs[0].vector["tokens"], rtol=1e-5)


@pytest.mark.parametrize("settings", [{}, {"wal_config": {"wal_segments_ahead": 2}}])
def test_the_client_migrates_a_collection_out(api, module_node, settings):
    api.ok("PUT", "/collections/docs", {"vectors": {"size": 1, "distance": "Dot"}, **settings})
    api.upsert((1, [2], {"n": 1}))
    sdk = qdrant_client()
    waggle = sdk.QdrantClient(url=f"http://127.0.0.1:{module_node.port}", prefix="qdrant", check_compatibility=False)
    local = sdk.QdrantClient(":memory:")
    waggle.migrate(local, ["docs"])
    assert [(p.vector, p.payload) for p in local.retrieve("docs", [1], with_vectors=True)] == [([2], {"n": 1})]
