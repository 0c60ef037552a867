from qdrant_client import QdrantClient, models

from corpus import CONNECTION, TEXTS, VOCABULARY, embed, word_counts

client = QdrantClient(**CONNECTION)
cosine = {"size": len(VOCABULARY), "distance": "Cosine"}
max_sim = models.MultiVectorConfig(comparator="max_sim")
client.create_collection(
    "qc",
    {"dense": models.VectorParams(**cosine), "tokens": models.VectorParams(**cosine, multivector_config=max_sim)},
    {"words": models.SparseVectorParams(modifier="idf")},
)
client.create_payload_index("qc", "year", "integer")


def vectors(text):
    indices, values = word_counts(text)
    words = models.SparseVector(indices=indices, values=values)
    return {"dense": embed(text), "tokens": [embed(word) for word in text.split()], "words": words}


def found(query, **options):
    return [hit.id for hit in client.query_points("qc", query, **options).points]


client.upsert("qc", [models.PointStruct(id=n, vector=vectors(t), payload=TEXTS[t]) for n, t in enumerate(TEXTS)])
assert found(embed("bees honey"), using="dense", limit=2) == [0, 1]
assert found(vectors("honey")["words"], using="words") == [1, 0]
assert found(vectors("ants leaves")["tokens"], using="tokens", limit=1) == [3]
both = [models.Prefetch(query=vectors(t)[n], using=n, limit=1) for t, n in (("ants", "dense"), ("wax", "words"))]
assert sorted(found(models.FusionQuery(fusion="rrf"), prefetch=both)) == [2, 3]
recent = models.Filter(must=[models.FieldCondition(key="year", range=models.Range(gte=2022))])
assert found(embed("bees"), using="dense", query_filter=recent) == [2, 3]
client.delete_vectors("qc", ["words"], [1])
client.set_payload("qc", {"year": 2024}, [1])
(changed,) = client.retrieve("qc", [1], with_vectors=True)
assert (changed.vector.keys(), changed.payload["year"]) == ({"dense", "tokens"}, 2024), changed
client.delete("qc", [3])
assert [point.id for point in client.scroll("qc", recent)[0]] == [1, 2]
