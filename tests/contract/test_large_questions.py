"""A search may be as large as any body. What would take a worker long to read is refused, or read beside the workers."""
import collections
import pathlib

import pytest

TEXT_BYTES, SPARSE_ENTRIES, FILTER_VALUES = 65_536, 65_536, 131_072


@pytest.fixture
def client(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "c", "dimension": 8})
    client.ok("POST", "/collections/c/points", {"points": [{"id": 1, "vector": [1] * 8, "payload": {"content": "bee", "n": 1}}]})
    return client


def refused(answer):
    assert answer.code == "VALIDATION_ERROR", answer
    return answer.json()["details"]["field"]


@pytest.mark.parametrize("path", ["/collections/c/search/text", "/collections/c/hybrid_search", "/semantic_search", "/contextual_search",
                                  "/intelligent_search", "/multi_collection_search"])
def test_words(client, path):
    where = {"collections": ["c"]} if path in ("/intelligent_search", "/multi_collection_search") else {"collection": "c"}
    assert client.ok("POST", path, {**where, "query": "bee".ljust(TEXT_BYTES)})["results"]
    assert refused(client.post(path, {**where, "query": "bee".ljust(TEXT_BYTES + 1)})) == "query"


def test_each_query_of_a_batch_answers_for_itself(client):
    answer = client.ok("POST", "/batch_search", {"collection": "c", "queries": [{"query": "bee".ljust(TEXT_BYTES + more)} for more in (0, 1)]})
    assert [one["status"] for one in answer["results"]] == ["ok", "error"]


def test_sparse_vectors(client):
    def ask(entries):
        return client.post("/collections/c/hybrid_search", {"vector": [1] * 8, "query_sparse": {"indices": list(range(entries)), "values": [1] * entries}})
    assert ask(SPARSE_ENTRIES).json()["results"]
    assert refused(ask(SPARSE_ENTRIES + 1)) == "query_sparse"


@pytest.mark.parametrize("path", ["/collections/c/search", "/qdrant/collections/c/points/search"])
def test_filters(client, path):
    def ask(*conditions):
        return client.post(path, {"vector": [1] * 8, "limit": 1, "filter": {"must": conditions}})
    half = list(range(FILTER_VALUES // 2))
    assert ask({"has_id": half}, {"key": "n", "match": {"any": half}}).status == 200
    assert refused(ask({"has_id": half}, {"key": "n", "match": {"any": half + [-1]}})) == "filter"
    assert refused(ask(*[{"key": "content", "match": {"text": "bee " * 1000}}] * 70)) == "filter"
    assert refused(ask({"key": "a." * 140_000 + "a", "match": {"value": 1}})) == "filter"


def cpu_ns(node):
    """By the names of threads, without their numbers."""
    spent = collections.Counter()
    for thread in pathlib.Path(f"/proc/{node.process.pid}/task").iterdir():
        spent[(thread / "comm").read_text().rstrip("-0123456789\n")] += int((thread / "schedstat").read_text().split()[0])
    return spent


NUMBERS = [0.5] * 4_000_000
MANY = [{"vector": [1] * 8, "limit": 1, "filter": {"must": {"has_id": [f"id {n}" for n in range(20_000)]}}}] * 20


@pytest.mark.parametrize("path, body", [
    ("/collections/c/search", {"vector": [1] * 8, "filter": {"must": {"has_id": [f"id {n}".ljust(160, "x") for n in range(100_000)]}}}),
    ("/graphql", {"query": "{ __typename }", "extensions": {"ignored": NUMBERS}}),
    ("/batch_search", {"collection": "c", "queries": MANY}),
    ("/qdrant/collections/c/points/search/batch", {"searches": MANY})], ids=["json", "graphql", "batch", "qdrant"])
def test_a_large_body_is_read_beside_the_workers(node, client, path, body):
    before = cpu_ns(node)
    assert client.post(path, body, headers={"Content-Type": "application/json"}).status == 200
    spent = cpu_ns(node) - before
    assert spent["bulk"] > spent["worker"], spent


@pytest.mark.parametrize("path, body", [
    ("/collections/c/search", {"vector": [1] * 8, "limit": 150}),
    ("/batch_search", {"collection": "c", "queries": [{"vector": [1] * 8}] * 100}),
    ("/multi_collection_search", {"collections": ["c"] * 100, "query": "bee", "max_total_results": 500})], ids=["search", "batch", "collections"])
@pytest.mark.full
def test_an_answer_has_a_limit(client, path, body):
    for first in range(0, 150, 50):
        client.ok("POST", "/collections/c/points", {"points": [
            {"id": n, "vector": [1] * 8, "payload": {"content": "bee", "large": "a" * 1_000_000}} for n in range(first, first + 50)]})
    assert client.post(path, body).code == "PAYLOAD_TOO_LARGE"
