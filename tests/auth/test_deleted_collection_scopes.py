"""A key that is limited to collections reaches only the deleted ones of those names."""


def test_a_key_restores_and_purges_within_its_scopes(world):
    root = world.root()
    for name in ("secret", "mine"):
        root.ok("POST", "/collections", {"name": name, "dimension": 2})
    root.ok("DELETE", "/collections/secret")
    # The name is now an alias of a collection that the key may use.
    alias = {"create_alias": {"collection_name": "mine", "alias_name": "secret"}}
    root.ok("POST", "/qdrant/collections/aliases", {"actions": [alias]})
    scopes = [{"collection": name, "permissions": ["READ_WRITE"]} for name in ("mine", "free")]
    client = world.key_client(permissions=["READ_WRITE"], scopes=scopes)
    assert client.ok("GET", "/deleted_collections")["collections"] == []
    assert client.post("/deleted_collections/secret/restore", {"new_name": "free"}).status == 404
    assert client.delete("/deleted_collections/secret").status == 404
    client.ok("DELETE", "/collections/mine")
    assert client.post("/deleted_collections/mine/restore", {"new_name": "other"}).status in (403, 404)
    client.ok("POST", "/deleted_collections/mine/restore", {"new_name": "free"})
    assert [one["name"] for one in root.ok("GET", "/deleted_collections")["collections"]] == ["secret"]
