from langchain_core.embeddings import Embeddings
from langchain_qdrant import QdrantVectorStore, RetrievalMode, SparseEmbeddings, SparseVector
from qdrant_client import models

from corpus import CONNECTION, TEXTS, embed, word_counts


class Counts(Embeddings):
    def embed_documents(self, texts):
        return [embed(text) for text in texts]

    def embed_query(self, text):
        return embed(text)


class Words(SparseEmbeddings):
    def embed_documents(self, texts):
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text):
        indices, values = word_counts(text)
        return SparseVector(indices=indices, values=values)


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

for mode, dense, hits in ((RetrievalMode.SPARSE, None, 1), (RetrievalMode.HYBRID, Counts(), 4)):
    store = QdrantVectorStore.from_texts(
        list(TEXTS), dense, sparse_embedding=Words(), retrieval_mode=mode, collection_name=mode.value, **CONNECTION
    )
    found = texts(store.similarity_search("wax", k=9))
    assert (found[0], len(found)) == ("bees make wax", hits), found
