"""A key that is limited to collections forks only from and to those that it may manage."""


def test_a_key_forks_within_its_scopes(world):
    root = world.root()
    for name in ("secret", "readable", "mine"):
        root.ok("POST", "/collections", {"name": name, "dimension": 2})
    scopes = [{"collection": name, "permissions": ["READ_WRITE"]} for name in ("mine", "free")]
    scopes.append({"collection": "readable", "permissions": ["READ_ONLY"]})
    client = world.key_client(permissions=["READ_WRITE"], scopes=scopes)
    assert client.post("/collections/secret/fork", {"new_name": "free"}).status == 404
    assert client.post("/collections/readable/fork", {"new_name": "free"}).status == 403
    assert client.post("/collections/mine/fork", {"new_name": "other"}).status == 403
    client.ok("POST", "/collections/mine/fork", {"new_name": "free"})
    assert len(root.ok("GET", "/collections")["collections"]) == 4
