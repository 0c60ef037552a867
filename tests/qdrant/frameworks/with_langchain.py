from langchain_core.embeddings import Embeddings
from langchain_qdrant import QdrantVectorStore
from qdrant_client import models

from corpus import CONNECTION, TEXTS, embed


class Counts(Embeddings):
    def embed_documents(self, texts):
        return [embed(text) for text in texts]

    def embed_query(self, text):
        return embed(text)


def texts(documents):
    return [document.page_content for document in documents]


store = QdrantVectorStore.from_texts(list(TEXTS), Counts(), list(TEXTS.values()), collection_name="lc", **CONNECTION)
assert texts(store.similarity_search("bees honey", k=2)) == ["bees make honey", "bees love honey honey"]
diverse = store.max_marginal_relevance_search("bees bees honey honey wax", k=2, fetch_k=3, lambda_mult=0.5)
assert texts(diverse) == ["bees make honey", "bees make wax"], diverse
ants = models.Filter(must=[models.FieldCondition(key="metadata.animal", match=models.MatchValue(value="ant"))])
(ant,) = store.similarity_search("bees", filter=ants)
assert ant.metadata["year"] == 2023 and texts(store.get_by_ids([ant.metadata["_id"]])) == ["ants cut leaves"]
store.delete([ant.metadata["_id"]])
reopened = QdrantVectorStore.from_existing_collection("lc", Counts(), **CONNECTION)
assert len(reopened.similarity_search("ants", k=9)) == 3
