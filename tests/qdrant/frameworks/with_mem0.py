from mem0.vector_stores.qdrant import Qdrant
from qdrant_client import QdrantClient

from corpus import CONNECTION, TEXTS, VOCABULARY, embed

store = Qdrant("m0", len(VOCABULARY), client=QdrantClient(**CONNECTION))


def found(text, **options):
    return [hit.payload["data"] for hit in store.search(text, embed(text), **options)]


ids = list(range(len(TEXTS)))
payloads = [{"data": text, "user_id": metadata["animal"]} for text, metadata in TEXTS.items()]
store.insert([embed(text) for text in TEXTS], payloads, ids)
assert found("bees honey")[:2] == ["bees make honey", "bees love honey honey"]
assert found("bees", filters={"user_id": "ant"}) == ["ants cut leaves"]
store.update(0, embed("queen"), {"data": "queen", "user_id": "bee"})
assert found("queen")[0] == store.get(0).payload["data"] == "queen"
store.delete(3)
assert found("ants", filters={"user_id": "ant"}) == []
