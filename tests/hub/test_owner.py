"""An operator gives a tenant's collection to another tenant: PATCH /collections/{name} (contract rest.md §3)."""
import threading

import pytest


def fill(client, count=700, name="docs", **more):
    client.ok("POST", "/collections", {"name": name, "dimension": 3, "sharding": {"shard_count": 2}, **more})
    client.ok("PUT", f"/collections/{name}/points", {"points": [
        {"id": n, "vector": [1, n, n * n % 7], "payload": {"n": n}} for n in range(count)]})


def content(client, name="docs"):
    rows = client.ok("GET", f"/collections/{name}/vectors?limit=1000")["vectors"]
    return {v["id"]: (v["vector"], v["payload"]) for v in rows}


def give(world, name, to, by="acme"):
    owner = world.users.get(to, to)
    return world.service().request("PATCH", f"/collections/user_{world.users[by]}:{name}", {"owner_id": owner})


def stats(client):
    return client.ok("GET", "/hub/usage/statistics")["stats"]


def test_it_changes_hands_with_all_it_has(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, metric="euclidean", description="hives")
    acme.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    acme.ok("PATCH", "/collections/docs/vectors/1/expiry", {"expires_at": 4102444800000})
    acme.ok("POST", "/collections/docs/ttl", {"ttl_secs": 86400})
    before = content(acme)
    told = give(world, "docs", "birch")
    assert told.status == 200, told
    shown = told.json()
    assert (shown["owner_id"], shown["vector_count"], shown["description"], shown["metric"]) == (world.users["birch"], 700, "hives", "Euclidean")
    assert acme.ok("GET", "/collections")["total"] == 0 and acme.get("/collections/now").status == 404
    assert content(birch) == content(birch, "now") == before
    assert birch.ok("GET", "/collections")["total"] == 1
    a, b = stats(acme), stats(birch)
    assert (a["total_vectors"], a["total_storage"], a["vectors_deleted"], a["collections_deleted"]) == (0, 0, 700, 1)
    assert (b["total_vectors"], b["vectors_inserted"], b["collections_created"]) == (700, 700, 1)
    # And back again, after a restart.
    world.node.restart()
    assert give(world, "docs", "acme", by="birch").status == 200
    assert content(world.client("acme")) == before


def test_snapshots_stay_with_the_former_owner(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 5)
    snapshot = acme.ok("POST", "/collections/docs/snapshot")["id"]
    assert give(world, "docs", "birch").status == 200
    assert birch.ok("GET", "/collections/docs/snapshots")["snapshots"] == []
    acme.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert content(acme) == content(birch)


def test_it_stays_if_its_snapshots_cannot_be_kept(start_world):
    world = start_world(**{"backup.enabled": "false"})
    acme = world.client("acme")
    fill(acme, 5)
    snapshot = acme.ok("POST", "/collections/docs/snapshot")["id"]
    refused = give(world, "docs", "birch")
    assert refused.status == 409 and "backup.enabled" in refused.text, refused
    assert world.client("birch").ok("GET", "/collections")["total"] == 0
    acme.ok("DELETE", f"/collections/docs/snapshots/{snapshot}")
    assert give(world, "docs", "birch").status == 200


def test_what_is_refused(start_world):
    world = start_world(**{"quotas.defaults.vector_count": "1000"})
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme)
    fill(birch, 400, "theirs")
    refused = give(world, "docs", "birch")
    assert (refused.status, refused.code) == (429, "QUOTA_EXCEEDED")
    fill(acme, 1, "theirs")
    assert (give(world, "theirs", "birch").status, give(world, "theirs", "birch").code) == (409, "COLLECTION_ALREADY_EXISTS")
    assert give(world, "none", "birch").code == "COLLECTION_NOT_FOUND"
    assert give(world, "docs", "acme").code == "VALIDATION_ERROR"
    assert give(world, "docs", "nobody").code == "INVALID_USER_ID"
    for who in (acme, world.service(world.users["acme"])):  # nor through HiveHub's gateway
        assert who.request("PATCH", "/collections/docs", {"owner_id": world.users["birch"]}).code == "FORBIDDEN"
    assert world.service().request("PATCH", "/collections/docs", {"owner_id": world.users["birch"]}).code == "TENANT_REQUIRED"
    assert len(content(acme)) == 700 and birch.ok("GET", "/collections")["total"] == 1


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_nothing_that_is_written_meanwhile_is_lost(start_world, isolation):
    world = start_world(**{"hub.tenant_isolation": isolation})
    acme = world.client("acme")
    fill(acme, 2000)
    written, stop = {}, threading.Event()

    def write():
        client = world.client("acme")
        for n in range(100_000):
            id, payload = n % 2000, {"again": n}
            if stop.is_set() or client.put(f"/collections/docs/vectors/{id}", {"payload": payload}).status != 200:
                return
            written[str(id)] = payload

    writer = threading.Thread(target=write)
    writer.start()
    told = [give(world, "docs", "birch").code for _ in range(3)]
    stop.set()
    writer.join()
    assert written and set(told) <= {"CONFLICT", "COLLECTION_NOT_FOUND", None}
    birch = world.client("birch")
    if None not in told:  # the writer was always faster
        assert birch.ok("GET", "/collections")["total"] == 0
        assert give(world, "docs", "birch").status == 200
    for id, payload in written.items():
        assert birch.ok("GET", f"/collections/docs/vectors/{id}")["payload"] == payload
    assert world.client("acme").ok("GET", "/collections")["total"] == 0
