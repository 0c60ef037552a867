"""A query that reads a second collection needs that one in the key's scopes too."""

import pytest


@pytest.mark.parametrize(
    "route, reaching",
    [
        ("query/groups", lambda name: {"query": [1, 0], "group_by": "book", "with_lookup": name}),
        ("discover", lambda name: {"target": 7, "lookup_from": {"collection": name}}),
    ],
)
def test_a_collection_outside_the_scopes_is_not_found(world, route, reaching):
    root = world.root()
    for name in ("docs", "shared", "secret"):
        root.ok("POST", "/collections", {"name": name, "dimension": 2})
        root.ok(
            "POST", f"/collections/{name}/points", {"points": [{"id": 7, "vector": [1, 0], "payload": {"book": 7}}]}
        )
    scopes = [{"collection": name, "permissions": ["read"]} for name in ("docs", "shared")]
    client, path = world.key_client(permissions=["read"], scopes=scopes), f"/qdrant/collections/docs/points/{route}"
    assert client.post(path, reaching("shared")).status == root.post(path, reaching("secret")).status == 200
    for name in ("secret", "absent"):
        refused = client.post(path, reaching(name)).json()
        assert refused["status"]["error"] == f"Not found: Collection {name} not found"
