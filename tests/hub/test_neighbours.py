"""Tenants of one node that do the same thing at the same time: neither finds the other in what it is told."""
import random
import re
import threading


def test_collection_labels_keep_tenants_apart(start_world):
    world = start_world(**{"metrics.collection_labels": "true"})
    for who, times in (("acme", 2), ("birch", 3)):
        client = world.client(who)
        client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
        for _ in range(times):
            client.ok("POST", "/collections/docs/search", {"vector": [1, 0]})
    scrape = world.service().get("/metrics").text
    for who, times in (("acme", 2), ("birch", 3)):
        series = (f'vectorizer_search_requests_total{{collection="user_{world.users[who]}:docs",search_type="vector",'
                  f'status="ok"}} {times}')
        assert series in scrape
    assert 'collection="docs"' not in scrape


def test_no_number_tells_how_much_others_write(start_world):
    """What a tenant is told of its own writes, with and without another that writes between them."""
    world = start_world()
    for who in ("acme", "birch"):
        world.client(who).ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def positions(others, attempt):
        seen = []
        for n in range(3 * attempt, 3 * attempt + 3):
            for i in range(others):
                world.client("birch").ok("PUT", "/collections/docs/points", {"points": [{"id": f"{n}-{i}", "vector": [1, 1]}]})
            world.client("acme").ok("PUT", "/collections/docs/points", {"points": [{"id": f"{others}-{n}", "vector": [1, 1]}]})
            seen.append(world.client("acme").ok("POST", "/hub/backups", {"name": "b"})["backup"]["lsn"])
        return [after - before for before, after in zip(seen, seen[1:])]

    # Once a second the node records acme's own requests, which adds a step. Birch's writes would show in every attempt.
    assert any(positions(0, attempt) == positions(9, attempt) for attempt in range(20))
    written = world.client("acme").ok("PUT", "/qdrant/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    assert written["result"]["operation_id"] > 1e15, "a time, no position in the log that all share"


def test_a_full_write_queue_is_its_tenants_own(start_world):
    """One tenant fills its write queue; the other's writes are neither refused nor told how many wait."""
    limit = 4
    world = start_world(**{"backpressure.hard_limit": str(limit), "backpressure.upsert_queue_high_water": "1",
                           "durability.group_commit_us": "20000"})
    for who in ("acme", "birch"):
        world.client(who).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    refusals, stop = [], threading.Event()

    def flood(n):
        client = world.client("acme")
        for i in range(10000):
            if stop.is_set():
                return
            answer = client.put("/collections/docs/points", {"points": [{"id": f"{n}-{i}", "vector": [1, 1]}]})
            if answer.status != 200:
                refusals.append(answer)

    threads = [threading.Thread(target=flood, args=(n,)) for n in range(24)]
    for t in threads:
        t.start()
    quiet = world.client("birch")
    answers = [quiet.put("/collections/docs/points", {"points": [{"id": str(i), "vector": [1, 1]}]}) for i in range(40)]
    stop.set()
    for t in threads:
        t.join()
    assert [a.status for a in answers] == [200] * 40
    assert refusals and all(r.status == 429 and r.code == "QUEUE_FULL" for r in refusals)
    assert all(r.json()["details"]["depth"] == limit for r in refusals)


def test_a_long_build_holds_up_nobody_else_and_ends_with_its_collection(start_world):
    """These graphs take thousands of times as long as the small segments. Each tenant has one thread for builds."""
    world = start_world(**{"server.threads": "2"})
    acme, birch = world.client("acme"), world.client("birch")
    chance = random.Random(1)
    rows = [{"vector": chance.choices(range(-9, 10), k=256)} for _ in range(9000)]

    def is_indexing(client):
        return client.ok("GET", "/collections/slow")["status"] == "indexing"

    def begin_long_build(client, ef_construction):
        client.ok("POST", "/collections", {"name": "slow", "dimension": 256, "hnsw": {"m": 128, "ef_construction": ef_construction}})
        for first in range(0, len(rows), 1000):
            client.ok("POST", "/collections/slow/search", rows[0])  # or the build would wait for a pause
            client.ok("POST", "/collections/slow/vectors", {"vectors": rows[first:first + 1000]})
        assert is_indexing(client)

    def build_small_segment(client):
        client.ok("POST", "/collections", {"name": "small", "dimension": 256})
        client.ok("POST", "/collections/small/vectors", {"vectors": rows[:10]})
        assert client.ok("POST", "/collections/small/search", rows[0])["results"]
        client.seal("small")

    def builds():
        return int(re.search(r"^waggle_index_build_seconds_count (\d+)$", world.service().get("/metrics").text, re.M)[1])

    begin_long_build(acme, 4096)
    build_small_segment(birch)
    assert builds() == 1
    begin_long_build(birch, 2048)  # it would be done before acme's
    acme.ok("DELETE", "/collections/slow")
    build_small_segment(acme)
    assert builds() == 2
