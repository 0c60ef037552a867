"""The limits on backups never take the last backup of a collection."""

from saved import create, fill, held, restore


def names(client):
    return [one["name"] for one in client.ok("GET", "/hub/backups")["backups"]]


def test_ten_backups_of_one_collection_spare_the_only_one_of_others(client):
    for name in ("rare", "deleted", "busy"):
        fill(client, name, 3)
    before = held(client, "deleted")
    create(client, "rare", collections=["rare"])
    only = create(client, "deleted", collections=["deleted"])
    client.ok("DELETE", "/collections/deleted")
    for n in range(10):
        create(client, f"busy {n}", collections=["busy"])
    assert names(client) == [*(f"busy {n}" for n in range(9, 1, -1)), "deleted", "rare"]
    assert restore(client, only)["success"] and held(client, "deleted") == before


def test_a_backup_is_refused_while_all_others_are_the_last_of_a_collection(make_node):
    client = make_node({"backup.max_backups_per_user": 2}).start().client()
    for name in "abc":
        fill(client, name, 3)
    for name in "ab":
        create(client, name, collections=[name])
    refused = client.post("/hub/backups", {"name": "c", "collections": ["c"]})
    assert refused.status == 409 and "backup.max_backups_per_user" in refused.text, refused
    assert names(client) == ["b", "a"]
    create(client, "b again", collections=["b"])
    assert names(client) == ["b again", "a"]
    create(client, "all")
    assert names(client) == ["all", "b again"]


def test_deleted_collections_do_not_stop_the_rotation(make_node):
    client = make_node({"backup.max_backups_per_user": 4}).start().client()
    fill(client, "docs", 3)
    for day in range(6):
        fill(client, f"log-{day}", 3)
        create(client, f"day {day}")
        client.ok("DELETE", f"/collections/log-{day}")
    for day in range(6, 9):
        create(client, f"day {day}")
    assert names(client) == ["day 8", "day 7", "day 5", "day 4"]
