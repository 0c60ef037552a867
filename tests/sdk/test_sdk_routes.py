"""No method of an SDK calls a compatibility route."""

import re

from node import REPOSITORY
from scripted_http import response

C = {"collection": "c"}
POINTS = {**C, "points": [{"id": "a", "vector": [1]}, {"id": "b", "text": "wax"}]}
DOCUMENT = {"id": "a", "text": "wax"}
TENANT = {"tenant_id": "7c9e6679-7425-40de-944b-e07fc1f90ae7"}
CALLS = {
    **{op: {"name": "c"} for op in ("create_collection", "get_collection", "delete_collection")},
    **{op: {} for op in ("list_collections", "usage", "quota")},
    **dict.fromkeys(("page", "scroll", "page_documents", "list_documents", "backlog", "wait_until_embedded"), C),
    **{op: {**C, "id": "a"} for op in ("get", "update", "get_document", "delete_document")},
    "upsert": POINTS,
    "upsert_points": POINTS,
    "delete": {**C, "ids": ["a"]},
    "delete_by_filter": {**C, "filter": {}},
    "query": {**C, "text": "wax"},
    "search_batch": {**C, "queries": [{"text": "wax"}]},
    "put_document": {**C, "document": DOCUMENT},
    "put_documents": {**C, "documents": [DOCUMENT]},
    "put_file": {**C, "id": "a.md", "file": "a.md"},
    "patch_document": {**C, "id": "a", "metadata": {}},
    "reembed": {**C, "provider": "small"},
    "cypher": {"query": "RETURN 1"},
    **{op: {} for op in ("usage_by_day", "cluster_usage_by_day", "usage_reports", "cluster_usage_reports")},
    **{op: {} for op in ("list_tenants", "list_keys")},
    **{op: {"name": "n"} for op in ("create_tenant", "find_tenant", "create_key")},
    **dict.fromkeys(("get_tenant", "suspend_tenant", "resume_tenant", "delete_tenant"), TENANT),
    "rename_tenant": {**TENANT, "name": "n"},
    "set_tenant_limits": {**TENANT, "limits": {}},
    "revoke_key": {"key_id": "k"},
}


def test_no_method_calls_a_compatibility_route(sdk, serve):
    (sdk.project.directory / "a.md").write_text("1")  # The scripted server reads every body as JSON.
    page = (REPOSITORY / "docs/reference/compatibility.md").read_text()
    routes = {route.replace("{name}", "c") for route in re.findall(r"^\| `([A-Z]+ /\S+)`", page, re.M)}
    assert {"POST /insert_vectors", "POST /collections/c/search"} <= routes
    server = serve(response({"code": "VALIDATION_ERROR", "message": "Refused"}, 400))
    sdk.connect(server.url)
    for op, arguments in CALLS.items():
        sdk.fails("InvalidRequest", op, **arguments)
        request = server.requests[-1]
        assert f"{request.method} {request.path.partition('?')[0]}" not in routes, op


def test_the_calls_cover_every_method(python_sdk):
    program = "import waggle_client; print(*(name for name in dir(waggle_client.Client) if name[0] != '_'))"
    methods = set(python_sdk.run(python_sdk.example[0], "-c", program).split())
    assert methods == {*CALLS, "upsert_table", "request", "with_options", "close"}
