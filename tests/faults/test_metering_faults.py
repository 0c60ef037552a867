"""Killed quota ledgers and usage reporters lose no usage, bill none twice and let nobody past a limit."""

import json
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster_nodes import Cluster
from faults import fault_names, inject
from mcp_client import Mcp, McpError
from mock_hub import bearer

CLIENTS = 6
FAULT_EVERY = {  # steps of a client
    "kill quota_ledger": 2,
    "kill usage_reporter": 15,
    "throw usage_reporter": 23,
    "throw usage_writer": 31,
    "throw usage_rounds": 47,
}
until = Cluster.wait_until


def at_once(work):
    with ThreadPoolExecutor(CLIENTS) as pool:
        return list(pool.map(work, range(CLIENTS)))


def billed(world, user):
    return world.hub.control("GET", f"/usage/{user}")


def use_with_faults(nodes, key, number, steps):
    """One client's load. Returns its own count of what it used, and of the faults that hit."""
    client, used, hits = nodes[number % len(nodes)].client(headers=bearer(key)), Counter(), Counter()
    name = f"c{number}"

    def send(method, path, body, **units):
        text = json.dumps(body)
        answer = client.request(method, path, text)
        assert answer.status == 200, answer
        used.update(api_requests=1, bytes_in=len(text), bytes_out=len(answer.body), **units)

    send("POST", "/collections", {"name": name, "dimension": 2}, collections_created=1)
    for step in range(1, steps):
        send(
            "PUT", f"/collections/{name}/points", {"points": [{"id": str(step), "vector": [1, 0]}]}, vectors_inserted=1
        )
        for _ in range(3):
            send("POST", f"/collections/{name}/search", {"vector": [1, 0], "limit": 1}, search_count=1)
        if step % 4 == 0:
            send("POST", "/batch_delete", {"collection": name, "ids": [str(step)]}, vectors_deleted=1)
        for fault, period in FAULT_EVERY.items():
            if (step + number) % period == 0:
                hits[fault] += sum(inject(node, fault) for node in nodes)
    return used, hits


def check_exact_bill(world, nodes, steps):
    users = [world.hub.user(f"user{n}") for n in range(CLIENTS // 2)]
    keys = [world.hub.key(user, "ADMIN") for user in users]
    world.hub.fault("latency", operation="report_usage", ms=20)  # so that kills meet reports in flight
    results = at_once(lambda n: use_with_faults(nodes, keys[n // 2], n, steps))
    hits = sum((hit for _, hit in results), Counter())
    assert hits.keys() == FAULT_EVERY.keys()
    used = {user: results[2 * n][0] + results[2 * n + 1][0] for n, user in enumerate(users)}

    def all_billed():
        return all(Counter(billed(world, user)["totals"]) >= units for user, units in used.items())

    # A restarted reporter finds its backlog without the help of the last round.
    for node in nodes:
        until(lambda node=node: inject(node, "kill usage_reporter"))
    until(all_billed)
    for node in nodes:
        assert node.stop() == 0
        assert "actors were still alive" not in node.log_path.read_text()
    for user, units in used.items():
        told = billed(world, user)
        assert {name: told["totals"][name] for name in units} == units
        assert (told["overlaps"], told["gaps"], told["altered"]) == (0, [], 0)


@pytest.mark.parametrize("steps", [60, pytest.param(1000, marks=pytest.mark.full)])
def test_the_bill_matches_the_clients_count(world, steps):
    check_exact_bill(world, [world.node], steps)


@pytest.mark.full
def test_each_group_reports_its_own_tenants(company, no_limits):
    world = company(**no_limits, **{"cluster.groups": "3", "hub.usage_report_interval": "10"})
    assert [inject(node, "kill usage_reporter") for node in world.cluster.nodes] == [3, 3, 3]
    check_exact_bill(world, world.cluster.nodes, 200)


@pytest.mark.parametrize("by", ["successor", pytest.param("retry", marks=pytest.mark.full)])
def test_a_report_whose_reply_was_lost_is_repeated_unchanged(start_world, by):
    world = start_world(**{"hub.usage_report_interval": "3600"})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    world.hub.fault("reset", operation="report_usage", when="after")
    operator = world.service()
    assert inject(world.node, "kill usage_reporter") == 1
    until(lambda: "\nwaggle_usage_unacked_reports 1" in operator.get("/metrics").text)
    world.hub.heal()
    if by == "successor":
        assert inject(world.node, "kill usage_reporter") == 1
    until(lambda: "\nwaggle_usage_unacked_reports 0" in operator.get("/metrics").text, 120)
    told = billed(world, world.users["acme"])
    assert told["duplicates"] > 0
    assert (told["totals"]["collections_created"], told["totals"]["api_requests"], told["altered"]) == (1, 1, 0)


@pytest.mark.parametrize(
    ("setting", "code", "inserts"),
    [
        ("rate_limiting.default_requests_per_hour", "RATE_LIMIT_EXCEEDED", 149),
        ("quotas.defaults.requests_per_month", "QUOTA_EXCEEDED", 149),
        ("quotas.defaults.vector_count", "QUOTA_EXCEEDED", 150),
    ],
)
def test_a_limit_is_reached_exactly(start_world, setting, code, inserts):
    world = start_world(**{setting: "150"})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def insert(number):
        client, seen = world.client("acme"), Counter()
        for n in range(50):
            answer = client.put("/collections/docs/points", {"points": [{"id": f"{number}-{n}", "vector": [1, 0]}]})
            seen["ok" if answer.status == 200 else answer.code] += 1
            if n % 2:
                seen["kills"] += inject(world.node, "kill quota_ledger")
        return seen

    seen = sum(at_once(insert), Counter())
    assert seen.pop("kills") > 10
    assert seen == {"ok": inserts, code: 50 * CLIENTS - inserts}


def kill_ledgers(node):
    inject(node, "kill quota_ledger")
    until(lambda: "kill quota_ledger" not in fault_names(node))


def test_open_streams_and_tool_calls_still_count(start_world):
    world = start_world(**{"limits.max_streams_per_tenant": "1", "mcp.rate_limits.requests_per_hour": "1"})
    first, second = (Mcp(world.client("acme"), "2025-06-18") for _ in range(2))
    first.open()
    second.open()
    first.use("list_collections")
    stream = first.listen()
    kill_ledgers(world.node)
    refused = second.listen()
    assert (stream.status, refused.status) == (200, 429)
    with pytest.raises(McpError) as error:
        second.ask("list_collections")
    assert error.value.data["window"] == "per_hour"
    stream.close()
    refused.close()


def test_an_idle_tenant_has_no_ledger_and_is_reported_without_waking(start_world):
    world = start_world(**{"tenancy.idle_hibernate_seconds": "1", "rate_limiting.default_requests_per_hour": "2"})
    client, operator, user = world.client("acme"), world.service(), world.users["acme"]
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def idle():
        state = operator.ok("GET", "/cluster/tenants")["tenants"][0]["state"]
        return state == "hibernated" and "kill quota_ledger" not in fault_names(world.node)

    until(idle)
    assert inject(world.node, "kill usage_reporter") == 1
    until(lambda: billed(world, user)["totals"].get("api_requests") == 1)
    assert idle()
    assert [client.get("/collections").status for _ in range(2)] == [200, 429]
