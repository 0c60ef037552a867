"""A request of several steps is authorized whole, and audited as what became of it."""

import json

import pytest

from cluster_nodes import Cluster
from graphql_client import ask
from identity_world import new_tenant
from mcp_client import Mcp

UPSERT = {"upsert": {"points": [{"id": 2, "vector": [0, 1]}]}}
BATCH = "/qdrant/collections/docs/points/batch"


@pytest.fixture
def owner(tenants):
    client = tenants.key_client(tenant_id=new_tenant(), permissions=["ADMIN"])
    for name in ("docs", "other"):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
        client.ok("PUT", f"/qdrant/collections/{name}/points", {"points": [{"id": 1, "vector": [1, 0]}]})
    return client


def ids(client):
    return [
        point["id"] for point in client.ok("POST", "/qdrant/collections/docs/points/scroll", {})["result"]["points"]
    ]


def audited(node, correlation_id):
    def records():
        return [one for one in map(json.loads, node.audit_lines()) if one.get("correlation_id") == correlation_id]

    Cluster.wait_until(records)
    return [(one["status"], one["result"], one.get("reason")) for one in records()]


def test_a_function_that_the_body_needs_is_checked_first(tenants, owner):
    functions = ["insert_vectors", "batch_update", "batch_delete"]
    body = {"operations": [UPSERT, {"delete": {"filter": {"must": [{"has_id": [1]}]}}}]}
    lacking = tenants.key_client(owner, permissions=["READ_WRITE"], allowed_functions=functions)
    assert lacking.post(BATCH, body, headers={"X-Correlation-ID": "batch"}).status == 403
    assert ids(owner) == [1]
    assert audited(tenants.node, "batch") == [(403, "denied", "FUNCTION_NOT_ALLOWED")]
    tenants.key_client(owner, permissions=["READ_WRITE"], allowed_functions=[*functions, "delete_by_filter"]).ok(
        "POST", BATCH, body
    )
    assert ids(owner) == [2]


@pytest.mark.parametrize("name", ["docs", "alias"])
def test_the_permissions_of_a_scope_are_checked_first(tenants, owner, name):
    alias = {"create_alias": {"alias_name": "alias", "collection_name": "docs"}}
    owner.ok("POST", "/qdrant/collections/aliases", {"actions": [alias]})
    scoped = tenants.key_client(
        owner, permissions=["READ_WRITE"], scopes=[{"collection": name, "permissions": ["write"]}]
    )
    assert scoped.post(BATCH, {"operations": [UPSERT, {"delete": {"points": [1]}}]}).status == 403
    assert ids(owner) == [1]
    scoped.ok("POST", BATCH, {"operations": [UPSERT]})
    assert ids(owner) == [1, 2]


def test_graphql_checks_the_scope_of_every_mutation_first(tenants, owner):
    granted = {"docs": "READ_WRITE", "new": "READ_WRITE", "other": "READ_ONLY", "absent": "READ_ONLY"}
    scopes = [{"collection": name, "permissions": [permission]} for name, permission in granted.items()]
    scoped = tenants.key_client(owner, permissions=["READ_WRITE"], scopes=scopes)

    def errors(*fields):
        answer = ask(scoped, "mutation {" + " ".join(fields) + "}")
        return [error["extensions"]["code"] for error in answer.get("errors", [])]

    def create(name):
        return f'createCollection(input: {{name: "{name}", dimension: 2}}) {{ name }}'

    def drop(name):
        return f'deleteCollection(name: "{name}") {{ success }}'

    first = 'deleteVector(collection: "docs", id: "1") { success }'
    for forbidden in (drop("other"), create("absent")):
        assert errors(first, forbidden) == ["FORBIDDEN"]
        assert ids(owner) == [1]
    assert errors(first, create("new"), drop("new")) == []
    assert ids(owner) == []


def test_a_refused_write_creates_no_collection(owner):
    points = [{"id": "a", "vector": [1, 2]}, {"id": "b", "vector": [1]}]
    for path, body in (
        ("/collections/new/points", {"points": points}),
        ("/insert_vectors", {"collection": "new", "vectors": points, "config": {"atomic": True}}),
    ):
        assert owner.post(path, body).status == 400
        assert owner.get("/collections/new").status == 404, path
    assert owner.ok("POST", "/insert_vectors", {"collection": "new", "vectors": points})["inserted"] == 1


def test_a_batch_whose_items_all_fail_is_audited_as_failed(tenants, owner):
    short, fine = {"id": "1", "vector": [1]}, {"id": "1", "vector": [1, 1]}
    mismatch, missing = (400, "error", "DIMENSION_MISMATCH"), (404, "error", "VECTOR_NOT_FOUND")
    cases = [
        ("/insert_vectors", {"collection": "docs", "vectors": [short]}, mismatch),
        ("/insert_vectors", {"collection": "docs", "vectors": [short, fine, short]}, (200, "ok", None)),
        ("/batch_update", {"collection": "docs", "updates": [short]}, mismatch),
        ("/batch_search", {"collection": "docs", "queries": [{"vector": [1]}]}, mismatch),
        ("/collections/docs/query/batch", {"queries": [{"vector": [1]}]}, mismatch),
        ("/collections/docs/points", {"continue_on_error": True, "points": [short]}, mismatch),
        ("/batch_delete", {"collection": "docs", "ids": ["absent"]}, missing),
        ("/vectorizer/batch_delete", {"collection": "docs", "ids": ["absent"]}, missing),
        ("/collections/docs/vectors/move", {"destination": "other", "ids": ["absent"]}, missing),
    ]
    for number, (path, body, record) in enumerate(cases):
        status = 200 if record[0] == 200 or path.endswith("/batch_delete") else 422
        assert owner.post(path, body, headers={"X-Correlation-ID": f"case-{number}"}).status == status, path
    call = {"name": "delete_vector", "arguments": {"collection": "docs", "vector_ids": ["absent"]}}
    assert Mcp(owner).send("tools/call", call, **{"X-Correlation-ID": "tool"}).json()["result"]["isError"]
    for number, (path, _, record) in enumerate(cases):
        assert audited(tenants.node, f"case-{number}") == [record], path
    assert audited(tenants.node, "tool") == [missing]


def test_an_upsert_of_texts_needs_the_function_for_texts(tenants, owner):
    def upsert(functions, collection, point):
        client = tenants.key_client(owner, permissions=["READ_WRITE"], allowed_functions=functions)
        return client.post(f"/collections/{collection}/points", {"points": [point]}).status

    dimension = len(owner.ok("POST", "/embed", {"text": "bee", "model": "bm25"})["embedding"])
    for name in ("notes", "embedded"):
        owner.ok("POST", "/collections", {"name": name, "dimension": dimension})
    assert upsert(["insert_vectors"], "notes", {"text": "bee"}) == 403
    assert owner.ok("GET", "/collections/notes/vectors")["total"] == 0
    assert upsert(["insert_vectors"], "embedded", {"text": "bee", "vector": dimension * [1]}) == 200
    assert upsert(["insert_vectors", "batch_insert_texts"], "notes", {"text": "bee"}) == 200
