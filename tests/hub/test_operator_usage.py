"""A tenant does not pay for the requests of an operator who acts for it."""

import secrets

SEARCH = ("/collections/docs/search", {"vector": [1, 1]})


def operator_for_acme(world):
    key = world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + secrets.token_hex(20), scope="operator")
    return world.client(key, **{"x-hivehub-user-id": world.users["acme"]})


def test_the_monthly_quota_is_the_tenants_alone(start_world):
    world = start_world(**{"quotas.defaults.requests_per_month": 2})
    operator, acme, gateway = operator_for_acme(world), world.client("acme"), world.service(world.users["acme"])
    clients = (operator, operator, operator, acme, gateway, acme, gateway, operator)
    assert [client.get("/collections").status for client in clients] == [200, 200, 200, 200, 200, 429, 429, 200]
    world.node.restart()
    assert operator_for_acme(world).ok("GET", "/hub/usage/quota")["quota"]["monthly"]["used"] == 2
    assert world.client("acme").get("/collections").code == "QUOTA_EXCEEDED"


def test_only_what_an_operator_stores_is_billed(start_world):
    world = start_world(**{"quotas.defaults.vector_count": 1})
    operator = operator_for_acme(world)
    operator.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    writes = [operator.put("/collections/docs/points", {"points": [{"id": n, "vector": [1, 1]}]}) for n in (1, 2)]
    assert [write.status for write in writes] == [200, 429]
    operator.ok("POST", *SEARCH)
    operator.ok("POST", "/qdrant/collections/docs/points/query", {"query": [1, 1]})
    two_fields = {"query": "{ a: quota { vectors } b: quota { vectors } }"}
    assert "errors" not in operator.ok("POST", "/graphql", two_fields, headers={"Content-Type": "application/json"})
    backup = operator.ok("POST", "/hub/backups", {"name": "support"})["backup"]
    assert operator.get(f"/hub/backups/{backup['id']}/download").status == 200
    used = operator.ok("GET", "/hub/usage/statistics")["stats"]
    assert [used[name] for name in ("api_requests", "search_count", "bytes_in", "bytes_out")] == [0, 0, 0, 0]
    world.client("acme").ok("POST", *SEARCH)
    assert world.node.stop() == 0
    billed = world.hub.control("GET", f"/usage/{world.users['acme']}")["totals"]
    assert [billed[name] for name in ("api_requests", "search_count", "vectors_inserted")] == [1, 1, 1]
