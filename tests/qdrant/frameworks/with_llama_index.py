from llama_index.core.schema import TextNode
from llama_index.core.vector_stores import MetadataFilter, MetadataFilters, VectorStoreQuery
from llama_index.vector_stores.qdrant import QdrantVectorStore
from qdrant_client import QdrantClient

from corpus import CONNECTION, TEXTS, embed, word_counts

store = QdrantVectorStore("li", client=QdrantClient(**CONNECTION))


def found(text, **options):
    return [node.text for node in store.query(VectorStoreQuery(query_embedding=embed(text), **options)).nodes]


ids = store.add([TextNode(text=text, metadata=metadata, embedding=embed(text)) for text, metadata in TEXTS.items()])
assert found("bees honey", similarity_top_k=2) == ["bees make honey", "bees love honey honey"]
recent = MetadataFilters(filters=[MetadataFilter(key="year", value=2022, operator=">=")])
assert found("bees honey", similarity_top_k=9, filters=recent) == ["bees make wax", "ants cut leaves"]
store.delete_nodes(ids[:1])
assert found("bees honey") == ["bees love honey honey"] and len(store.get_nodes(ids)) == 3


def sparse(texts):
    return tuple(map(list, zip(*map(word_counts, texts), strict=True)))


store = QdrantVectorStore(
    "hybrid", client=QdrantClient(**CONNECTION), enable_hybrid=True, sparse_doc_fn=sparse, sparse_query_fn=sparse
)
store.add([TextNode(text=text, embedding=embed(text)) for text in TEXTS])
assert found("ants", query_str="wax", mode="sparse") == ["bees make wax"]
both = found("ants", query_str="wax", mode="hybrid", similarity_top_k=1, sparse_top_k=1, hybrid_top_k=2)
assert sorted(both) == ["ants cut leaves", "bees make wax"], both
