"""Every field of the schema against a real node: what it answers, what it refuses, and that REST sees the same."""
import pytest

from graphql_client import CREATE, SEARCH, UPSERT, ask, data, fill, refusal

NO_COLLECTION = ("COLLECTION_NOT_FOUND", "Collection not found or access denied")


@pytest.fixture
def client(node):
    client = node.client()
    fill(client)
    return client


def test_a_collection_from_birth_to_death(node):
    client = node.client()
    whole = """{ name tenantId createdAt updatedAt vectorCount documentCount sizeBytes config {
        dimension metric hnswConfig { m efConstruction efSearch } quantization storageType shardingEnabled shardCount graphEnabled } }"""
    made = data(client, "mutation($in: CreateCollectionInput!) { createCollection(input: $in) " + whole + "}", {"in": {
        "name": "docs", "dimension": 3, "metric": "DOT_PRODUCT", "hnswM": 8, "hnswEfConstruction": 64, "quantization": "sq8", "shardCount": 2,
        "forceCpu": True, "description": "mine"}})["createCollection"]
    assert made["createdAt"].endswith("Z") and made["updatedAt"].endswith("Z")
    assert {k: v for k, v in made.items() if not k.endswith("At")} == {
        "name": "docs", "tenantId": None, "vectorCount": 0, "documentCount": 0, "sizeBytes": 0, "config": {
            "dimension": 3, "metric": "DOT_PRODUCT", "hnswConfig": {"m": 8, "efConstruction": 64, "efSearch": 100},
            "quantization": "sq8", "storageType": "mmap", "shardingEnabled": True, "shardCount": 2, "graphEnabled": False}}
    assert client.ok("GET", "/collections/docs")["description"] == "mine"
    assert data(client, '{ one: collection(name: "docs") ' + whole + " all: collections " + whole + "}") == {"one": made, "all": [made]}
    error, _ = refusal(client, CREATE, {"in": {"name": "docs", "dimension": 3}})
    assert error[0] == "COLLECTION_ALREADY_EXISTS" and error[2] == ["createCollection"]
    gone = data(client, 'mutation { deleteCollection(name: "docs") { success message affectedCount } }')["deleteCollection"]
    assert gone == {"success": True, "message": "Collection 'docs' deleted", "affectedCount": 1}
    assert data(client, "{ collections { name } }") == {"collections": []}


def test_points_are_written_read_changed_and_deleted(client):
    point = "{ id data dimension payload }"
    upsert = "mutation($v: VectorInput!) { upsertVector(collection: \"docs\", input: $v) " + point + "}"
    written = data(client, upsert, {"v": {"id": "x", "data": [0.1, 2], "payload": {"big": 18446744073709551615}}})["upsertVector"]
    assert written == {"id": "x", "data": [0.1, 2], "dimension": 2, "payload": {"big": 18446744073709551615}}
    read = 'query { vector(collection: "docs", id: "x") ' + point + "}"
    assert data(client, read) == {"vector": written}
    changed = data(client, 'mutation { updatePayload(collection: "docs", id: "x", payload: {a: [1, "b", null]}) ' + point + "}")
    assert changed["updatePayload"] == {**written, "payload": {"a": [1, "b", None]}}
    assert data(client, read)["vector"] == changed["updatePayload"]
    assert data(client, upsert, {"v": {"id": "x", "data": [3, 4]}})["upsertVector"]["payload"] == {}
    assert client.ok("GET", "/collections/docs/vectors/x")["payload"] == {}
    delete = 'mutation { deleteVector(collection: "docs", id: "x") { success affectedCount } }'
    assert data(client, delete)["deleteVector"] == {"success": True, "affectedCount": 1}
    error, nothing = refusal(client, delete)
    assert error[0] == "VECTOR_NOT_FOUND" and nothing is None
    assert refusal(client, read)[1] == {"vector": None}


def test_a_batch_is_written_whole_or_not_at_all(client):
    vectors = [{"id": "p0", "data": [5, 5]}, {"id": "new", "data": [6, 6]}]
    assert data(client, UPSERT, {"in": {"collection": "docs", "vectors": vectors}})["upsertVectors"]["affectedCount"] == 2
    vectors = [{"id": "other", "data": [1, 1]}, {"id": "short", "data": [1]}]
    error, _ = refusal(client, UPSERT, {"in": {"collection": "docs", "vectors": vectors}})
    assert error[0] == "DIMENSION_MISMATCH"
    assert client.get("/collections/docs/vectors/other").status == 404


def test_searches(client):
    found = data(client, SEARCH, {"in": {"collection": "docs", "vector": [1, 2], "limit": 2}})["search"]
    assert [(hit["id"], hit["score"], hit["vector"]) for hit in found] == [("p2", 1, None), ("p1", 0.5, None)]
    assert found[0]["payload"] == {"n": 2, "content": "bee number 2"}
    only = {"must": [{"key": "n", "range": {"lt": 2}}]}
    found = data(client, SEARCH, {"in": {"collection": "docs", "vector": [1, 2], "filter": only, "includeVectors": True}})["search"]
    assert [(hit["id"], hit["vector"]) for hit in found] == [("p1", [1, 1]), ("p0", [1, 0])]
    found = data(client, SEARCH, {"in": {"collection": "docs", "vector": [1, 2], "scoreThreshold": 0.4}})["search"]
    assert [hit["id"] for hit in found] == ["p2", "p1"]
    by_literal = data(client, '{ search(input: {collection: "docs", vector: [1, 0], limit: 1, filter: {must: [{key: "n", match: {value: 1}}]}}) { id } }')
    assert by_literal["search"] == [{"id": "p1"}]
    client.ok("POST", "/insert", {"collection": "texts", "id": "t", "text": "honeybee dance"})
    for text, ids in (("dance", ["t"]), ('"honeybee dance"', ["t"]), ('"dance honeybee"', []), ("hon*", ["t"])):
        assert [hit["id"] for hit in data(client, SEARCH, {"in": {"collection": "texts", "text": text}})["search"]] == ids


def test_searches_that_are_refused(client):
    for wrong, code in (({}, "VALIDATION_ERROR"), ({"vector": [1, 2], "text": "both"}, "VALIDATION_ERROR"),
                        ({"vector": [1]}, "DIMENSION_MISMATCH"), ({"vector": [1, 2], "limit": 0}, "VALIDATION_ERROR"),
                        ({"vector": [1, 2], "limit": 1001}, "VALIDATION_ERROR"), ({"vector": [1, 2], "filter": {"must": 5}}, "VALIDATION_ERROR")):
        error, nothing = refusal(client, SEARCH, {"in": {"collection": "docs", **wrong}})
        assert (error[0], error[2]) == (code, ["search"]) and nothing is None, wrong


def test_pages_hold_every_point_once(client):
    query = """query($in: VectorsInput!) { vectors(input: $in) { items { id data dimension payload } totalCount hasNextPage nextCursor } }"""

    def pages(**more):
        cursor, seen = None, []
        while True:
            page = data(client, query, {"in": {"collection": "docs", "limit": 2, "cursor": cursor, **more}})["vectors"]
            seen += [item["id"] for item in page["items"]]
            assert page["hasNextPage"] == (page["nextCursor"] is not None)
            cursor = page["nextCursor"]
            if cursor is None:
                return seen, page["totalCount"]

    data(client, UPSERT, {"in": {"collection": "docs", "vectors": [{"id": f"q{n}", "data": [n, 1], "payload": {"n": n}} for n in range(4)]}})
    assert pages() == ([f"p{n}" for n in range(3)] + [f"q{n}" for n in range(4)], 7)
    assert pages(filter={"must": [{"key": "n", "range": {"gte": 1}}]}) == (["p1", "p2", "q1", "q2", "q3"], 5)
    bare = data(client, query, {"in": {"collection": "docs", "limit": 1, "includeVectors": False}})["vectors"]
    assert bare["items"] == [{"id": "p0", "data": [], "dimension": 2, "payload": {"n": 0, "content": "bee number 0"}}]
    # A cursor belongs to its collection.
    fill(client, "others")
    error, _ = refusal(client, query, {"in": {"collection": "others", "cursor": bare["nextCursor"]}})
    assert error[0] == "VALIDATION_ERROR" and "cursor" in error[1]
    assert refusal(client, query, {"in": {"collection": "docs", "cursor": "nonsense"}})[0][0] == "VALIDATION_ERROR"
    assert refusal(client, query, {"in": {"collection": "docs", "limit": 1001}})[0][0] == "VALIDATION_ERROR"


def test_figures(client):
    told = data(client, "{ stats { version collectionCount totalVectors uptimeSeconds memoryUsageBytes } quota { collections vectors storage rateLimits } }")
    assert told["stats"]["collectionCount"] == 1 and told["stats"]["totalVectors"] == 3
    assert told["stats"]["version"] == client.ok("GET", "/")["version"] and told["stats"]["memoryUsageBytes"] > 1e6
    assert told["quota"]["vectors"]["used"] == 3 and set(told["quota"]["rateLimits"]) >= {"requests_per_minute"}


@pytest.mark.parametrize("field", [
    'collection(name: "NAME") { name }', 'vector(collection: "NAME", id: "p0") { id }',
    'vectors(input: {collection: "NAME"}) { totalCount }', 'search(input: {collection: "NAME", vector: [1, 2]}) { id }'])
@pytest.mark.parametrize("name", ["absent", "empty", "cleanup", "", "a/b"])
def test_what_is_not_there(client, field, name):
    error, _ = refusal(client, "{" + field.replace("NAME", name) + "}")
    assert error[:2] == NO_COLLECTION


@pytest.mark.parametrize("field", [
    'deleteCollection(name: "NAME") { success }', 'upsertVector(collection: "NAME", input: {id: "a", data: [1, 2]}) { id }',
    'upsertVectors(input: {collection: "NAME", vectors: [{id: "a", data: [1, 2]}]}) { success }',
    'deleteVector(collection: "NAME", id: "p0") { success }', 'updatePayload(collection: "NAME", id: "p0", payload: {}) { id }'])
@pytest.mark.parametrize("name", ["absent", "cleanup"])
def test_what_is_not_there_is_not_changed_nor_made(client, field, name):
    client.ok("POST", "/collections", {"name": "hollow", "dimension": 2})
    error, nothing = refusal(client, "mutation {" + field.replace("NAME", name) + "}")
    assert error[:2] == NO_COLLECTION and nothing is None
    assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["docs", "hollow"]


def test_mutations_run_in_order_and_stop_at_the_first_that_fails(client):
    answer = ask(client, """mutation {
        a: updatePayload(collection: "docs", id: "p0", payload: {step: 1}) { payload }
        b: updatePayload(collection: "docs", id: "none", payload: {step: 2}) { payload }
        c: updatePayload(collection: "docs", id: "p0", payload: {step: 3}) { payload } }""")
    assert answer["data"] is None and [error["path"] for error in answer["errors"]] == [["b"]]
    assert client.ok("GET", "/collections/docs/vectors/p0")["payload"] == {"step": 1, "content": "bee number 0"}


def test_payloads_are_not_encrypted_yet(client):
    for field in ('upsertVector(collection: "docs", input: {id: "a", data: [1, 2], publicKey: "k"}) { id }',
                  'upsertVectors(input: {collection: "docs", vectors: [{id: "a", data: [1, 2], publicKey: "k"}]}) { success }',
                  'updatePayload(collection: "docs", id: "p0", payload: {}, publicKey: "k") { id }'):
        assert refusal(client, "mutation {" + field + "}")[0][0] == "NOT_IMPLEMENTED"
    assert client.get("/collections/docs/vectors/a").status == 404


def test_a_retried_mutation_is_done_once(client):
    body = {"query": 'mutation { a: upsertVector(collection: "docs", input: {id: "r", data: [1, 1]}) { id } b: deleteVector(collection: "docs", id: "p1") { success } }'}
    headers = {"Content-Type": "application/json", "X-Waggle-Request-Id": "once"}
    first = client.post("/graphql", body, headers=headers).json()
    assert "errors" not in first
    assert client.post("/graphql", body, headers=headers).json() == first
    assert client.ok("GET", "/collections/docs")["vector_count"] == 3


def test_deeply_nested_payloads_are_shown(client):
    deep = {}
    for _ in range(58):
        deep = {"a": deep}
    client.ok("PUT", "/collections/docs/vectors/p0", {"payload": deep})
    assert data(client, '{ vector(collection: "docs", id: "p0") { payload } }')["vector"]["payload"] == {**deep, "content": "bee number 0"}


def test_variables_do_not_multiply(client):
    """A short document that uses a long variable often would take any memory."""
    often = "$v " * 5000
    answer = ask(client, 'query($v: JSON) { search(input: {collection: "docs", vector: [1, 1], filter: [' + often + "]}) { id } }", {"v": "x" * 100_000})
    assert "so often" in answer["errors"][0]["message"], answer
