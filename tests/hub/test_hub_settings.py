"""`hub.cache.enabled` gives the protection that it promises."""


def test_without_the_cache_a_revoked_key_fails_at_once(start_world, hub):
    world = start_world(**{"hub.cache.enabled": "false", "hub.paths.get_quota": None})
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    hub.act("keys", world.keys["acme"]["id"], "revoke")
    assert client.get("/collections").status == 401
