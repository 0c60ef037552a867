"""A session of neo4j-graphrag. The environment has NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD."""

import asyncio
import os

from neo4j import GraphDatabase
from neo4j_graphrag import indexes
from neo4j_graphrag.components.kg_writer import Neo4jWriter
from neo4j_graphrag.components.resolver import SinglePropertyExactMatchResolver
from neo4j_graphrag.components.types import Neo4jGraph, Neo4jNode, Neo4jRelationship
from neo4j_graphrag.embeddings.base import Embedder
from neo4j_graphrag.retrievers import HybridCypherRetriever, HybridRetriever, VectorCypherRetriever, VectorRetriever
from neo4j_graphrag.schema import get_schema

from word_counts import DIMENSIONS, embed, is_score

YEARS = {"bees make honey": 2021, "bees make wax": 2022, "ants cut leaves": 2023, "honey honey aphids": 2024}
AUTHORS = "MATCH (node)<-[:WROTE]-(author) RETURN author.name AS name, score ORDER BY score DESC"


class Counts(Embedder):
    def embed_query(self, text):
        return embed(text)


def rows(driver, query, **parameters):
    return [record.values() for record in driver.execute_query(query, parameters).records]


def scored(retriever, text, **options):
    records = retriever.get_search_results(query_text=text, **options).records
    return {record["node"]["text"]: record["score"] for record in records}


def authors(retriever, text):
    return [record["name"] for record in retriever.get_search_results(query_text=text, top_k=2).records]


def fill(driver):
    indexes.create_vector_index(driver, "notes", "Note", "embedding", DIMENSIONS, "cosine")
    indexes.create_fulltext_index(driver, "note_words", "Note", ["text"])
    create = """UNWIND keys($years) AS text
        CREATE (:Author {name: 'Author ' + $years[text]})-[:WROTE {draft: 1}]->(n:Note {text: text, year: $years[text]})
        RETURN elementId(n), text"""
    notes = dict(rows(driver, create, years=YEARS))
    indexes.upsert_vectors(driver, list(notes), "embedding", [embed(text) for text in notes.values()])


def index_management(driver):
    for _ in range(2):
        fill(driver)
    vector = indexes.retrieve_vector_index_info(driver, "notes", "Note", "embedding")
    assert vector["options"]["indexConfig"]["vector.dimensions"] == DIMENSIONS, vector
    assert indexes.retrieve_fulltext_index_info(driver, "note_words", "Note", ["text"])["properties"] == ["text"]
    indexes.drop_index_if_exists(driver, "notes")
    assert indexes.retrieve_vector_index_info(driver, "notes", "Note", "embedding") is None


def vector_retrievers(driver):
    fill(driver)
    retriever = VectorRetriever(driver, "notes", Counts())
    for options, expected in (
        ({"top_k": 2}, ["bees make honey", "honey honey aphids"]),
        ({"top_k": 1, "effective_search_ratio": 3}, ["bees make honey"]),
        ({"filters": {"year": {"$in": [2022, 2023]}}}, ["bees make wax", "ants cut leaves"]),
        ({"filters": {"$or": [{"year": 2024}, {"text": {"$like": "wax"}}]}}, ["honey honey aphids", "bees make wax"]),
    ):
        found = scored(retriever, "bees honey", **options)
        assert list(found) == expected, (options, found)
        assert all(is_score(score, "bees honey", text) for text, score in found.items()), found
    (item,) = VectorRetriever(driver, "notes", return_properties=["year"]).search(embed("ants"), top_k=1).items
    assert (item.content, item.metadata["nodeLabels"]) == ("{'year': 2023}", ["Note"]), item
    traversing = VectorCypherRetriever(driver, "notes", AUTHORS, Counts())
    assert authors(traversing, "bees honey") == ["Author 2021", "Author 2024"]


def hybrid_retrievers(driver):
    """No vector knows the word aphids, so only the full-text index finds it."""
    fill(driver)
    retriever = HybridRetriever(driver, "notes", "note_words", Counts())
    options = {"query_vector": embed("wax"), "top_k": 2}
    assert scored(retriever, "aphids", **options) == {"bees make wax": 1, "honey honey aphids": 1}
    for alpha, best in ((0.9, "bees make wax"), (0.1, "honey honey aphids")):
        found = scored(retriever, "aphids", ranker="linear", alpha=alpha, **options)
        assert next(iter(found)) == best and found[best] >= 0.9, found
    traversing = HybridCypherRetriever(driver, "notes", "note_words", AUTHORS, Counts())
    assert authors(traversing, "honey") == ["Author 2024", "Author 2021"]


def schema(driver):
    fill(driver)
    plain, enhanced = get_schema(driver), get_schema(driver, is_enhanced=True)
    for line in ("Author {name: STRING}", "embedding: LIST", "WROTE {draft: INTEGER}", "(:Author)-[:WROTE]->(:Note)"):
        assert line in plain, (line, plain)
    for line in ("`year`: INTEGER Min: 2021, Max: 2024", "`text`: STRING Available options: ["):
        assert line in enhanced, (line, enhanced)


def write_and_resolve(driver):
    indexes.create_vector_index(driver, "chunks", "Chunk", "embedding", DIMENSIONS, "cosine")
    for text, hive in (("Ada keeps bees", "North"), ("Ada sells wax", "South")):
        vectors = {"embedding": embed(text)}
        nodes = [
            Neo4jNode(id="c", label="Chunk", properties={"text": text}, embedding_properties=vectors),
            Neo4jNode(id="k", label="Keeper", properties={"name": "Ada", hive: True}),
            Neo4jNode(id="h", label="Hive", properties={"name": hive}),
            Neo4jNode(id="t", label="Town", properties={"name": "Ely"}),
        ]
        relationships = [
            Neo4jRelationship(start_node_id="k", type="FROM_CHUNK", end_node_id="c"),
            Neo4jRelationship(start_node_id="k", type="LIVES_IN", end_node_id="t"),
            Neo4jRelationship(start_node_id="k", type="KEEPS", end_node_id="h", embedding_properties=vectors),
        ]
        written = asyncio.run(
            Neo4jWriter(driver, batch_size=3).run(Neo4jGraph(nodes=nodes, relationships=relationships))
        )
        assert written.status == "SUCCESS", written
    # The writer ignores the errors of the statement that removes its temporary ids.
    assert rows(driver, "MATCH (n:__KGBuilder__) RETURN count(n), count(n.__tmp_internal_id)") == [[8, 0]]
    resolved = asyncio.run(SinglePropertyExactMatchResolver(driver).run())
    assert (resolved.number_of_nodes_to_resolve, resolved.number_of_created_nodes) == (6, 4), resolved
    assert rows(driver, "MATCH (k:Keeper:__Entity__) RETURN properties(k)") == [
        [{"name": "Ada", "North": True, "South": True}]
    ]
    assert rows(driver, "MATCH (:Keeper)-[r]->(n:__Entity__) RETURN n.name, r.embedding ORDER BY n.name") == [
        ["Ely", None],
        ["North", embed("bees")],
        ["South", embed("wax")],
    ]
    keepers = "MATCH (node)<-[:FROM_CHUNK]-(k) RETURN k.name + ': ' + node.text AS name ORDER BY score DESC"
    found = authors(VectorCypherRetriever(driver, "chunks", keepers, Counts()), "wax")
    assert found == ["Ada: Ada sells wax", "Ada: Ada keeps bees"], found


LOGIN = (os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"])
with GraphDatabase.driver(os.environ["NEO4J_URI"], auth=LOGIN) as session:
    for part in (index_management, vector_retrievers, hybrid_retrievers, schema, write_and_resolve):
        session.execute_query("MATCH (n) DETACH DELETE n")
        part(session)
