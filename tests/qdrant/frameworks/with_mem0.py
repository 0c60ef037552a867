import os

from mem0 import Memory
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

openai = {"api_key": "unused", "openai_base_url": os.environ["OPENAI_BASE_URL"]}
qdrant = {"url": f"{CONNECTION['url']}/{CONNECTION['prefix']}", "api_key": CONNECTION["api_key"]}
config = {
    "vector_store": {"provider": "qdrant", "config": {"embedding_model_dims": 64, **qdrant}},
    "embedder": {"provider": "openai", "config": {"embedding_dims": 64, **openai}},
    "llm": {"provider": "openai", "config": openai},
}
memory = Memory.from_config(config)


def remembered(text, user):
    return [one["memory"] for one in memory.search(text, filters={"user_id": user})["results"]]


added = [memory.add(text, user_id=about["animal"], infer=False)["results"][0]["id"] for text, about in TEXTS.items()]
assert remembered("wax", "bee")[0] == "bees make wax"
assert remembered("bees make wax leaves", "ant") == ["ants cut leaves"]
memory.update(added[0], "the queen lays eggs")
memory.delete(added[3])
memory = Memory.from_config(config)  # finds its collection
assert remembered("queen", "bee")[0] == "the queen lays eggs"
assert [len(memory.get_all(filters={"user_id": user})["results"]) for user in ("bee", "ant")] == [3, 0]
