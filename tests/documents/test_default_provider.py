"""A text gets the node's model or no vector. Word hashes are stored only for whoever names them."""

import json
import pathlib

import pytest

from embedding_server import embedding
from model_server import providers_setting

TEXT = "bees make honey"
TEXT_WRITES = {
    "/collections/notes/points": {"points": [{"id": "a", "text": TEXT}]},
    "/insert": {"collection": "notes", "id": "a", "text": TEXT},
    "/insert_texts": {"collection": "notes", "texts": [{"id": "a", "text": TEXT}]},
    "/vectorizer/insert": {"collection": "notes", "id": "a", "text": TEXT},
    "/vectorizer/insert_texts": {"collection": "notes", "texts": [{"id": "a", "text": TEXT}]},
}


@pytest.fixture
def plain(make_node):
    """A client of a node that has no model."""
    return make_node().start().client()


def chosen(name, dimension, provider):
    return {"name": name, "dimension": dimension, "metric": "Cosine", "embedding_provider": provider}


def ids(response):
    return [hit["id"] for hit in response["results"]]


def call_tool(client, name, /, **arguments):
    message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "arguments": arguments}}
    result = client.ok(
        "POST", "/mcp", message, {"Content-Type": "application/json", "Accept": "application/json, text/event-stream"}
    )["result"]
    assert not result.get("isError"), result
    return json.loads(result["content"][0]["text"])


def test_a_first_text_gets_the_model_or_no_vector_and_the_response_says_which(node, plain):
    cases = ((node.client(), 64, "small", embedding(TEXT)), (plain, 512, "none", []))
    for client, dimension, provider, vector in cases:
        assert client.ok("GET", "/stats")["default_provider"] == provider
        for path, body in TEXT_WRITES.items():
            expected = chosen("notes", 0 if provider == "none" and path.endswith("/points") else dimension, provider)
            assert client.ok("POST", path, body)["created_collection"] == expected, path
            assert "created_collection" not in client.ok("POST", path, body), path
            assert client.ok("GET", "/collections/notes/vectors/a")["vector"] == vector, path
            assert ids(client.ok("POST", "/collections/notes/query", {"text": "honey"})) == ["a"], path
            client.ok("DELETE", "/collections/notes")


def test_a_collection_of_texts_alone_shows_no_vector(plain):
    path = "/collections/notes/points"
    assert plain.post(path, {"points": [{"vector": []}]}).status == 400
    plain.ok("POST", path, TEXT_WRITES[path])
    assert plain.ok("GET", "/collections/notes")["vector_source"] == "none"
    stored = plain.ok("GET", "/collections/notes/vectors/a")
    assert stored["vector"] == stored["data"] == []


def test_a_query_without_its_model_is_told_to_search_by_words(node):
    node.client().ok("POST", "/insert", TEXT_WRITES["/insert"])
    pathlib.Path(node.settings["embedding.providers_file"]).write_text("[]")
    node.restart()
    refused = node.client().post("/collections/notes/query", {"text": "honey"})
    assert refused.code == "UNSUPPORTED_PROVIDER" and '"mode": "keyword"' in refused.json()["message"]
    assert ids(node.client().ok("POST", "/collections/notes/query", {"text": "honey", "mode": "keyword"})) == ["a"]


def test_a_query_by_vector_is_refused_while_only_texts_are_stored(plain):
    query = ("/collections/notes/query", {"vector": [1, 0]})
    plain.ok("POST", "/collections", {"name": "notes", "dimension": 2, "optional_vector": True})
    assert ids(plain.ok("POST", *query)) == []
    plain.ok("POST", "/insert", TEXT_WRITES["/insert"])
    refused = plain.post(*query)
    assert refused.status == 400 and "no point of collection 'notes' has a vector" in refused.json()["message"]
    plain.ok("POST", "/collections/notes/points", {"points": [{"id": "own", "vector": [0, 1]}]})
    assert ids(plain.ok("POST", *query)) == ["own"]


def test_short_notes_are_not_billed_for_vectors(plain):
    notes = [{"id": str(n), "text": f"note number {n}"} for n in range(100)]
    plain.ok("POST", "/collections", {"name": "words", "embedding_provider": "none"})
    freed = {}
    for name in ("words", "default"):
        plain.ok("POST", f"/collections/{name}/points", {"points": notes})
        freed[name] = plain.ok("DELETE", f"/collections/{name}")["bytes_freed"]
    assert 0 < freed["default"] == freed["words"]


def test_own_vectors_meet_neither_the_model_nor_hashes(node):
    client, own = node.client(), {"id": "own", "vector": embedding("wax")}
    client.ok("POST", "/collections", {"name": "native", "dimension": 64})
    client.ok("POST", "/vectorizer/collections", {"name": "go", "config": {"dimension": 64}})
    client.ok("PUT", "/qdrant/collections/qdrant", {"vectors": {"size": 64, "distance": "Cosine"}})
    written = client.ok("POST", "/collections/written/points", {"points": [{"id": "text", "text": TEXT}, own]})
    assert written["created_collection"] == chosen("written", 64, "none")
    for name in ("native", "go", "qdrant", "written"):
        client.ok("POST", "/insert", {"collection": name, "id": "text", "text": TEXT})
        client.ok("POST", f"/collections/{name}/points", {"points": [own]})
        for prefix in ("", "/vectorizer"):
            found = client.ok("POST", f"{prefix}/collections/{name}/search", {"vector": embedding(TEXT)})
            assert ids(found) == ["own"], (prefix, name)


def test_each_protocol_creates_with_the_model(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "rest"})
    mutation = {"query": 'mutation { createCollection(input: {name: "graphql"}) { name } }'}
    client.ok("POST", "/graphql", mutation, {"Content-Type": "application/json"})
    assert call_tool(client, "create_collection", name="mcp")["embedding_provider"] == "small"
    written = call_tool(client, "insert_text", collection_name="agent", text=TEXT)
    assert written["created_collection"] == chosen("agent", 64, "small")
    listed = client.ok("GET", "/collections")["collections"]
    assert {one["name"]: one["embedding_provider"] for one in listed} == dict.fromkeys(
        ("rest", "graphql", "mcp", "agent"), "small"
    )


@pytest.mark.parametrize(("configured", "dimension"), [("none", 512), ("small", 64), ("bm25", 512)])
def test_a_configured_default_wins(make_node, model, tmp_path, configured, dimension):
    settings = providers_setting(tmp_path, model.embedder(name="another"), model.embedder())
    client = make_node({**settings, "collections.defaults.embedding_provider": configured}).start().client()
    written = client.ok("POST", "/insert", TEXT_WRITES["/insert"])
    assert written["created_collection"] == chosen("notes", dimension, configured)
    assert client.ok("POST", "/collections", {"name": "same", "dimension": 64})["embedding_provider"] == configured
    other = client.ok("POST", "/collections", {"name": "other", "dimension": 3})
    assert other["embedding_provider"] == ("bm25" if configured == "bm25" else "none")


def test_embed_returns_hashes_only_by_name(node, plain):
    assert node.client().ok("POST", "/embed", {"text": TEXT})["embedding"] == embedding(TEXT)
    refused = plain.post("/embed", {"text": TEXT})
    assert (refused.status, refused.json()["details"]["field"]) == (400, "model")
    assert len(plain.ok("POST", "/embed", {"text": TEXT, "model": "bm25"})["embedding"]) == 512


def test_vectorizers_clients_get_hashes_on_reading(plain):
    texts = {"a": TEXT, "b": "bears steal honey from hives", "c": "ants dig tunnels " + "under old stones " * 20}
    items = [{"id": id_, "text": text, "metadata": {"file_path": f"{id_}.md"}} for id_, text in texts.items()]
    plain.ok("POST", "/vectorizer/insert_texts", {"collection": "notes", "texts": items})
    hashes = plain.ok("POST", "/vectorizer/embed", {"text": TEXT})["embedding"]
    assert plain.ok("GET", "/vectorizer/collections/notes/vectors/a")["vector"] == hashes
    stored = plain.ok("GET", "/collections/notes/vectors/a")
    (hit,) = plain.ok("POST", "/collections/notes/search/text", {"query": "bees"})["results"]
    assert (stored["vector"], stored["data"]) == (hit["vector"], hit["data"]) == ([], hashes)
    assert ids(plain.ok("POST", "/vectorizer/collections/notes/search", {"vector": hashes, "limit": 2})) == ["a", "b"]
    by_vector = {"vector": hashes, "limit": 2}
    assert ids(plain.ok("POST", "/search", {"collection": "notes", **by_vector})) == ["a", "b"]
    for path in ("/batch_search", "/vectorizer/batch_search"):
        batch = plain.ok("POST", path, {"collection": "notes", "queries": [by_vector] * 2})
        assert list(map(ids, batch["results"])) == [["a", "b"]] * 2
    assert ids(plain.ok("POST", "/collections/notes/search/file", {"file_path": "a.md", "limit": 1})) == ["b"]
    assert ids(plain.ok("POST", "/vectorizer/semantic_search", {"collection": "notes", "query": "ants"})) == ["c"]
