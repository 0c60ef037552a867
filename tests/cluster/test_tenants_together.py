"""What holds for a tenant on one node holds on several, whoever leads them and whoever dies."""
import hashlib
import threading
import uuid

from client import Disconnected
from mock_hub import bearer

QUOTA, WRITERS, EACH = 240, 8, 50
FAST = {"rate_limiting.default_requests_per_minute": "1000000", "rate_limiting.default_requests_per_hour": "1000000",
        "rate_limiting.default_requests_per_day": "1000000", "hub.usage_report_interval": "10"}


def insist(nodes, headers, point):
    """Asks one node after another, with one request id, until the point is in or refused."""
    request_id = str(uuid.uuid4())
    for attempt in range(400):
        node = nodes[attempt % len(nodes)]
        try:
            answer = node.client(timeout=10, headers=headers).put("/collections/docs/points", {"points": [point]},
                                                                  headers={"X-Waggle-Request-Id": request_id})
        except (Disconnected, OSError):
            continue
        if answer.status < 300 or answer.code == "QUOTA_EXCEEDED":
            return answer.status
        assert answer.status == 503, (answer.status, answer.text)
    raise AssertionError("no answer")


def test_quotas_and_usage_are_exact_while_leaders_die(company):
    world = company(**FAST, **{"quotas.defaults.vector_count": str(QUOTA)})
    cluster, headers = world.cluster, bearer(world.keys["acme"])
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    taken = []

    def write(writer):
        for i in range(EACH):
            nodes = cluster.nodes[writer % 3:] + cluster.nodes[:writer % 3]
            taken.append(insist(nodes, headers, {"id": f"{writer}-{i}", "vector": [i, 1]}))

    writers = [threading.Thread(target=write, args=(n,)) for n in range(WRITERS)]
    for t in writers:
        t.start()
    for _ in range(2):
        cluster.wait_until(lambda before=len(taken): len(taken) > before + QUOTA // 4 or len(taken) == WRITERS * EACH)
        leader = cluster.leader_of(world.users["acme"])
        leader.kill9()
        leader.start()
    for t in writers:
        t.join()
    assert len(taken) == WRITERS * EACH and sum(status < 300 for status in taken) == QUOTA
    for node in cluster.nodes:
        mine = node.client(headers=headers)
        assert mine.ok("GET", "/collections/docs")["vector_count"] == QUOTA
        assert mine.ok("GET", "/cluster/usage")["vectors"] == QUOTA

    def told():
        return world.hub.control("GET", f"/usage/{world.users['acme']}")["totals"].get("vectors_inserted", 0)
    cluster.wait_until(lambda: told() >= QUOTA)
    for node in cluster.nodes:  # each reports what is left when it ends
        assert node.stop() == 0
    assert told() == QUOTA


def test_a_new_leader_resends_a_report_unchanged(company):
    world = company(**FAST, **{"cluster.groups": 1})
    cluster, acme = world.cluster, world.users["acme"]

    def reports():
        return world.hub.control("GET", f"/usage/{acme}")

    world.hub.fault("status", operation="report_usage", status=400, when="after")  # taken, but never acknowledged
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    cluster.wait_until(lambda: reports()["totals"].get("api_requests") or reports()["totals"].get("collections_created"))
    cluster.leader_of(acme).kill9()
    cluster.leader_of(acme)
    cluster.wait_until(lambda before=reports()["duplicates"]: reports()["duplicates"] > before)
    assert reports()["altered"] == 0


def test_graph_overrides_hold_on_every_node(company):
    world = company(**FAST)
    world.service().ok("PUT", f"/hub/tenant/{world.users['acme']}/quota", {"limits": {"node_count": 1}})
    clients = [node.client(headers=bearer(world.keys["acme"])) for node in world.cluster.nodes]
    world.cluster.wait_until(lambda: clients[0].ok("GET", "/hub/usage/quota")["quota"]["graph"]["nodes"]["limit"] == 1)
    assert [client.post("/cypher", {"query": "CREATE ()"}).status for client in clients] == [200, 429, 429]


def test_no_node_shows_a_tenant_another_one(company):
    world = company()
    world.client("acme").ok("POST", "/collections", {"name": "secret", "dimension": 2})
    world.client("birch").ok("POST", "/collections", {"name": "own", "dimension": 2})
    for node in world.cluster.nodes:
        for consistency in ("strong", "eventual"):
            birch = node.client(headers=bearer(world.keys["birch"]))
            world.cluster.wait_until(lambda b=birch, c=consistency: b.get(f"/collections/own?consistency={c}").status == 200)
            theirs, none = (birch.get(f"/collections/{name}?consistency={consistency}", headers={"X-Correlation-ID": "same"})
                            for name in ("secret", "nobody"))
            assert theirs.status == none.status == 404
            assert theirs.text.replace("secret", "nobody") == none.text
            listed = birch.ok("GET", f"/collections?consistency={consistency}")["collections"]
            assert [c["name"] for c in listed] == ["own"]
        replicas = birch.ok("GET", "/replication/replicas")
        assert replicas["count"] == 2 and not any("address" in r for r in replicas["replicas"])
        assert not any(name in r for r in replicas["replicas"] for name in ("offset", "operations_synced", "lag", "lag_operations"))
        stats = birch.ok("GET", "/replication/stats")
        assert not any(stats[name] for name in ("master_offset", "replica_offset", "lag_operations", "total_replicated", "bytes_sent"))


def test_a_revoked_key_opens_no_node(company):
    world = company(**{"hub.cache.api_key_ttl_seconds": "86400"})
    key = world.hub.key(world.users["acme"], "ADMIN")
    clients = [node.client(headers=bearer(key)) for node in world.cluster.nodes]
    for client in clients:
        assert client.get("/collections?consistency=eventual").status == 200
    world.hub.act("keys", key["id"], "revoke")
    event = {"id": "e1", "type": "key.revoked", "at": "2026-01-01T00:00:00Z",
             "key_sha256": hashlib.sha256(key["key"].encode()).hexdigest()}
    assert world.service().ok("POST", "/hub/events", {"events": [event]})["accepted"] == 1
    for client in clients:
        assert client.get("/collections?consistency=eventual").code == "AUTH_INVALID_KEY"
        assert client.get("/collections").code == "AUTH_INVALID_KEY"


def test_replication_says_how_far_everybody_is(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.client().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    stats = {}

    def has_caught_up():
        """Keeps that response, because the node logs entries of its own at any time."""
        stats.update(leader.client().ok("GET", "/replication/stats"))
        return stats["lag_operations"] == 0
    cluster.wait_until(has_caught_up)
    assert (stats["role"], stats["connected_replicas"], stats["lag_ms"]) == ("Master", 2, 0)
    assert stats["bytes_sent"] > 0 and stats["master_offset"] == stats["replica_offset"] > 0
    listed = leader.client().ok("GET", "/replication/replicas")
    assert listed["count"] == 2 and {r["status"] for r in listed["replicas"]} == {"Connected"}
    follower = next(n for n in cluster.nodes if n is not leader)
    assert follower.client().ok("GET", "/replication/stats")["role"] == "Replica"
    assert leader.client().post("/replication/configure", {}).code == "CONFLICT"
    follower.kill9()
    cluster.wait_until(lambda: {r["status"] for r in leader.client().ok("GET", "/replication/replicas")["replicas"]}
                       == {"Connected", "Disconnected"})


def test_a_tenant_reads_what_it_did_on_whichever_node_led(company):
    """Each node records what it has answered; the records come as one list, newest first."""
    world = company(**FAST)
    cluster, acme, birch = world.cluster, world.users["acme"], world.client("birch")
    mine, operator = world.client("acme"), cluster.any()
    led = set()
    for n in range(9):
        leader = cluster.leader_of(acme)
        led.add(leader.settings["cluster.node_id"])
        mine.ok("POST", "/collections", {"name": f"c{n}", "dimension": 2}, headers={"X-Correlation-ID": f"mine-{n}"})
        birch.ok("GET", "/collections", headers={"X-Correlation-ID": f"other-{n}"})
        if n % 3 == 2:
            others = [m["id"] for m in cluster.members() if m["name"] not in led]
            if others:
                operator.ok("POST", "/cluster/failover", {"replica_id": others[0], "tenant_id": acme})
    assert len(led) == 3
    expected = [f"mine-{n}" for n in reversed(range(9))]
    for node in cluster.nodes:
        client, entries, cursor = node.client(headers=bearer(world.keys["acme"])), [], ""
        while True:
            page = client.ok("GET", f"/auth/audit?limit=4&action=create_collection{cursor}")
            assert "complete" not in page
            entries += page["entries"]
            if "next_cursor" not in page:
                break
            cursor = "&cursor=" + page["next_cursor"]
        assert [e["correlation_id"] for e in entries] == expected
    last = next(node for node in cluster.nodes if node is not cluster.leader_of(acme) and node is not cluster.leader())
    last.kill9()
    alive = cluster.alive()[0].client(headers=bearer(world.keys["acme"]))
    cluster.wait_until(lambda: alive.ok("GET", "/auth/audit?action=create_collection").get("complete") is False)
