"""Pages end at a number of bytes, responses have a budget, and lists are counted before they are decoded."""

import pytest

import graphql_client
from spread_collections import points_of

PAGE = "/collections/c/vectors?limit=1000"


def fill(client, points):
    client.ok("POST", "/collections", {"name": "c", "dimension": 2})
    ids = [f"p{n:03}" for n in range(points)]
    payload = {"kind": "large", "text": "a" * 1_000_000}
    for name in ids:
        client.ok("POST", "/collections/c/points", {"points": [{"id": name, "vector": [1, 2], "payload": payload}]})
    return ids


def ids_in(page):
    return [point["id"] for point in page["vectors"]]


def test_only_a_page_by_cursor_ends_early(node):
    client = node.client()
    ids = fill(client, 20)
    for path in (PAGE, PAGE + '&include_vectors=false&filter={"must":[{"key":"kind","match":{"value":"large"}}]}'):
        first = client.ok("GET", f"{path}&cursor=")
        last = client.ok("GET", f"{path}&cursor={first['next_cursor']}")
        assert ids_in(first) + ids_in(last) == ids
        assert "next_cursor" not in last
        for paging in ("", "&offset=0"):
            assert ids_in(client.ok("GET", path + paging)) == ids


def test_a_graphql_page_ends_early_only_if_its_cursor_is_selected(node):
    client = node.client()
    ids = fill(client, 20)

    def page(cursor, more):
        arguments = {"collection": "c", "limit": 100, "cursor": cursor, "includeVectors": False}
        query = "query($in: VectorsInput!) { vectors(input: $in) { vectors: items { id } " + more + " } }"
        return graphql_client.data(client, query, {"in": arguments})["vectors"]

    assert ids_in(page(None, "")) == ids
    first = page(None, "nextCursor")
    assert ids_in(first) + ids_in(page(first["nextCursor"], "nextCursor")) == ids


def test_lists_are_counted_before_their_items_are_read(make_node):
    client = make_node({"limits.max_batch": 2}).start().client()
    fill(client, 0)
    assert "limits.max_batch" in client.post("/qdrant/collections/c/points/delete", {"points": [[], [], []]}).text
    variables = {"in": {"collection": "c", "vectors": [1, 2, 3]}}
    (code, message, _), _ = graphql_client.refusal(client, graphql_client.UPSERT, variables)
    assert code == "VALIDATION_ERROR"
    assert "limits.max_batch" in message


def test_a_sparse_vector_has_a_limit(node):
    client = node.client()
    fill(client, 0)

    def upsert(entries):
        sparse = {"indices": list(range(entries)), "values": [1] * entries}
        return client.post("/collections/c/points", {"points": [{"id": 1, "vector": [1, 2], "sparse": sparse}]})

    assert upsert(262_144).status == 200
    refusal = upsert(262_145)
    assert refusal.code == "VALIDATION_ERROR"
    assert "262144" in refusal.text


@pytest.mark.full
def test_responses_beyond_the_limit(node):
    client = node.client()
    ids = fill(client, 275)
    for paging in ("", "&offset=0", "&offset=0&cursor="):
        refusal = client.get(PAGE + paging)
        assert refusal.code == "PAYLOAD_TOO_LARGE"
        assert "empty `cursor`" in refusal.text
    assert list(points_of(client, "c")) == ids

    aliases = " ".join(f"a{n}: payload" for n in range(50))
    query = '{ vectors(input: {collection: "c", limit: 10}) { items { ' + aliases + " } } }"
    (code, _, path), _ = graphql_client.refusal(client, query)
    assert (code, path) == ("PAYLOAD_TOO_LARGE", ["vectors"])
