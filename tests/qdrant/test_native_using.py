"""`using` in the native batch and hybrid searches gives NumPy's answers, or says why it cannot apply."""

import numpy as np
import pytest

from vector_oracle import COLLECTION, check_native_batch, check_native_hybrid, random_points, with_texts

HYBRID = "/collections/docs/hybrid_search"
WORDS = {"indices": [7], "values": [1]}
HALF = [1, 0, 0, 0, 0, 0]


@pytest.mark.parametrize("shards", [1, 3])
def test_in_memory_and_in_files(api, shards):
    points = with_texts(random_points(np.random.default_rng(3), range(120)))
    api.ok("PUT", "/collections/docs", COLLECTION | {"shard_number": shards})
    api.ok("PUT", "/collections/docs/points", {"points": points})
    for _ in range(2):
        check_native_batch(api.client, points)
        check_native_hybrid(api.client, points)
        api.client.seal("docs")


def test_the_default_vector_answers_to_the_name_that_a_qdrant_client_gave_it(api):
    api.ok("PUT", "/collections/docs", {"vectors": {"text": {"size": 2, "distance": "Dot"}}})
    api.ok("PUT", "/collections/docs/points", {"points": [{"id": n, "vector": {"text": [n, 1]}} for n in (1, 2)]})
    query = {"using": "text", "vector": [1, 0]}
    batch = api.client.ok("POST", "/batch_search", {"collection": "docs", "queries": [query, query]})["results"]
    hybrid = api.client.ok("POST", HYBRID, query | {"query": "bees"})
    assert [[hit["id"] for hit in one["results"]] for one in (*batch, hybrid)] == 3 * [["2", "1"]]


@pytest.mark.parametrize(
    "body, words",
    [
        ({"using": "half", "query": "bees"}, "needs a vector"),
        ({"using": "other", "vector": HALF, "query": "bees"}, "Not existing vector name"),
        ({"using": "half", "vector": [1], "query": "bees"}, "`half` has dimension 1"),
        ({"using": "half", "vector": WORDS, "query": "bees"}, "for vector `half`"),
        ({"vector": WORDS, "query": "bees"}, "must be an array of numbers"),
    ],
)
def test_a_query_that_cannot_apply(api, body, words):
    api.ok("PUT", "/collections/docs", COLLECTION)
    refused = api.client.post(HYBRID, body)
    assert refused.status == 400
    assert words in refused.text
    queries = [body, {"using": "half", "vector": HALF}]
    bad, good = api.client.ok("POST", "/batch_search", {"collection": "docs", "queries": queries})["results"]
    assert (bad["status"], good["status"]) == ("error", "ok")
    assert words in bad["error"]


@pytest.mark.parametrize(
    "path, body, words",
    [
        (HYBRID, {"using": "words", "vector": WORDS, "query": "bees"}, "its name as sparse_using"),
        (HYBRID, {"sparse_using": "words", "query": "bees"}, "needs a query_sparse"),
        (HYBRID, {"sparse_using": "half", "query_sparse": WORDS, "query": "bees"}, "must name a sparse vector"),
        (HYBRID, {"sparse_using": "other", "query_sparse": WORDS, "query": "bees"}, "Not existing vector name"),
        ("/batch_search", {"collection": "docs", "using": "half", "queries": [{"vector": HALF}]}, "using: is unknown"),
        ("/collections/docs/search/text", {"using": "half", "query": "bees"}, "using: is unknown"),
        ("/collections/docs/search/file", {"using": "half", "file_path": "a"}, "using: is unknown"),
        ("/collections/docs/search", {"sparse_using": "words", "vector": [1] * 8}, "sparse_using: is unknown"),
    ],
)
def test_a_name_in_the_wrong_place(api, path, body, words):
    api.ok("PUT", "/collections/docs", COLLECTION)
    refused = api.client.post(path, body)
    assert refused.status == 400
    assert words in refused.text
