"""A backup that is uploaded in chunks must fit the storage quota from its first chunk on."""

QUOTA = 100_000


def send(client, offset, size):
    return client.post(f"/hub/backups/upload?upload=a&offset={offset}&size={size}", bytes(1000))


def test_every_chunk_is_checked_by_the_announced_size(start_world):
    world = start_world(**{"quotas.defaults.storage_bytes": str(QUOTA)})
    client = world.client("acme")
    refused = send(client, 0, QUOTA + 1)
    assert refused.code == "QUOTA_EXCEEDED"
    assert refused.json()["details"]["limit"] == QUOTA
    assert not list(world.node.data_dir.glob("hub_backups/*/*.part"))
    assert send(client, 0, QUOTA).status == 200
    assert send(client, 1000, 2 * QUOTA).code == "QUOTA_EXCEEDED"

    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 2]}]})
    assert send(client, 1000, QUOTA).code == "QUOTA_EXCEEDED"
    assert send(world.client("birch"), 0, QUOTA).status == 200
    client.ok("DELETE", "/collections/docs")
    assert send(client, 1000, QUOTA).json()["received"] == 2000


def test_chunks_pass_where_backups_do_not_count(start_world):
    world = start_world(**{"quotas.defaults.storage_bytes": str(QUOTA), "quotas.count_backups": "false"})
    assert send(world.client("acme"), 0, 2 * QUOTA).status == 200
