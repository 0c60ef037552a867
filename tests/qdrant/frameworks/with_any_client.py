"""One session that every release of qdrant-client since 1.9 can run. Arguments: the release, and connections."""

import importlib.metadata
import json
import sys

from qdrant_client import QdrantClient
from qdrant_client import models as m

UUID = "6f1c2f0e-8d1b-4c57-9d0a-3b1f5a7c9e21"
EVEN = m.Filter(must=[m.FieldCondition(key="kind", match=m.MatchValue(value="even"))])


def vectors(n):
    return {"image": [float(n), 1.0], "words": m.SparseVector(indices=[n, 100], values=[2.0, 0.5])}


def searches(client):
    """Each way to search that the release has, for the two nearest points of even kind."""
    options = {"query_filter": EVEN, "limit": 2}
    if hasattr(client, "search"):
        yield client.search("docs", ("image", [1.0, 0.0]), **options)
    if hasattr(client, "query_points"):
        yield client.query_points("docs", [1.0, 0.0], using="image", **options).points


def create(client):
    client.create_collection(
        "docs",
        {"image": m.VectorParams(size=2, distance=m.Distance.DOT)},
        sparse_vectors_config={"words": m.SparseVectorParams()},
        hnsw_config=m.HnswConfigDiff(m=24),
        optimizers_config=m.OptimizersConfigDiff(indexing_threshold=0),
        shard_number=2,
    )
    client.create_payload_index("docs", "kind", m.PayloadSchemaType.KEYWORD)
    points = [m.PointStruct(id=n, vector=vectors(n), payload={"kind": ["even", "odd"][n % 2]}) for n in range(1, 7)]
    client.upsert("docs", points)
    client.upload_points("docs", [m.PointStruct(id=UUID, vector=vectors(0), payload={"n": [1, None]})], wait=True)
    client.update_collection("docs", optimizers_config=m.OptimizersConfigDiff(indexing_threshold=500))
    info = client.get_collection("docs")
    assert (info.points_count, info.payload_schema["kind"].points, info.config.hnsw_config.m) == (7, 6, 24)
    assert (info.config.params.vectors["image"].size, info.config.optimizer_config.indexing_threshold) == (2, 500)
    assert client.collection_exists("docs") and [one.name for one in client.get_collections().collections] == ["docs"]


def read(client):
    assert {tuple((hit.id, hit.score) for hit in hits) for hits in searches(client)} == {((6, 6.0), (4, 4.0))}
    (point,) = client.retrieve("docs", [UUID], with_vectors=True)
    assert (point.payload, point.vector) == ({"n": [1, None]}, vectors(0)), point
    page, offset = client.scroll("docs", scroll_filter=EVEN, limit=2, with_vectors=True)
    assert ([one.vector for one in page], offset) == ([vectors(2), vectors(4)], 6)


def change(client):
    client.set_payload("docs", {"kind": "even"}, points=[1])
    client.delete("docs", m.FilterSelector(filter=EVEN))
    alias = m.CreateAlias(collection_name="docs", alias_name="now")
    client.update_collection_aliases([m.CreateAliasOperation(create_alias=alias)])
    assert client.count("now").count == 3
    snapshot = client.create_snapshot("docs")
    assert [one.name for one in client.list_snapshots("docs")] == [snapshot.name]
    assert client.delete_collection("docs") and not client.collection_exists("docs")
    # As in Qdrant, a snapshot outlives its collection.
    assert [one.name for one in client.list_snapshots("docs")] == [snapshot.name]
    assert client.delete_snapshot("docs", snapshot.name)


assert importlib.metadata.version("qdrant-client").startswith(sys.argv[1] + ".")
for connection in sys.argv[2:]:
    print(connection)
    for step in (create, read, change):
        step(QdrantClient(**json.loads(connection)))
