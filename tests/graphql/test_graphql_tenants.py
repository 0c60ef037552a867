"""GraphQL in cluster mode: whoever asks is who they are on REST, with the same rights, limits and records."""
import json
import time

import pytest

from graphql_client import CREATE, SEARCH, UPSERT, ask, data, fill, refusal

ABSENT = ("COLLECTION_NOT_FOUND", "Collection not found or access denied")
FIELDS = {
    "query": ['collection(name: "NAME") { name }', 'vector(collection: "NAME", id: "p0") { id }', 'vectors(input: {collection: "NAME"}) { totalCount }',
              'search(input: {collection: "NAME", vector: [1, 2]}) { id }', 'search(input: {collection: "NAME", text: "bee"}) { id }'],
    "mutation": ['deleteCollection(name: "NAME") { success }', 'upsertVector(collection: "NAME", input: {id: "a", data: [1, 2]}) { id }',
                 'upsertVectors(input: {collection: "NAME", vectors: [{id: "a", data: [1, 2]}]}) { success }',
                 'deleteVector(collection: "NAME", id: "p0") { success }', 'updatePayload(collection: "NAME", id: "p0", payload: {}) { id }'],
}
OPERATIONS = [f"{kind} {{ {field} }}" for kind, fields in FIELDS.items() for field in fields]


def test_what_is_anothers_is_what_is_not_there(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, "theirs")
    before = acme.ok("GET", "/collections/theirs/vectors")
    for operation in OPERATIONS:
        absent = refusal(birch, operation.replace("NAME", "absent"))
        assert absent[0][:2] == ABSENT, operation
        for name in ("theirs", f"user_{world.users['acme']}:theirs", f"{world.users['acme']}:theirs"):
            assert refusal(birch, operation.replace("NAME", name)) == absent, f"{operation} about {name}"
    assert acme.ok("GET", "/collections/theirs/vectors") == before
    assert data(birch, "{ collections { name } stats { collectionCount totalVectors memoryUsageBytes } }") == {
        "collections": [], "stats": {"collectionCount": 0, "totalVectors": 0, "memoryUsageBytes": None}}


def test_a_cursor_of_another_tenant_is_none(world):
    page = 'query($c: String) { vectors(input: {collection: "docs", limit: 1, cursor: $c}) { nextCursor } }'
    for who in ("acme", "birch"):
        fill(world.client(who))
    cursor = data(world.client("acme"), page)["vectors"]["nextCursor"]
    assert data(world.client("acme"), page, {"c": cursor})
    assert refusal(world.client("birch"), page, {"c": cursor})[0][0] == "VALIDATION_ERROR"


def test_collections_say_whose_they_are(world):
    fill(world.client("acme"))
    assert data(world.client("acme"), "{ collections { name tenantId } }") == {"collections": [{"name": "docs", "tenantId": world.users["acme"]}]}


def test_nobody_learns_anything_without_a_key(world):
    for query in ("{ __schema { types { name } } }", "{ __typename }", "{"):
        answer = world.node.client().post("/graphql", {"query": query}, headers={"Content-Type": "application/json"})
        assert answer.status == 401 and answer.headers["WWW-Authenticate"] == "Bearer"
        assert answer.json()["errors"][0]["extensions"]["code"] == "AUTH_MISSING_KEY" and set(answer.json()) == {"errors"}


def test_a_reader_reads_and_no_more(world):
    fill(world.client("acme"))
    reader = world.client(world.hub.key(world.users["acme"], "READ_ONLY"))
    assert len(data(reader, SEARCH, {"in": {"collection": "docs", "vector": [1, 2]}})["search"]) == 3
    for field in FIELDS["mutation"]:
        (code, _, path), nothing = refusal(reader, "mutation { " + field.replace("NAME", "docs") + " }")
        assert (code, path, nothing) == ("FORBIDDEN", [field[:field.index("(")]], None)
    assert refusal(reader, CREATE, {"in": {"name": "new", "dimension": 2}})[0][0] == "FORBIDDEN"


def test_of_a_mutation_with_a_denied_field_nothing_is_done(world):
    fill(world.client("acme"))
    key = world.hub.key(world.users["acme"], "ADMIN", functions=["graphql", "insert_vectors", "search"])
    client = world.client(key)
    answer = ask(client, """mutation { upsertVector(collection: "docs", input: {id: "a", data: [1, 2]}) { id }
                                       deleteCollection(name: "docs") { success } }""")
    assert answer["data"] is None
    assert [(e["path"], e["extensions"]["code"], e["extensions"]["function"]) for e in answer["errors"]] == [
        (["deleteCollection"], "FUNCTION_NOT_ALLOWED", "delete_collection")]
    assert world.client("acme").get("/collections/docs/vectors/a").status == 404
    # A query goes on; what is denied is null where it may be.
    answer = ask(client, '{ collection(name: "docs") { name } search(input: {collection: "docs", vector: [1, 2]}) { id } }')
    assert answer["data"]["collection"] is None and len(answer["data"]["search"]) == 3
    assert [e["path"] for e in answer["errors"]] == [["collection"]]


@pytest.fixture
def small_plan(start_world):
    return start_world(**{"quotas.defaults.collection_count": "1", "quotas.defaults.vector_count": "5", "quotas.defaults.storage_bytes": "10000"})


def test_mutations_pass_the_quotas(small_plan):
    client = small_plan.client("acme")
    fill(client)
    big = {"collection": "docs", "vectors": [{"id": "big", "data": [1, 2], "payload": {"t": "x" * 20000}}]}
    many = {"collection": "docs", "vectors": [{"id": f"n{n}", "data": [1, 2]} for n in range(3)]}
    for query, variables, message in ((CREATE, {"name": "more", "dimension": 2}, "Collection limit exceeded for your plan"),
                                      (UPSERT, many, "Vector limit exceeded for your plan"), (UPSERT, big, "Storage limit exceeded for your plan")):
        answer = ask(client, query, {"in": variables})
        error = answer["errors"][0]
        assert (error["extensions"]["code"], error["message"], answer["data"]) == ("QUOTA_EXCEEDED", message, None)
        assert error["extensions"]["retry_after_seconds"] >= 1 and error["extensions"]["details"]["limit"] > 0
    assert data(client, "{ quota { vectors } }")["quota"]["vectors"]["used"] == 3


def test_one_request_is_one_request_however_many_fields_it_has(world):
    client = world.client("acme")
    fill(client)
    counted = lambda: client.ok("GET", "/hub/usage/statistics")["stats"]  # noqa: E731
    before = counted()
    data(client, '{ a: collections { name } b: collections { name } s: search(input: {collection: "docs", vector: [1, 2]}) { id } }')
    after = counted()
    assert (after["api_requests"] - before["api_requests"], after["search_count"] - before["search_count"]) == (2, 1)


def test_the_rate_limit_counts_requests(start_world):
    client = start_world(**{"rate_limiting.default_requests_per_minute": "5"}).client("acme")
    answers = [client.post("/graphql", {"query": "{ a: stats { version } b: stats { version } }"}, headers={"Content-Type": "application/json"})
               for _ in range(6)]
    assert [answer.status for answer in answers] == [200] * 5 + [429]
    error = answers[-1].json()["errors"][0]["extensions"]
    assert error["code"] == "RATE_LIMIT_EXCEEDED" and error["retry_after_seconds"] == int(answers[-1].headers["Retry-After"])


def test_a_refused_mutation_is_recorded_with_its_collection(world):
    reader = world.client(world.hub.key(world.users["acme"], "READ_ONLY"))
    body = {"query": 'mutation { deleteVector(collection: "docs", id: "p0") { success } }'}
    reader.post("/graphql", body, headers={"Content-Type": "application/json", "X-Correlation-ID": "refused"})
    found = [record for record in map(json.loads, world.node.audit_lines()) if record.get("correlation_id") == "refused"]
    assert [(r["result"], r["target"]) for r in found] == [("denied", "docs")]


def test_each_field_has_its_record_in_the_audit_log(world):
    client = world.client("acme")
    fill(client)
    body = {"query": 'mutation { a: deleteVector(collection: "docs", id: "p0") { success } b: deleteVector(collection: "docs", id: "p1") { success } }'}
    client.post("/graphql", body, headers={"Content-Type": "application/json", "X-Correlation-ID": "two-deletes"})
    deadline = time.monotonic() + 5
    while True:
        found = [record for record in map(json.loads, world.node.audit_lines()) if record.get("correlation_id") == "two-deletes"]
        if len(found) >= 2 or time.monotonic() > deadline:
            break
        time.sleep(0.05)
    assert [(r["function"], r["protocol"], r["tenant_id"]) for r in found] == [("delete_vector", "graphql", world.users["acme"])] * 2
