"""HiveHub is told of collections where it wants to be (`hub.paths.create_collection`, `delete_collection`), and its ids are used."""
import time

from test_gauge_reports import until
from test_usage_reports import report_all, stats, told_of

TOLD = {"hub.paths.create_collection": "POST /api/internal/{service}/user/{user_id}/collections",
        "hub.paths.delete_collection": "DELETE /api/internal/{service}/collection/{collection_id}"}


def known_to_hub(world, who):
    answer = world.hub.call("GET", f"/api/internal/vectorizer/user/{world.users[who]}/collections").json()
    return {c["collection_name"]: c["collection_id"] for c in answer["collections"]}


def ids(client):
    return {c["name"]: c["collection_id"] for c in stats(client)["collections"]}


def test_hivehubs_id_is_kept_and_used(start_world):
    world = start_world(**TOLD)
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 3})
    client.ok("POST", "/insert", {"collection": "made_by_insert", "text": "honey"})
    until(lambda: len(known_to_hub(world, "acme")) == 2 and ids(client) == known_to_hub(world, "acme"), 30, "its ids are not used")
    given = known_to_hub(world, "acme")
    client.ok("POST", "/collections/docs/rename", {"new_name": "renamed"})
    world.node.kill9()
    world.node.start()
    assert ids(world.client("acme")) == {"renamed": given["docs"], "made_by_insert": given["made_by_insert"]}
    report_all(world)
    assert {c["collection_name"]: c["collection_id"] for c in told_of(world, "acme")["collections"]} == {
        "renamed": given["docs"], "made_by_insert": given["made_by_insert"]}
    world.client("acme").ok("DELETE", "/collections/renamed")
    until(lambda: set(known_to_hub(world, "acme")) == {"made_by_insert"}, 30, "it is not told of a deleted collection")
    assert world.hub.asked("create_collection") == 2, "told again of what it knows"


def test_a_silent_hub_holds_up_nobody_and_hears_of_it_later(start_world):
    world = start_world(**TOLD)
    client = world.client("acme")
    client.ok("GET", "/collections")
    world.hub.fault("hang", operation="create_collection")
    began = time.time()
    for n in range(5):
        client.ok("POST", "/collections", {"name": f"c{n}", "dimension": 2})
    assert time.time() - began < 10  # each call to HiveHub would wait for two seconds, and be repeated
    client.ok("DELETE", "/collections/c0")
    world.hub.heal()
    until(lambda: ids(client) == known_to_hub(world, "acme"), 120, "it never hears of them")


def test_nobody_is_told_by_default(world):
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("DELETE", "/collections/docs")
    time.sleep(2)
    assert world.hub.asked("create_collection") == world.hub.asked("delete_collection") == 0


def test_a_collection_that_is_embedded_again_keeps_its_id(start_world):
    world = start_world(**TOLD)
    client = world.client("acme")
    client.ok("POST", "/insert", {"collection": "docs", "text": "honey"})
    body = {"embedding_provider": "none"}
    body["cursor"] = client.ok("POST", "/collections/docs/reembed", body)["cursor"]
    until(lambda: len(known_to_hub(world, "acme")) == 2 and ids(client) == known_to_hub(world, "acme"), 30, "its ids are not used")
    given = {"docs": known_to_hub(world, "acme")["docs"]}
    assert client.ok("POST", "/collections/docs/reembed", body)["state"] == "completed"
    until(lambda: known_to_hub(world, "acme") == given, 30, "it is not told that the replacement has gone")
    assert ids(client) == given
