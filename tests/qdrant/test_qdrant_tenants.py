"""Cluster mode: whose key it is decides, with Qdrant's own carrier, and in its own envelope. What every route of the table has to obey
besides, tests/hub/test_isolation.py asks of these, too."""
from qdrant_routes import Qdrant


def of(world, key, **headers):
    """A client with the key as Qdrant's clients send it."""
    return Qdrant(world.node.client(headers={"api-key": world.keys[key]["key"] if isinstance(key, str) else key["key"], **headers}))


def test_tenants_share_names_and_nothing_else(world):
    acme, birch = of(world, "acme"), of(world, "birch")
    acme.collection()
    acme.upsert((1, [1, 0], {"who": "acme"}))
    acme.ok("POST", "/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    assert birch.ok("GET", "/collections") == {"collections": []} and birch.ok("GET", "/aliases") == {"aliases": []}
    for name in ("docs", "now", f"user_{world.users['acme']}:docs"):
        birch.refused("GET", f"/collections/{name}", status=404, code="COLLECTION_NOT_FOUND")
        birch.refused("POST", f"/collections/{name}/points/search", {"vector": [1, 0]}, 404, "COLLECTION_NOT_FOUND")
        assert birch.ok("GET", f"/collections/{name}/exists") == {"exists": False}
        assert birch.ok("DELETE", f"/collections/{name}") is False
    birch.collection()
    birch.refused("POST", "/collections/docs/points/query", {"query": 1}, 404, "VECTOR_NOT_FOUND")
    birch.upsert((1, [0, 1], {"who": "birch"}))
    for client, who in ((acme, "acme"), (birch, "birch")):
        assert client.ok("GET", "/collections/docs/points/1")["payload"] == {"who": who}
        assert client.ok("GET", "/telemetry")["collections"] == {"number_of_collections": 1}


def test_keys(world):
    nobody = Qdrant(world.node.client())
    nobody.refused("GET", "/collections", status=401, code="AUTH_MISSING_KEY")
    of(world, "acme").collection()
    reader = of(world, world.hub.key(world.users["acme"], "READ_ONLY"))
    assert reader.ids("scroll", {}) == []
    told = reader.refused("PUT", "/collections/docs/points", {"points": []}, 403, "FORBIDDEN")
    assert told["required"] and told["granted"] == ["READ_ONLY"]
    of(world, "acme").refused("GET", "/cluster", status=403, code="FORBIDDEN")


def test_a_batch_gives_no_further_rights(world):
    """A key that may write points and not delete them."""
    acme = of(world, "acme")
    acme.collection()
    acme.upsert((1, [1, 0]))
    writer = of(world, world.hub.key(world.users["acme"], "ADMIN", functions=["insert_vectors", "batch_update", "batch_delete"]))
    upsert = {"upsert": {"points": [{"id": 2, "vector": [0, 1]}]}}
    assert len(writer.ok("POST", "/collections/docs/points/batch", {"operations": [upsert]})) == 1
    writer.refused("POST", "/collections/docs/points/batch", {"operations": [{"clear_payload": {"points": [1]}}]}, 403, "FUNCTION_NOT_ALLOWED")
    writer.refused("POST", "/collections/docs/points/delete", {"filter": {}}, 403, "FUNCTION_NOT_ALLOWED")
    writer.ok("POST", "/collections/docs/points/delete", {"points": [1]})
    assert acme.ids("scroll", {}) == [2]


def test_quotas_and_rate_limits_speak_qdrant(make_node, world):
    hub = world.hub
    node = make_node(settings=hub.settings(**{"hub.paths.get_quota": "", "quotas.defaults.collection_count": "1",
                                              "rate_limiting.default_requests_per_minute": "4"}), environment=hub.environment).start()
    acme = Qdrant(node.client(headers={"api-key": world.keys["acme"]["key"]}))
    acme.collection()
    answer = acme.request("PUT", "/collections/more", {"vectors": {"size": 2, "distance": "Dot"}})
    assert (answer.status, answer.code) == (429, "QUOTA_EXCEEDED") and answer.headers.get("Retry-After") is None
    while answer.code != "RATE_LIMIT_EXCEEDED":
        answer = acme.request("GET", "/collections")
        assert answer.status in (200, 429)
    assert int(answer.headers["Retry-After"]) > 0 and answer.json()["status"]["error"]
