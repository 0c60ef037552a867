"""The members and meanings of the responses below /vectorizer, by plain HTTP."""

import time

import pytest

from cluster_nodes import Cluster

NOTES = "/vectorizer/collections/notes"
TEXTS = [
    {"id": "bees", "text": "bees make honey", "metadata": {"kind": "x", "file_path": "a.md", "legs": 6, "g": 0.1}},
    {"id": "bears", "text": "bears steal honey from hives", "metadata": {"kind": "y", "file_path": "b.md", "legs": 4}},
    {"id": "ants", "text": "ants dig tunnels", "metadata": {"kind": "x", "file_path": "b.md"}},
]
COLLECTION = {
    *("name", "dimension", "metric", "embedding_provider", "vector_count", "document_count", "size", "quantization"),
    *("normalization", "indexing_status", "status", "created_at", "updated_at"),
}


@pytest.fixture
def client(node):
    client = node.client()
    client.ok("POST", "/vectorizer/insert_texts", {"collection": "notes", "texts": TEXTS})
    return client


def ids(response):
    return [hit["id"] for hit in response["results"]]


def test_collections_and_stats(client):
    listed = client.ok("GET", "/vectorizer/collections")
    assert listed.keys() == {"collections", "total_collections"}
    assert [one.keys() for one in listed["collections"]] == [COLLECTION]
    Cluster.wait_until(lambda: client.ok("GET", NOTES)["vector_count_history"])
    shown = client.ok("GET", NOTES)
    assert shown.keys() == {*COLLECTION, "vector_count_history"}
    assert None not in shown["indexing_status"].values()
    last = shown["vector_count_history"][-1]
    assert isinstance(last["at"], int) and last["at"] == pytest.approx(time.time(), abs=3600)
    stats = client.ok("GET", "/vectorizer/stats")
    assert (stats["collections"], stats["vectors"], stats["total_vectors"]) == (1, 3, 3)


def test_each_sdk_gets_its_form_of_a_new_collection(node):
    client, space = node.client(), {"dimension": 384, "metric": "Euclidean"}
    of_go = client.ok("POST", "/vectorizer/collections", {"name": "go", "config": space})
    assert of_go == {"message": of_go["message"], "collection": "go", "name": "go", "config": space, **space}
    assert space.items() <= client.ok("GET", "/collections/go").items()
    of_rust = client.ok("POST", "/vectorizer/collections", {"name": "rust", "dimension": 2, "metric": "dotproduct"})
    assert of_rust.keys() == of_go.keys() and of_rust["metric"] == "DotProduct"
    of_python = client.ok("POST", "/vectorizer/collections", {"name": "python", "similarity_metric": "cosine"})
    assert of_python.keys() == COLLECTION
    assert client.ok("POST", "/vectorizer/collections", {"name": "default", "config": None})["dimension"] == 512
    assert client.post("/vectorizer/collections", {"name": "go"}).status == 409


def test_batches_count_every_item_under_one_name(client):
    client.ok("POST", "/collections", {"name": "points", "dimension": 2})
    vectors = [{"id": "v", "data": [1, 0]}, {"id": "w", "data": [1]}]
    responses = {}
    for path, done, items in (
        ("insert_texts", "inserted", {"texts": [{"id": "t", "text": "one"}, {"id": "u"}]}),
        ("batch_insert", "inserted", {"texts": [{"id": "t", "text": "one"}, {"id": "u"}]}),
        ("insert_vectors", "inserted", {"vectors": vectors}),
        ("batch_update", "updated", {"updates": vectors}),
        ("batch_delete", "deleted", {"ids": ["v", "w"]}),
    ):
        response = client.ok("POST", f"/vectorizer/{path}", {"collection": "points", **items})
        responses[path], bad = response.pop("results")
        assert response == {"collection": "points", "count": 2, done: 1, "failed": 1}, path
        assert (bad["index"], bad["status"]) == (1, "error") and bad["error"] and "vector_ids" not in bad, path
    assert responses["insert_vectors"] == {"index": 0, "status": "ok", "client_id": "v", "vector_ids": ["v"]}
    assert responses["batch_delete"] == {"index": 0, "status": "ok", "id": "v"}


def test_a_repeated_insert_names_the_same_point(client):
    request = ("POST", "/vectorizer/insert", {"collection": "notes", "text": "wasps"}, {"X-Waggle-Request-Id": "one"})
    first = client.ok(*request)
    assert first["vector_ids"] == [first["vector_id"]] and client.ok(*request) == first
    assert client.ok("GET", NOTES)["vector_count"] == 4


def test_hits(client):
    stored = client.ok("GET", f"{NOTES}/vectors/bees")
    hit = {"id": "bees", "score": pytest.approx(1), "content": "bees make honey", "vector": stored["vector"]}
    hit |= {"payload": stored["payload"], "metadata": stored["payload"]}
    found = {"results": [hit], "total_results": 1, "limit": 1, "collection": "notes"}
    by_vector, by_text = {"vector": stored["vector"], "limit": 1}, {"query": "bees make honey", "limit": 1}
    assert client.ok("POST", f"{NOTES}/search", by_vector) == {**found, "query_type": "vector"}
    for path in ("search", "search/text"):
        assert client.ok("POST", f"{NOTES}/{path}", by_text) == {**found, "query": "bees make honey"}
    batch = client.ok("POST", "/vectorizer/batch_search", {"collection": "notes", "queries": [by_vector, {}, by_text]})
    assert (batch["count"], batch["succeeded"], batch["failed"]) == (3, 2, 1)
    assert batch["results"][0] == {**found, "index": 0, "status": "ok"}
    assert [one["status"] for one in batch["results"]] == ["ok", "error", "ok"]
    hybrid = client.ok("POST", f"{NOTES}/hybrid_search", {"query": "bees honey", "final_k": 2, "query_sparse": None})
    assert ids(hybrid) == ["bees", "bears"] and isinstance(hybrid["duration_ms"], int)


def test_a_batch_of_plain_texts_returns_plain_lists(client):
    request = {"collection": "notes", "queries": ["honey", "tunnels", "wasps"], "limit": 1, "filter": {"kind": "x"}}
    lists = client.ok("POST", "/vectorizer/batch_search", request)["results"]
    assert [[hit["id"] for hit in hits] for hits in lists] == [["bees"], ["ants"], []]


def test_context_filters_filter(client):
    request = {"collection": "notes", "query": "honey tunnels"}
    for context, expected in (
        ({"kind": "y"}, {"bears"}),
        ({"kind": "x", "file_path": "b.md"}, {"ants"}),
        ({"legs": [4, 6]}, {"bees", "bears"}),
        ({"legs": {"lt": 5}}, {"bears"}),
        ({"legs": None}, {"ants"}),
        ({"g": 0.1}, {"bees"}),
        ({"kind": "z"}, set()),
        ({}, {"bees", "bears", "ants"}),
    ):
        found = client.ok("POST", "/vectorizer/contextual_search", {**request, "context_filters": context})
        assert (set(ids(found)), found["context_filters"]) == (expected, context)
        assert set(ids(client.ok("POST", f"{NOTES}/search/text", {**request, "filter": context}))) == expected
    request["context_filters"] = {"kind": "x"}
    assert sorted(ids(client.ok("POST", "/contextual_search", request))) == ["ants", "bees"]
    request["filter"] = {"must_not": [{"has_id": ["bees"]}]}
    assert ids(client.ok("POST", "/vectorizer/contextual_search", request)) == ["ants"]


def test_a_search_by_file_returns_that_file(client):
    assert sorted(ids(client.ok("POST", f"{NOTES}/search/file", {"file_path": "b.md"}))) == ["ants", "bears"]
    assert ids(client.ok("POST", "/collections/notes/search/file", {"file_path": "b.md"})) == ["bees"]


def test_without_a_model_the_semantic_threshold_is_a_share_of_the_best_score(client):
    def search(prefix="/vectorizer", **options):
        return client.ok("POST", f"{prefix}/semantic_search", {"collection": "notes", "query": "bees honey", **options})

    (hit,) = search(similarity_threshold=0.5)["results"]
    assert (hit["id"], hit["score"]) == ("bees", 1)
    assert ids(search()) == ["bees"]
    assert ids(search(similarity_threshold=0.2)) == ["bees", "bears"]
    assert ids(search(similarity_threshold=0.2, max_results=1)) == ["bees"]
    assert ids(search(query="hives")) == ["bears"]
    assert ids(search(query="wasps")) == ids(search(query="?!")) == []
    assert ids(search("", similarity_threshold=0.5)) == []  # the native score is BM25's


def test_bad_requests_name_their_field(client):
    text = {"query": "honey"}
    one = {"collection": "notes", **text}
    for path, body, field in (
        ("collections/notes/search", {}, "vector"),
        ("collections/notes/search", {"query": "honey", "vector": [1]}, "query"),
        ("collections/notes/search/text", {**text, "filter": "kind"}, "filter"),
        ("collections/notes/search/text", {**text, "filter": {"kind": {"near": 1}}}, "filter"),
        ("collections/notes/search/text", {**text, "offset": 5}, "offset"),
        ("collections/notes/hybrid_search", {**text, "alpha": 2}, "alpha"),
        ("collections/notes/hybrid_search", {**text, "algorithm": "best"}, "algorithm"),
        ("batch_search", {"queries": ["honey"]}, "collection"),
        ("batch_search", {"collection": "notes", "queries": ["honey", {}]}, "queries"),
        ("batch_search", {"collection": "notes", "queries": ["honey"] * 101}, "queries"),
        ("batch_search", {"collection": "notes", "queries": [text], "filter": {"kind": "x"}}, "filter"),
        ("semantic_search", {**one, "cross_encoder_reranking": "yes"}, "cross_encoder_reranking"),
        ("contextual_search", {**one, "context_filters": ["x"]}, "context_filters"),
        ("multi_collection_search", {"query": "honey", "collections": [1]}, "collections"),
        ("intelligent_search", {"query": "honey", "mmr_lambda": -1}, "mmr_lambda"),
    ):
        refusal = client.post(f"/vectorizer/{path}", body)
        assert refusal.status == 400 and refusal.json()["details"]["field"].startswith(field), (path, body, refusal)
