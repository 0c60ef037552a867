"""A backup that is uploaded in chunks counts for the storage quota from its first chunk on."""

import json

import pytest

QUOTA = 100_000
FILE = json.dumps({"collections": [{"name": "saved", "dimension": 2, "metric": "Cosine", "vectors": []}]}).encode()


@pytest.fixture
def world(start_world):
    return start_world(**{"quotas.defaults.storage_bytes": str(QUOTA)})


def send(client, offset, size, data=bytes(1000), key="a"):
    return client.post(f"/hub/backups/upload?upload={key}&offset={offset}&size={size}", data)


def used(client):
    return int(client.get("/collections").headers["X-Storage-Used"])


def test_the_announced_size_is_reserved(world):
    client, point = world.client("acme"), {"points": [{"id": 1, "vector": [1, 2]}]}
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    refused = send(client, 0, QUOTA + 1)
    assert refused.code == "QUOTA_EXCEEDED" and refused.json()["details"]["limit"] == QUOTA
    assert not list(world.node.data_dir.glob("hub_backups/*/*.part"))

    assert send(client, 0, QUOTA).status == 200 and used(client) == QUOTA
    assert client.put("/collections/docs/points", point).code == "QUOTA_EXCEEDED"
    assert send(world.client("birch"), 0, QUOTA).status == 200
    assert send(client, 1000, 2 * QUOTA).code == send(client, 0, 2 * QUOTA, key="b").code == "QUOTA_EXCEEDED"
    assert send(client, 1000, QUOTA).json()["received"] == 2000

    assert send(client, 0, 2000, key="b").status == 200 and used(client) == 2000
    client.ok("PUT", "/collections/docs/points", point)


def test_an_upload_that_fails_or_is_replaced_frees_its_reservation(world):
    client = world.client("acme")
    assert send(client, 1000, 3000).code == "CONFLICT" and used(client) == 0
    assert send(client, 0, 3000).status == 200
    assert send(client, 2000, 3000).code == "CONFLICT" and used(client) == 3000
    assert send(client, 1000, 3000, bytes(2000)).code == "INVALID_BACKUP" and used(client) == 0
    assert send(client, 0, QUOTA).status == 200
    assert client.post("/hub/backups/upload", FILE).status == 200 and used(client) == len(FILE)


def test_it_counts_once_across_another_backup_and_a_restart(world):
    client, size = world.client("acme"), QUOTA * 3 // 4
    data = FILE.ljust(size)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert send(client, 0, size, data[:1000]).status == 200
    other = client.ok("POST", "/hub/backups", {"name": "other"})["backup"]["size_bytes"]
    assert used(client) == size + other
    assert send(client, 1000, size, data[1000:2000]).status == 200
    world.node.restart()
    client = world.client("acme")
    assert used(client) == size + other
    made = send(client, 2000, size, data[2000:]).json()["backup"]
    assert used(client) == size + other
    client.ok("DELETE", f"/hub/backups/{made['id']}")
    assert used(client) == other


def test_chunks_pass_where_backups_do_not_count(start_world):
    world = start_world(**{"quotas.defaults.storage_bytes": str(QUOTA), "quotas.count_backups": "false"})
    assert send(world.client("acme"), 0, 2 * QUOTA).status == 200
