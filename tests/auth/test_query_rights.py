"""The query route gives a key no search that its list of functions lacks."""

from identity_world import new_tenant


def test_a_query_needs_the_function_of_its_kind(tenants):
    owner = tenants.key_client(tenant_id=new_tenant(), permissions=["ADMIN"])
    owner.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    bodies = [{"vector": [1, 0]}, {"text": "honey"}, {"vector": [1, 0], "text": "honey"}]
    for functions, statuses in (
        (["search"], [200, 403, 403]),
        (["search", "search_semantic"], [200, 200, 403]),
        (["search", "search_hybrid"], [200, 403, 200]),
        (["search_semantic", "search_hybrid"], [403, 403, 403]),
    ):
        client = tenants.key_client(owner, permissions=["READ_ONLY"], allowed_functions=functions)
        assert [client.post("/collections/docs/query", body).status for body in bodies] == statuses


def test_each_query_of_a_batch_needs_the_function_of_its_kind(tenants):
    owner = tenants.key_client(tenant_id=new_tenant(), permissions=["ADMIN"])
    owner.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    body = {"queries": [{"vector": [1, 0]}, {"text": "honey"}, {"vector": [1, 0], "text": "honey"}]}
    refused = "FUNCTION_NOT_ALLOWED"

    def send(*functions):
        client = tenants.key_client(owner, permissions=["READ_ONLY"], allowed_functions=functions)
        return client.post("/collections/docs/query/batch", body)

    assert send("search", "search_semantic", "search_hybrid").code == refused
    for more, codes in (
        ([], [None, refused, refused]),
        (["search_semantic"], [None, None, refused]),
        (["search_hybrid"], [None, refused, None]),
    ):
        assert [row.get("code") for row in send("batch_search", *more).json()["results"]] == codes


def test_a_key_that_may_not_create_a_collection_is_told_so(tenants):
    owner = tenants.key_client(tenant_id=new_tenant(), permissions=["ADMIN"])
    scopes = [{"collection": "docs", "permissions": ["read", "write"]}]
    limited = tenants.key_client(owner, permissions=["read", "write"], scopes=scopes)

    def refusal(name):
        answer = limited.post(f"/collections/{name}/points", {"points": [{"vector": [1, 0]}]})
        return answer.code, answer.json()["message"]

    code, message = refusal("docs")
    assert code == "COLLECTION_NOT_FOUND" and "may not create" in message
    while_missing = refusal("other")
    owner.ok("POST", "/collections", {"name": "other", "dimension": 2})
    assert refusal("other") == while_missing
