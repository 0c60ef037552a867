from haystack import Document
from haystack.dataclasses import SparseEmbedding
from haystack.document_stores.types import DuplicatePolicy
from haystack.utils import Secret
from haystack_integrations.components.retrievers.qdrant import QdrantEmbeddingRetriever, QdrantHybridRetriever
from haystack_integrations.document_stores.qdrant import QdrantDocumentStore

from corpus import CONNECTION, TEXTS, VOCABULARY, embed, word_counts

key = CONNECTION.pop("api_key", None)
store = QdrantDocumentStore(
    index="hs", embedding_dim=len(VOCABULARY), api_key=key and Secret.from_token(key), **CONNECTION
)


def found(text, **options):
    return [one.content for one in QdrantEmbeddingRetriever(store).run(embed(text), **options)["documents"]]


documents = [Document(content=text, meta=metadata, embedding=embed(text)) for text, metadata in TEXTS.items()]
assert store.write_documents(documents) == 4 and store.write_documents(documents, DuplicatePolicy.SKIP) == 0
assert found("bees honey", top_k=2) == ["bees make honey", "bees love honey honey"]
recent = {"field": "meta.year", "operator": ">=", "value": 2022}
assert found("bees honey", filters=recent) == ["bees make wax", "ants cut leaves"]
assert found("bees honey", group_by="meta.animal", group_size=1) == ["bees make honey", "ants cut leaves"]
store.delete_documents([documents[0].id])
assert store.count_documents() == 3 and len(store.filter_documents(recent)) == 2

store = QdrantDocumentStore(
    index="hybrid",
    embedding_dim=len(VOCABULARY),
    use_sparse_embeddings=True,
    sparse_idf=True,
    api_key=key and Secret.from_token(key),
    **CONNECTION,
)
embedded = [Document(content=t, embedding=embed(t), sparse_embedding=SparseEmbedding(*word_counts(t))) for t in TEXTS]
assert store.write_documents([*embedded, Document(content="not embedded yet")]) == store.count_documents() == 5
both = QdrantHybridRetriever(store).run(embed("wax"), SparseEmbedding(*word_counts("wax")))["documents"]
assert (both[0].content, len(both)) == ("bees make wax", 4), both
