"""A fork is a collection like any other, billed at its full size."""

import json

from backup_steps import ctl, ctl_ok
from disk_collections import embeddings, upsert

FORK = "/collections/docs/fork"


def fill(client):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 32, "description": "Bees"})
    upsert(client, "docs", embeddings(30, 32))


def used(client):
    quota = client.ok("GET", "/hub/usage/quota")["quota"]
    return [quota[name]["used"] for name in ("collections", "vectors", "storage")]


def test_it_has_the_settings_and_points_but_no_aliases_or_snapshots(world):
    client = world.client("acme")
    fill(client)
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 3600})
    client.ok("PUT", "/qdrant/collections/docs/index", {"field_name": "kind", "field_schema": "keyword"})
    client.ok(
        "POST", "/collections/docs/points", {"points": [{"id": "a", "vector": [1] * 32, "payload": {"kind": "x"}}]}
    )
    alias = {"create_alias": {"collection_name": "docs", "alias_name": "live"}}
    client.ok("POST", "/qdrant/collections/aliases", {"actions": [alias]})
    _, points, size = used(client)
    client.ok("POST", "/collections/docs/snapshot")
    before = used(client)

    forked = client.ok("POST", "/collections/live/fork", {"new_name": "staging"})
    assert forked == {"success": True, "collection": "staging", "vector_count": points, "size_bytes": size}
    assert used(client) == [2, 2 * points, before[2] + size]
    for path in ("/collections/{}/vectors/a", "/qdrant/collections/{}"):
        source, fork = (client.ok("GET", path.format(name)) for name in ("docs", "staging"))
        for key in ("vector", "payload", "version", "expires_at"):
            assert source.get(key) == fork.get(key)
    assert fork["result"]["config"] == source["result"]["config"]
    assert fork["result"]["payload_schema"] == source["result"]["payload_schema"]
    assert client.ok("GET", "/collections/staging")["description"] == "Bees"
    assert client.ok("GET", "/collections/staging/snapshots")["snapshots"] == []
    assert client.ok("GET", "/qdrant/collections/staging/aliases")["result"]["aliases"] == []
    client.ok("DELETE", "/collections/staging/vectors/a")
    assert client.ok("GET", "/collections/live/vectors/a")["payload"] == {"kind": "x"}


def test_documents_are_forked_and_change_apart(world):
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "embedding_provider": "bm25"})
    client.ok("PUT", "/collections/docs/documents/bees.md", {"text": "Bees dance. " * 900})
    client.ok("POST", FORK, {"new_name": "staging"})
    client.ok("PUT", "/collections/staging/documents/bees.md", {"text": "Ants march."})

    def found(name, word):
        return bool(client.ok("POST", f"/collections/{name}/query", {"text": word})["results"])

    assert [found(name, word) for name in ("docs", "staging") for word in ("dance", "march")] == [1, 0, 0, 1]
    assert client.ok("GET", "/collections/staging")["document_count"] == 1


def test_the_quota_decides_and_a_repeated_request_is_billed_once(world):
    client, quota = world.client("acme"), f"/hub/tenant/{world.users['acme']}/quota"
    fill(client)
    before = used(client)
    world.service().ok("PUT", quota, {"limits": {"vector_count": 59}})
    assert (client.post(FORK, {"new_name": "staging"}).code, used(client)) == ("QUOTA_EXCEEDED", before)
    world.service().ok("PUT", quota, {"limits": {"vector_count": 60}})
    request = {"X-Waggle-Request-Id": "fork-1"}
    first, again = (client.ok("POST", FORK, {"new_name": "staging"}, headers=request) for _ in range(2))
    assert (again, used(client)) == (first, [2 * number for number in before])


def test_bad_input_and_other_tenants_change_nothing(world):
    client, stranger = world.client("acme"), world.client("birch")
    fill(client)
    before = used(client)
    for body in ({}, {"new_name": ""}, {"new_name": "a/b"}, {"new_name": ":graph"}, {"name": "x"}, {"new_name": 1}):
        assert client.post(FORK, body).status == 400, body
    assert client.post(FORK, {"new_name": "docs"}).code == "COLLECTION_ALREADY_EXISTS"
    assert client.post("/collections/none/fork", {"new_name": "x"}).code == "COLLECTION_NOT_FOUND"
    assert client.post(FORK, {"new_name": f"user_{world.users['birch']}:gift"}).status in (400, 403, 404)
    for name in ("docs", f"user_{world.users['acme']}:docs"):
        assert stranger.post(f"/collections/{name}/fork", {"new_name": "mine"}).status in (400, 403, 404)
    assert (used(client), used(stranger)) == (before, [0, 0, 0])


def test_wagglectl_forks(world):
    client, as_acme = world.client("acme"), {"node": world.node, "token": world.keys["acme"]["key"]}
    fill(client)
    assert b"would fork 'docs' with 30" in ctl_ok("collections", "fork", "docs", "a", "--dry-run", **as_acme)
    assert b"forked 'docs' with 30 vectors as 'a'" in ctl_ok("collections", "fork", "docs", "a", **as_acme)
    for options in ([], ["--dry-run"]):
        assert b"already exists" in ctl("collections", "fork", "docs", "a", *options, **as_acme).stderr
        assert ctl("collections", "fork", "docs", "a/b", *options, **as_acme).returncode == 2
    assert json.loads(ctl_ok("collections", "fork", "a", "b", "--output", "json", **as_acme))["collection"] == "b"
