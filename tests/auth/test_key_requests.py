"""A key or user gets what its request says, and shows what it has."""

import pytest

POINT = {"points": [{"id": 1, "vector": [1, 0]}]}


@pytest.fixture
def root(world):
    client = world.root()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    return client


def scoped(*permissions):
    return [{"collection": "docs", "permissions": list(permissions)}]


@pytest.mark.parametrize("permissions", [["read", "write"], ["READ_WRITE"]])
def test_a_downgrade_lowers_the_scopes(world, root, permissions):
    key = world.key(permissions=permissions, scopes=scoped(*permissions))
    client, route = world.client(key["api_key"]), f"/auth/keys/{key['id']}/permissions"
    client.ok("PUT", "/collections/docs/points", POINT)
    assert root.ok("PUT", route, {"permissions": ["read"]})["scopes"] == scoped("read")
    assert client.put("/collections/docs/points", POINT).status == 403
    client.ok("GET", "/collections/docs")
    assert root.put(route, {"scopes": scoped("write")}).status == 400
    assert root.ok("PUT", route, {"permissions": ["view_logs"]})["scopes"] == []


def test_a_scope_does_not_exceed_its_key(world, root):
    refused = root.post("/auth/keys", {"name": "n", "permissions": ["READ_ONLY"], "scopes": scoped("read", "delete")})
    assert refused.status == 400 and "'delete' on collection 'docs'" in refused.text
    key = world.key(scopes=scoped("read", "write"))
    assert key["permissions"] == ["read", "write"]
    world.client(key["api_key"]).ok("PUT", "/collections/docs/points", POINT)


def test_a_user_without_roles_only_reads(world, root):
    user = {"username": "annie", "password": "a password of the tests"}
    refused = root.post("/auth/users", user | {"roles": ["viewer"]})
    assert refused.status == 400 and "the roles are Admin, User, ReadOnly" in refused.text
    assert root.ok("POST", "/auth/users", user)["roles"] == ["ReadOnly"]
    assert world.client(world.token(**user)).delete("/collections/docs").status == 403


def test_a_key_shows_its_rate_limits(world, root):
    limits = {"requests_per_hour": 7}
    assert world.key(rate_limits=limits)["rate_limits"] == limits
    assert [key["rate_limits"] for key in root.ok("GET", "/auth/keys")["keys"]] == [limits]


def test_an_unknown_function_is_refused(world, root):
    key = world.key(allowed_functions=["search", "search_extra", "backup.*", "graphql", "mcp"])
    for method, path, more in (
        ("POST", "/auth/keys", {"name": "n"}),
        ("PUT", f"/auth/keys/{key['id']}/permissions", {}),
    ):
        refused = root.request(method, path, {"allowed_functions": ["serch"], **more})
        assert refused.status == 400 and "did you mean 'search'" in refused.text
        assert root.request(method, path, {"allowed_functions": ["nothing.*"], **more}).status == 400


def test_patch_of_a_collection_points_to_put(root):
    refused = root.request("PATCH", "/collections/docs", {"description": "new"})
    assert refused.status == 400 and "PUT /collections/{name}" in refused.text
