"""A session of langchain-neo4j. The environment has NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD."""

import math

from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_neo4j import Neo4jGraph, Neo4jVector
from langchain_neo4j.graphs.graph_document import GraphDocument, Node, Relationship

WORDS = ("bees", "honey", "wax", "ants")
TEXTS = {
    "bees make honey": {"animal": "bee", "year": 2021},
    "bees make wax": {"animal": "bee", "year": 2022},
    "ants cut leaves": {"animal": "ant", "year": 2023},
    "honey honey honey": {"animal": "bear", "year": 2024},
}


class Counts(Embeddings):
    def embed_documents(self, texts):
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text):
        return [*(float(text.count(word)) for word in WORDS), 0.1]


def texts(documents):
    return [document.page_content for document in documents]


def clear(graph):
    graph.query("MATCH (n) DETACH DELETE n")


def vector_store(graph):
    store = Neo4jVector.from_texts(list(TEXTS), Counts(), list(TEXTS.values()), ids=list("abcd"))
    (best, top), (second, lower) = store.similarity_search_with_score("bees honey", k=2)
    assert texts([best, second]) == ["bees make honey", "honey honey honey"]
    assert best.metadata == {"id": "a", "animal": "bee", "year": 2021}, best
    assert math.isclose(top, 1) and math.isclose(lower, (1 + 3.01 / math.sqrt(2.01 * 9.01)) / 2, rel_tol=1e-6)
    for condition, expected in (
        ({"animal": "ant"}, "c"),
        ({"year": {"$gte": 2022}, "animal": {"$ne": "ant"}}, "db"),
        ({"$or": [{"year": {"$between": [2020, 2021]}}, {"animal": {"$in": ["ant"]}}]}, "ac"),
        ({"animal": {"$ilike": "EA"}}, "d"),
    ):
        found = store.similarity_search("bees honey", filter=condition)
        assert "".join(document.metadata["id"] for document in found) == expected, (condition, found)
    diverse = store.max_marginal_relevance_search("bees honey", k=2, fetch_k=4, lambda_mult=0.1)
    assert texts(diverse) == ["bees make honey", "ants cut leaves"], diverse
    store.add_texts(["ants milk aphids"], ids=["c"])
    reopened = Neo4jVector.from_existing_index(Counts(), "vector")
    assert texts(reopened.similarity_search("ants", k=1)) == ["ants milk aphids"]
    graph.query("MATCH (c:Chunk {id: 'c'}) DELETE c")
    assert len(reopened.similarity_search("ants", k=9)) == 3
    replaced = Neo4jVector.from_texts(["only wax"], Counts(), pre_delete_collection=True)
    assert texts(replaced.similarity_search("bees", k=9)) == ["only wax"]


def hybrid_search(_):
    """No vector knows the word aphids, so only the full-text index finds it."""
    names = {"index_name": "notes", "keyword_index_name": "note_words", "search_type": "hybrid"}
    notes = [*TEXTS, "wax wax wax aphids"]
    store = Neo4jVector.from_texts(notes, Counts(), node_label="Note", pre_delete_collection=True, **names)
    for one in (store, Neo4jVector.from_existing_index(Counts(), **names)):
        found = one.similarity_search_with_score("aphids: (ants)?", k=2)
        assert {document.page_content for document, _ in found} == {"ants cut leaves", "wax wax wax aphids"}, found
        assert all(0.5 < score <= 1 for _, score in found), found


def existing_graph(graph):
    graph.query(
        """CREATE (:Article {title: 'honey', body: 'of bees', pages: 3})-[:CITES]->(:Article {title: 'ants'}),
        (:Article {pages: 1})"""
    )
    names = {"index_name": "articles", "keyword_index_name": "article_words", "search_type": "hybrid"}
    store = Neo4jVector.from_existing_graph(Counts(), "Article", "embedding", ["title", "body"], **names)
    (found,) = store.similarity_search("honey", k=1)
    assert (found.page_content, found.metadata) == ("\ntitle: honey\nbody: of bees", {"pages": 3}), found
    cited = "MATCH (node)-[:CITES]->(other) RETURN other.title AS text, score, {by: node.title} AS metadata"
    traversing = Neo4jVector.from_existing_index(Counts(), "articles", retrieval_query=cited)
    assert traversing.similarity_search("honey", k=1) == [Document("ants", metadata={"by": "honey"})]


def graph_documents(graph):
    ada = Node(id="Ada", type="Keeper", properties={"age": 41})
    hive = Node(id="North", type="Hive", properties={"frames": [1, 2]})
    keeps = Relationship(source=ada, target=hive, type="looks after", properties={"since": 2019})
    document = GraphDocument(nodes=[ada, hive], relationships=[keeps], source=Document("Ada keeps bees."))
    for base_label in (False, True):
        clear(graph)
        for _ in range(2):
            graph.add_graph_documents([document], include_source=True, baseEntityLabel=base_label)
        query = "MATCH (:Document)-[:MENTIONS]->(k:Keeper {id: $id})-[r]->(h:Hive) RETURN k, type(r), r.since, h.id"
        expected = {"k": {"id": "Ada", "age": 41}, "type(r)": "LOOKS_AFTER", "r.since": 2019, "h.id": "North"}
        assert graph.query(query, {"id": "Ada"}) == [expected]
        counts = graph.query("RETURN COUNT { () } AS nodes, COUNT { (:__Entity__) } AS based")
        assert counts == [{"nodes": 3, "based": 2 * base_label}]


def schema(graph):
    graph.query("CREATE CONSTRAINT keeper_name FOR (k:Keeper) REQUIRE k.name IS UNIQUE")
    graph.query(
        """CREATE (:Keeper {name: 'Ada', age: 41})-[:KEEPS {since: date('2019-05-01')}]->(h:Hive {frames: [1, 2]}),
        (:Keeper {name: 'Bo', age: 7})-[:KEEPS {since: date('2024-06-01')}]->(h)"""
    )
    graph.refresh_schema()
    found = graph.structured_schema
    types = {label: {p["property"]: p["type"] for p in listed} for label, listed in found["node_props"].items()}
    assert types == {"Keeper": {"name": "STRING", "age": "INTEGER"}, "Hive": {"frames": "LIST"}}, types
    assert found["rel_props"] == {"KEEPS": [{"property": "since", "type": "DATE"}]}
    assert found["relationships"] == [{"start": "Keeper", "type": "KEEPS", "end": "Hive"}]
    assert "keeper_name" in [constraint["name"] for constraint in found["metadata"]["constraint"]]
    with Neo4jGraph(enhanced_schema=True) as enhanced:
        for line in (
            "`age`: INTEGER Min: 7, Max: 41",
            "`name`: STRING Available options: ['Ada', 'Bo']",
            "`frames`: LIST Min Size: 2, Max Size: 2",
            "`since`: DATE Min: 2019-05-01, Max: 2024-06-01",
            "(:Keeper)-[:KEEPS]->(:Hive)",
        ):
            assert line in enhanced.schema, (line, enhanced.schema)
        # From 10,000 nodes on, it samples, and asks an index for its values.
        graph.query("CREATE INDEX cell_kind FOR (c:Cell) ON (c.kind)")
        graph.query("UNWIND range(1, 10000) AS n CREATE (:Cell {kind: ['brood', 'honey'][n % 2], n: n})")
        enhanced.refresh_schema()
        (kind,) = (p for p in enhanced.structured_schema["node_props"]["Cell"] if p["property"] == "kind")
        assert sorted(kind["values"]) == ["brood", "honey"] and kind["distinct_count"] == 2, kind


with Neo4jGraph() as session:
    for part in (vector_store, hybrid_search, existing_graph, graph_documents, schema):
        clear(session)
        part(session)
