"""All that a tenant has, for another tenant: POST /hub/tenant/{id}/migrate (contract tenancy.md §8)."""
import json
import random
import subprocess
import threading
import time

import pytest

from client import Disconnected
from node import built


def fill(client, count=700, name="docs", **more):
    client.ok("POST", "/collections", {"name": name, "dimension": 3, "sharding": {"shard_count": 2}, **more})
    client.ok("PUT", f"/collections/{name}/points", {"points": [
        {"id": n, "vector": [1, n, n * n % 7], "payload": {"n": n, "text": "é\n" * (n % 3)}} for n in range(count)]})


def content(client, name="docs"):
    rows, offset = {}, 0
    while True:
        page = client.ok("GET", f"/collections/{name}/vectors?limit=1000&offset={offset}")
        rows |= {v["id"]: (v["vector"], v["payload"]) for v in page["vectors"]}
        offset += len(page["vectors"])
        if not page["vectors"] or offset >= page["total"]:
            return rows


def names(client):
    return {c["name"] for c in client.ok("GET", "/collections")["collections"]}


def ask(world, kind="clone", by="acme", to="birch", **more):
    """The same request until it has an answer, as `wagglectl` does."""
    body = {"migration_type": kind, **({"target_tenant_id": world.users.get(to, to)} if to else {}), **more}
    while True:
        told = world.service().post(f"/hub/tenant/{world.users.get(by, by)}/migrate", body)
        if told.status != 504:
            return told


def statuses(told):
    return {c["name"]: c["status"] for c in told.json()["collections"]}


def stats(client):
    return client.ok("GET", "/hub/usage/statistics")["stats"]


def drift(world):
    """Accounts against what is stored, of a stopped node; the node is started again."""
    assert world.node.stop() == 0
    told = subprocess.run([built("tools/wagglectl/wagglectl"), "--output", "json", "usage", "--data-dir", str(world.node.data_dir)],
                          capture_output=True, text=True)
    world.node.start()
    assert told.returncode == 0, told
    return {t["tenant_id"]: t["account"]["vectors"] for t in json.loads(told.stdout)["tenants"]}


# ---- clone -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_a_clone_has_all_that_its_source_has(start_world, isolation):
    world = start_world(**{"hub.tenant_isolation": isolation})
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, metric="euclidean", description="hives")
    fill(acme, 5, "small")
    acme.ok("POST", "/collections", {"name": "bare", "dimension": 2})
    acme.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    acme.ok("PATCH", "/collections/docs/vectors/1/expiry", {"expires_at": 4102444800000})
    acme.ok("POST", "/collections/docs/ttl", {"ttl_secs": 86400})
    told = ask(world)
    assert told.status == 200, told
    shown = told.json()
    assert shown["success"] and (shown["collections_migrated"], shown["vectors_migrated"]) == (3, 705)
    assert statuses(told) == {"docs": "completed", "bare": "completed", "small": "completed"}
    for name in ("docs", "now", "small", "bare"):
        assert content(birch, name) == content(acme, name)
    stale = {"payload": {}, "if_version": acme.ok("GET", "/collections/small/vectors/0")["version"]}
    assert birch.put("/collections/small/vectors/0", stale).status == 412
    copy = birch.ok("GET", "/collections/docs")
    assert (copy["owner_id"], copy["description"], copy["metric"]) == (world.users["birch"], "hives", "Euclidean")
    b = stats(birch)
    assert (b["total_vectors"], b["vectors_inserted"], b["collections_created"]) == (705, 705, 3)
    assert stats(acme)["total_vectors"] == 705 and stats(acme)["collections_deleted"] == 0
    # They are apart from now on.
    birch.ok("DELETE", "/collections/small")
    acme.ok("POST", "/delete", {"collection": "docs", "id": "3"})
    assert names(acme) == {"docs", "small", "bare"} and "3" in content(birch)
    assert {world.users["acme"]: 704, world.users["birch"]: 700}.items() <= drift(world).items()


def test_nothing_of_the_target_is_overwritten(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 10)
    fill(acme, 20, "more")
    fill(acme, 30, "named")
    fill(birch, 3)
    acme.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "x", "collection_name": "named"}}]})
    birch.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "x", "collection_name": "docs"}}]})
    before = content(birch)
    told = ask(world)
    assert told.status == 200 and not told.json()["success"]
    assert statuses(told) == {"docs": "skipped", "more": "completed", "named": "skipped"}
    errors = {c["name"]: c["error"] for c in told.json()["collections"]}
    assert errors == {"docs": "COLLECTION_ALREADY_EXISTS: The target tenant already has a collection 'docs'", "more": None,
                      "named": "COLLECTION_ALREADY_EXISTS: The target tenant already has a collection 'x'"}
    assert names(birch) == {"docs", "more"} and content(birch) == before == content(birch, "x")


def test_what_has_no_room_is_not_begun(start_world):
    world = start_world(**{"quotas.defaults.vector_count": "1000", "quotas.defaults.collection_count": "2"})
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 600)
    fill(acme, 1, "one")
    fill(birch, 400, "theirs")
    refused = ask(world)
    assert (refused.status, refused.code, refused.error["details"]["quota_type"]) == (429, "QUOTA_EXCEEDED", "collection_count")
    acme.ok("DELETE", "/collections/one")
    assert ask(world).status == 200 and stats(birch)["total_vectors"] == 1000
    birch.ok("DELETE", "/collections/docs")
    birch.ok("POST", "/collections/theirs/points", {"points": [{"id": "one more", "vector": [1, 1, 1]}]})
    refused = ask(world)
    assert refused.code == "QUOTA_EXCEEDED" and refused.error["details"]["quota_type"] == "vector_count"
    assert names(birch) == {"theirs"}


def test_a_dry_run_says_what_would_be(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 10)
    fill(acme, 20, "more")
    fill(birch, 3)
    told = ask(world, dry_run=True).json()
    assert (told["success"], told["dry_run"], told["collections_migrated"], told["vectors_migrated"]) == (False, True, 1, 20)
    assert told["message"] == "Would clone 1 collections with 20 vectors; 1 would be left out"
    assert {c["name"]: c["status"] for c in told["collections"]} == {"docs": "skipped", "more": "pending"}
    assert names(birch) == {"docs"} and ask(world, "transfer_ownership", dry_run=True).json()["message"].startswith("Would transfer 1 ")
    assert names(acme) == {"docs", "more"} and names(birch) == {"docs"}
    assert ask(world, dry_run=True, by="99999999-9999-4999-8999-999999999999").code == "TENANT_NOT_FOUND"


def test_who_may_and_who_not(world):
    acme = world.client("acme")
    fill(acme, 3)
    nobody = "99999999-9999-4999-8999-999999999999"
    assert ask(world, by=nobody).code == "TENANT_NOT_FOUND"
    assert ask(world, by="x").code == ask(world, to="x").code == "INVALID_USER_ID"
    assert ask(world, to="acme").code == ask(world, to=None).code == ask(world, kind="swap").code == "VALIDATION_ERROR"
    for who in (acme, world.service(world.users["acme"])):
        assert who.post(f"/hub/tenant/{world.users['acme']}/migrate", {"migration_type": "clone"}).code == "FORBIDDEN"
    # One who is kept out gets nothing; what a suspended one has may be copied.
    operator = world.service()
    operator.ok("POST", f"/hub/tenant/{world.users['birch']}/suspend")
    assert ask(world).code == "TENANT_SUSPENDED"
    operator.ok("POST", f"/hub/tenant/{world.users['birch']}/resume")
    operator.ok("POST", f"/hub/tenant/{world.users['acme']}/suspend")
    assert ask(world).json()["collections_migrated"] == 1


def test_a_clone_while_the_source_is_written_to(world):
    """It is the source at one moment: of two points that are always written together it has both or none."""
    acme = world.client("acme")
    fill(acme, 2000)
    fill(acme, 0, "pairs")
    stop, written = threading.Event(), []

    def write():
        client, n = world.client("acme"), 0
        while not stop.is_set():
            n += 1
            client.ok("POST", "/collections/pairs/points", {"points": [{"id": f"{n}{side}", "vector": [n, 1, 1]} for side in "ab"]})
            written.append(n)

    writer = threading.Thread(target=write)
    writer.start()
    while len(written) < 20:
        time.sleep(0.01)
    told = ask(world)
    stop.set()
    writer.join()
    assert told.json()["success"], told
    copied = set(content(world.client("birch"), "pairs"))
    assert copied == {f"{n}{side}" for n in range(1, len(copied) // 2 + 1) for side in "ab"} and len(copied) >= 40


@pytest.mark.parametrize("seed", range(4))
def test_a_killed_clone_goes_on(world, seed):
    acme = world.client("acme")
    for n in range(4):
        fill(acme, 800, f"c{n}")
    before = {name: content(acme, name) for name in names(acme)}
    operator, rng = world.service(), random.Random(seed)

    def begin():
        try:
            operator.post(f"/hub/tenant/{world.users['acme']}/migrate", {"migration_type": "clone", "target_tenant_id": world.users["birch"]})
        except Disconnected:
            pass

    asking = threading.Thread(target=begin)
    asking.start()
    time.sleep(rng.uniform(0.005, 0.4))
    world.node.kill9()
    asking.join()
    world.node.start()
    told = ask(world)
    birch = world.client("birch")
    if statuses(told) != dict.fromkeys(before, "completed"):  # it had been answered when the node died
        assert set(statuses(told).values()) == {"skipped"}, told
    assert {name: content(birch, name) for name in names(birch)} == before
    assert {world.users["acme"]: 3200, world.users["birch"]: 3200}.items() <= drift(world).items()


# ---- transfer --------------------------------------------------------------------------------------------------------


def transfer(world, **more):
    return ask(world, "transfer_ownership", **more)


def test_a_transfer_leaves_nothing_behind(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, description="hives")
    fill(acme, 5, "small")
    fill(acme, 6, "theirs")
    fill(birch, 2, "theirs")
    before = {name: content(acme, name) for name in names(acme)}
    told = transfer(world)
    assert statuses(told) == {"docs": "completed", "small": "completed", "theirs": "skipped"} and not told.json()["success"]
    assert names(acme) == {"theirs"} and content(acme, "theirs") == before["theirs"] and len(content(birch, "theirs")) == 2
    assert content(birch) == before["docs"] and content(birch, "small") == before["small"]
    assert birch.ok("GET", "/collections/docs")["description"] == "hives"
    a, b = stats(acme), stats(birch)
    assert (a["total_vectors"], a["vectors_deleted"], a["collections_deleted"]) == (6, 705, 2)
    assert (b["total_vectors"], b["vectors_inserted"], b["collections_created"]) == (707, 707, 3)
    acme.ok("DELETE", "/collections/theirs")
    # And back again: a clone that deletes its source is the same.
    birch.ok("DELETE", "/collections/theirs")
    assert ask(world, by="birch", to="acme", delete_source=True).json()["message"] == "Transferred 2 collections with 705 vectors"
    assert names(birch) == set() and content(acme) == before["docs"]


def test_a_transfer_loses_nothing_that_is_written_meanwhile(world):
    fill(world.client("acme"), 2000)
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
    told = transfer(world)
    stop.set()
    writer.join()
    move = told.json()["collections"][0]
    assert written and (move["status"] == "completed" or move["error"].startswith("CONFLICT: ")), told
    if move["status"] != "completed":
        assert names(world.client("birch")) == set()
        assert transfer(world).json()["success"]
    assert names(world.client("acme")) == set()
    there = content(world.client("birch"))
    assert len(there) == 2000 and {id: there[id][1] for id in written} == written


@pytest.mark.full
def test_points_that_end_hold_up_no_transfer(world):
    """They are deleted every second or so, which takes less time than to copy all."""
    acme, count = world.client("acme"), 60_000
    acme.ok("POST", "/collections", {"name": "docs", "dimension": 3, "sharding": {"shard_count": 2}})
    for at in range(0, count, 10_000):
        acme.ok("PUT", "/collections/docs/points", {"points": [{"id": n, "vector": [1, n, 1]} for n in range(at, at + 10_000)]})
    now = int(time.time() * 1000)
    acme.ok("PUT", "/collections/docs/points", {"points": [
        {"id": f"ends {n}", "vector": [1, 1, 1], "expires_at": now + 20 * n} for n in range(1, 3000)]})
    told = transfer(world)
    assert told.json()["success"] and names(world.client("acme")) == set(), told
    assert world.client("birch").ok("GET", "/collections/docs")["vector_count"] >= count


@pytest.mark.parametrize("after", [0.02, 0.1, 0.4])
def test_a_name_that_the_target_takes_meanwhile_stays(world, after):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 9000)
    fill(birch, 1, "mine")

    def name(client, collection):
        client.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": collection}}]})

    name(acme, "docs")
    taking = threading.Timer(after, name, (birch, "mine"))
    taking.start()
    told = ask(world)
    taking.join()
    assert statuses(told)["docs"] in ("completed", "skipped") and birch.ok("GET", "/collections/now")["name"] == "mine"


@pytest.mark.parametrize("seed", range(8))
def test_a_killed_transfer_loses_nothing_and_doubles_nothing(world, seed):
    """Many small collections, so that the end comes between any two steps."""
    acme = world.client("acme")
    for n in range(30):
        fill(acme, n, f"c{n}")
    before = {name: content(acme, name) for name in names(acme)}
    rng, kills = random.Random(seed), 0
    while kills < 4:
        body = {"migration_type": "transfer_ownership", "target_tenant_id": world.users["birch"]}
        operator = world.service()

        def begin():
            try:
                operator.post(f"/hub/tenant/{world.users['acme']}/migrate", body)
            except Disconnected:
                pass

        asking = threading.Thread(target=begin)
        asking.start()
        time.sleep(rng.uniform(0.005, 0.25))
        world.node.kill9()
        asking.join()
        world.node.start()
        kills += 1
    told = transfer(world)
    assert told.json()["success"], told
    birch = world.client("birch")
    assert names(world.client("acme")) == set() and {name: content(birch, name) for name in names(birch)} == before
    vectors = drift(world)
    assert (vectors[world.users["acme"]], vectors[world.users["birch"]]) == (0, sum(range(30)))


def test_the_command_line(world):
    fill(world.client("acme"), 3)
    key = world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]

    def run(*words):
        return subprocess.run([built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "tenant", *words],
                              capture_output=True, text=True, env={"WAGGLE_TOKEN": key})

    told = run("clone", world.users["acme"], "--to", world.users["birch"], "--dry-run")
    assert told.returncode == 0 and "Would clone 1 collections" in told.stdout and names(world.client("birch")) == set(), told
    told = run("clone", world.users["acme"], "--to", world.users["birch"])
    assert told.returncode == 0 and "Cloned 1 collections with 3 vectors" in told.stdout, told
    told = run("clone", world.users["acme"], "--to", world.users["birch"])
    assert told.returncode == 1 and "COLLECTION_ALREADY_EXISTS" in told.stdout, told
    world.client("birch").ok("DELETE", "/collections/docs")
    told = run("--dry-run", "transfer", world.users["acme"], "--to", world.users["birch"], "--yes")
    assert told.returncode == 0 and names(world.client("acme")) == {"docs"} and names(world.client("birch")) == set(), told
    told = run("transfer", world.users["acme"], "--to", world.users["birch"], "--yes")
    assert told.returncode == 0 and names(world.client("acme")) == set(), told


@pytest.mark.parametrize("backups", [True, False])
def test_a_transfer_loses_no_snapshot(start_world, backups):
    world = start_world(**{"backup.enabled": str(backups).lower()})
    acme, birch = world.client("acme"), world.client("birch")
    for name in ("docs", "plain"):
        fill(acme, 5, name)
    before, snapshot = content(acme), acme.ok("POST", "/collections/docs/snapshot")["id"]
    told = ask(world, "transfer_ownership")
    assert statuses(told) == {"docs": "completed" if backups else "failed", "plain": "completed"}
    assert (names(acme), names(birch)) == ((set(), {"docs", "plain"}) if backups else ({"docs"}, {"plain"}))
    acme.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert content(acme) == before
