"""A session of LlamaIndex's Neo4j stores. The environment has NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD."""

import os

from llama_index.core import PropertyGraphIndex, Settings
from llama_index.core.embeddings import BaseEmbedding
from llama_index.core.graph_stores.types import KG_NODES_KEY, KG_RELATIONS_KEY, ChunkNode, EntityNode, Relation
from llama_index.core.indices.property_graph import VectorContextRetriever
from llama_index.core.llms import MockLLM
from llama_index.core.schema import TextNode, TransformComponent
from llama_index.core.vector_stores.types import MetadataFilter, MetadataFilters, VectorStoreQuery
from llama_index.graph_stores.neo4j import Neo4jGraphStore, Neo4jPropertyGraphStore

from word_counts import DIMENSIONS, embed, is_score

LOGIN = {
    "url": os.environ["NEO4J_URI"],
    "username": os.environ["NEO4J_USERNAME"],
    "password": os.environ["NEO4J_PASSWORD"],
}
ENTITIES = {
    "Ada": ("Keeper", "bees honey", {"age": 41, "triplet_source_id": "note"}),
    "Bo": ("Keeper", "ants", {"age": 7}),
    "North": ("Hive", "honey honey honey", {"frames": [1, 2]}),
    "Clover": ("Plant", "bees wax", {"colour": "white"}),
}
KEEPS, TEACHES, VISITS = ("Ada", "KEEPS", "North"), ("Ada", "TEACHES", "Bo"), ("North", "VISITS", "Clover")


class Counts(BaseEmbedding):
    def _get_text_embedding(self, text):
        return embed(text)

    def _get_query_embedding(self, query):
        return embed(query)

    async def _aget_query_embedding(self, query):
        return embed(query)


class ThreeWords(TransformComponent):
    """Reads a text as subject, predicate and object."""

    def __call__(self, nodes, **_):
        for node in nodes:
            source, label, target = node.text.split()
            node.metadata[KG_NODES_KEY] = [EntityNode(name=name, label="Thing") for name in (source, target)]
            node.metadata[KG_RELATIONS_KEY] = [Relation(source_id=source, target_id=target, label=label.upper())]
        return nodes


def ids(nodes):
    return sorted(node.id for node in nodes)


def triples(triplets):
    return sorted((source.id, relation.label, target.id) for source, relation, target in triplets)


def nearest(store, text, count, *conditions, joined_by="and"):
    listed = [MetadataFilter(key=key, operator=operator, value=value) for key, operator, value in conditions]
    filters = MetadataFilters(filters=listed, condition=joined_by) if listed else None
    query = VectorStoreQuery(query_embedding=embed(text), similarity_top_k=count, filters=filters)
    nodes, scores = store.vector_query(query)
    for node, score in zip(nodes, scores, strict=True):
        assert "embedding" not in node.properties and node.label == ENTITIES[node.name][0], node
        assert is_score(score, text, ENTITIES[node.name][1]), (node, score)
    return [node.name for node in nodes]


def fill(store):
    chunk = ChunkNode(id_="note", text="Ada keeps bees.", embedding=embed("bees"), properties={"page": 3})
    entities = [
        EntityNode(name=name, label=label, embedding=embed(text), properties=properties)
        for name, (label, text, properties) in ENTITIES.items()
    ]
    store.upsert_nodes([chunk, *entities])
    store.upsert_relations(
        [
            Relation(source_id=source, label=label, target_id=target, properties={"since": year})
            for year, (source, label, target) in enumerate((KEEPS, TEACHES, VISITS), 2019)
        ]
    )


def upserts(store):
    for _ in range(2):
        fill(store)
        counts = store.structured_query("RETURN COUNT { () } AS nodes, COUNT { ()-->() } AS relationships")
        assert counts == [{"nodes": 5, "relationships": 4}], counts
    assert ids(store.get()) == ["Ada", "Bo", "Clover", "North", "note"]
    (chunk,) = store.get(ids=["note"])
    assert (chunk.text, chunk.properties) == ("Ada keeps bees.", {"page": 3}), chunk
    store.upsert_nodes([EntityNode(name="Bo", label="Keeper", properties={"age": 8, "unknown": None})])
    (bo,) = store.get(properties={"age": 8})
    assert bo.properties == {"name": "Bo", "age": 8}, bo
    stored = store.structured_query("MATCH (:Chunk)-[:MENTIONS]->(e) RETURN e.id AS id, e.embedding AS embedding")
    assert stored == [{"id": "Ada", "embedding": embed("bees honey")}], stored
    assert nearest(store, "ants", 1) == ["Bo"]


def traversals(store):
    fill(store)
    assert triples(store.get_triplets(entity_names=["North"])) == [KEEPS, VISITS]
    assert triples(store.get_triplets(properties={"age": 7})) == [TEACHES]
    ((ada, keeps, north),) = store.get_triplets(ids=["Ada"], relation_names=["KEEPS", "VISITS"])
    assert (ada.label, keeps.properties, north.label) == ("Keeper", {"since": 2019}, "Hive")
    assert north.properties == {"id": "North", "frames": [1, 2]}, north
    start = store.get(ids=["Bo"])
    for depth, expected in enumerate(([TEACHES], [KEEPS, TEACHES], [KEEPS, TEACHES, VISITS]), 1):
        assert triples(store.get_rel_map(start, depth=depth)) == expected, depth
    assert triples(store.get_rel_map(start, ignore_rels=["TEACHES"])) == [KEEPS]
    assert len(store.get_rel_map(start, depth=3, limit=2)) == 2


def vector_queries(store):
    assert nearest(store, "bees", 3) == []
    fill(store)
    assert nearest(store, "bees honey", 2) == ["Ada", "North"]
    assert nearest(store, "bees honey", 9) == ["Ada", "North", "Clover", "Bo"]
    assert nearest(store, "bees honey", 1, ("age", "<", 10)) == ["Bo"]
    assert nearest(store, "bees honey", 9, ("age", ">", 1), ("name", "!=", "Bo")) == ["Ada"]
    assert nearest(store, "bees honey", 9, ("name", "nin", ["Ada", "Bo"])) == ["North", "Clover"]
    assert nearest(store, "ants", 9, ("age", "==", 7), ("colour", "in", ["white"]), joined_by="or") == ["Bo", "Clover"]


def schema(store):
    fill(store)
    found = store.get_schema(refresh=True)
    types = {label: {p["property"]: p["type"] for p in listed} for label, listed in found["node_props"].items()}
    assert sorted(types) == ["Chunk", "Hive", "Keeper", "Plant"], types
    assert types["Hive"] == {"id": "STRING", "name": "STRING", "frames": "LIST", "embedding": "LIST"}, types
    assert [(p["property"], p["min"]) for p in found["rel_props"]["VISITS"]] == [("since", "2021")], found
    patterns = sorted(f"{one['start']} {one['type']} {one['end']}" for one in found["relationships"])
    expected = ["Chunk MENTIONS Keeper", "Hive VISITS Plant", "Keeper KEEPS Hive", "Keeper TEACHES Keeper"]
    assert patterns == expected, patterns
    assert sorted(c["labelsOrTypes"] for c in found["metadata"]["constraint"]) == [["__Entity__"], ["__Node__"]]
    with Neo4jPropertyGraphStore(**LOGIN, enhanced_schema=True) as enhanced:
        described = enhanced.get_schema_str()
    for line in (
        "`age`: INTEGER Min: 7, Max: 41",
        "`colour`: STRING Available options: ['white']",
        "`frames`: LIST Min Size: 2, Max Size: 2",
        f"`embedding`: LIST Min Size: {DIMENSIONS}, Max Size: {DIMENSIONS}",
        "`since: INTEGER` Min: 2019",
        "(:Keeper)-[:KEEPS]->(:Hive)",
    ):
        assert line in described, (line, described)


def deletes(store):
    fill(store)
    store.delete(relation_names=["TEACHES"])
    assert triples(store.get_triplets(entity_names=["Ada"])) == [KEEPS]
    store.delete(entity_names=["North"])
    store.delete(ids=["note"])
    store.delete(properties={"age": 7})
    assert ids(store.get()) == ["Ada", "Clover"] and store.get_triplets() == []
    assert nearest(store, "honey", 9) == ["Ada", "Clover"]


def triplet_store(_):
    with Neo4jGraphStore(**LOGIN) as store:
        for triplet in (KEEPS, KEEPS, VISITS):
            store.upsert_triplet(*triplet)
        assert store.get("Ada") == [["KEEPS", "North"]]
        paths = sorted(store.get_rel_map(["ada"])["Ada"])
        assert paths == [["KEEPS", "North"], ["KEEPS", "North", "VISITS", "Clover"]], paths
        assert "(:Entity)-[:VISITS]->(:Entity)" in store.get_schema(refresh=True)
        store.delete(*KEEPS)
        assert store.get("Ada") == [] and store.get("North") == [["VISITS", "Clover"]]


def property_graph_index(store):
    Settings.llm, Settings.embed_model = MockLLM(), Counts()
    texts = [TextNode(id_=text, text=text) for text in ("bees make honey", "ants cut leaves")]
    index = PropertyGraphIndex(texts, property_graph_store=store, kg_extractors=[ThreeWords()])
    index.insert_nodes([TextNode(text="candles need wax")])
    retriever = VectorContextRetriever(store, similarity_top_k=1)
    for question, fact, source in (
        ("ants?", "ants -> CUT -> leaves", "ants cut leaves"),
        ("wax?", "candles -> NEED -> wax", "candles need wax"),
    ):
        (found,) = index.as_retriever(sub_retrievers=[retriever]).retrieve(question)
        assert fact in found.text and found.text.endswith(source), found.text


with Neo4jPropertyGraphStore(**LOGIN) as session:
    for part in (vector_queries, upserts, traversals, schema, deletes, triplet_store, property_graph_index):
        session.structured_query("MATCH (n) DETACH DELETE n")
        part(session)
