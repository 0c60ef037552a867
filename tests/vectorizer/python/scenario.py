"""Usage: scenario.py BASE_URL [API_KEY]. Drives an empty tenant through Vectorizer's Python SDK."""

import asyncio
import sys

import exceptions
import models
from vectorizer import VectorizerClient

TEXTS = [
    {"id": "bees", "text": "bees make honey", "metadata": {"kind": "insect", "file_path": "a.md"}},
    {"id": "bears", "text": "bears steal honey from hives", "metadata": {"kind": "mammal", "file_path": "b.md"}},
    {"id": "ants", "text": "ants dig tunnels", "metadata": {"kind": "insect", "file_path": "b.md"}},
]


def ids(hits):
    return [hit["id"] for hit in hits]


async def collections(client):
    assert (await client.health_check())["status"] == "healthy"
    assert await client.list_collections() == []
    made = await client.create_collection("notes", dimension=384, description="field notes")
    assert (made.name, made.dimension, made.metric, made.vector_count) == ("notes", 384, "Cosine", 0)
    assert (await client.create_collection("points", 2, "dot_product")).metric == "DotProduct"
    assert [(one.name, one.dimension) for one in await client.list_collections()] == [("notes", 384), ("points", 2)]


async def texts(client):
    assert (await client.insert_text_batch("notes", TEXTS[:2]))["inserted"] == 2
    assert (await client.insert_text("notes", "ants", TEXTS[2]["text"], TEXTS[2]["metadata"]))["vector_ids"] == ["ants"]
    assert (await client.get_collection_info("notes")).vector_count == 3
    assert len((await client.embed_text("honey"))["embedding"]) == 512


async def searches(client):
    assert ids((await client.search_vectors("notes", "honey"))["results"]) == ["bees", "bears"]
    assert ids((await client.search_vectors("notes", "honey", filter={"kind": "mammal"}))["results"]) == ["bears"]
    assert sorted(ids((await client.search_by_file("notes", "b.md"))["results"])) == ["ants", "bears"]
    one = {"collection": "notes", "query": "bees honey"}
    semantic = models.SemanticSearchRequest(**one, similarity_threshold=0.5, cross_encoder_reranking=False)
    found = await client.semantic_search(semantic)
    assert (found.collection, [hit["content"] for hit in found.results]) == ("notes", ["bees make honey"])
    found = await client.contextual_search(models.ContextualSearchRequest(**one, context_filters={"kind": "mammal"}))
    assert ids(found.results) == ["bears"]
    found = await client.intelligent_search(models.IntelligentSearchRequest(query="tunnels", collections=None))
    assert (ids(found.results), found.collections_searched) == (["ants"], ["notes"])
    several = models.MultiCollectionSearchRequest(query="honey", collections=["notes", "points"])
    assert (await client.multi_collection_search(several)).results_per_collection == {"notes": 2, "points": 0}
    fusion = {"query_sparse": None, "alpha": 0.7, "algorithm": "rrf", "dense_k": 20, "sparse_k": 20, "final_k": 2}
    found = await client.hybrid_search(models.HybridSearchRequest(**one, **fusion))
    assert [hit.id for hit in found.results] == ["bees", "bears"]


async def vectors(client):
    raw = [models.RawVectorInsert(id="x", embedding=[1.0, 0.0], payload={"n": 1}, metadata=None)]
    assert (await client.insert_vectors("points", raw)).failed == 0
    await client.insert_texts("points", [models.Vector(id="y", data=[0.0, 1.0], metadata=None, public_key=None)])
    query = models.BatchSearchQuery(query=None, vector=[0.0, 2.0], limit=1, threshold=None)
    (found,) = await client.batch_search("points", [query])
    assert [(hit["id"], hit["score"]) for hit in found["results"]] == [("y", 2)]
    await client.update_vector("points", "x", models.UpdateVectorRequest(id="x", metadata={"n": 2}))
    assert (
        await client.batch_update("points", [models.VectorUpdate(id="x", vector=[3.0, 0.0], payload=None)])
    ).failed == 0
    stored = await client.get_vector_by_path("points", "x")
    assert (stored.data, stored.metadata) == ([3, 0], {"n": 2})
    stats = await client.get_stats()
    assert (stats.collections, stats.total_vectors) == (2, 5)
    await client.delete_vector("points", "x")
    report = await client.delete_vectors("points", ["x", "y"])
    assert (report.count, report.deleted, report.failed) == (2, 1, 1)
    assert (await client.list_vectors("points")).total == 0


async def deletion(client):
    assert await client.delete_collection("points")
    try:
        await client.get_collection_info("points")
    except exceptions.CollectionNotFoundError:
        return
    raise AssertionError("the deleted collection was described")


async def main(base_url, api_key=None):
    async with VectorizerClient(base_url=base_url, api_key=api_key, timeout=120) as client:
        for step in (collections, texts, searches, vectors, deletion):
            await step(client)
    print("passed")


asyncio.run(main(*sys.argv[1:]))
