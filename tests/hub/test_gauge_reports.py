"""Tenants that do nothing are reported once an hour (here: ten seconds), without anybody being woken (contract hub.md §6)."""
import re
import time

import pytest

from test_usage_reports import stats, told_of

HOURLY = {"hub.usage_report_interval": "10", "hub.usage.gauge_interval_seconds": "10"}


def until(true, seconds, what):
    deadline = time.time() + seconds
    while not (found := true()):
        assert time.time() < deadline, what
        time.sleep(.5)
    return found


def reports_of(world, who):
    journal = world.hub.control("GET", "/journal")["requests"]
    return [r["body"] for r in journal if r["operation"] == "report_usage" and r["body"]["user_id"] == world.users[who]]


def gauges_of(world, who):
    return [body for body in reports_of(world, who) if body["from"] == body["to"]]


def metric(world, name):
    return float(re.search(rf"^{re.escape(name)} (\S+)$", world.service().get("/metrics").text, re.M)[1])


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_an_idle_tenant_is_reported_each_hour(start_world, isolation):
    world = start_world(**HOURLY, **{"hub.tenant_isolation": isolation, "tenancy.idle_hibernate_seconds": "1"})
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": str(i), "vector": [1, 0]} for i in range(7)]})
    held = stats(client)
    until(lambda: len(gauges_of(world, "acme")) >= 2, 90, "nobody tells HiveHub of a tenant that sleeps")
    world.node.kill9()
    world.node.start()
    before = len(gauges_of(world, "acme"))
    until(lambda: len(gauges_of(world, "acme")) >= before + 2, 90, "after a restart it is forgotten")
    assert metric(world, "waggle_tenant_accounts_in_memory") == 0
    gauges = gauges_of(world, "acme")
    for body in gauges:
        assert (body["vector_count"], body["storage_bytes"], body["collection_count"]) == (7, held["total_storage"], 1)
        assert set(body["deltas"].values()) == {0}
        assert [c["collection_id"] for c in body["collections"]] == [held["collections"][0]["collection_id"]]
    # One for an hour, and what is sent again is the same.
    bytes_of = {}
    for body in gauges:
        assert bytes_of.setdefault(body["timestamp"], body) == body
    assert len({body["idempotency_key"] for body in gauges}) == len(bytes_of)
    told = told_of(world, "acme")
    assert (told["overlaps"], told["gaps"], told["altered"]) == (0, [], 0)
    assert told["totals"]["vectors_inserted"] == 7
    assert not reports_of(world, "birch"), "it was never here"


@pytest.mark.full
def test_no_gauges_of_the_erased(start_world):
    world = start_world(**HOURLY)
    for who in ("acme", "birch"):
        for name in ("docs", "more"):
            world.client(who).ok("POST", "/collections", {"name": name, "dimension": 2})
            world.client(who).ok("PUT", f"/collections/{name}/points", {"points": [{"id": "a", "vector": [1, 0]}]})
    until(lambda: gauges_of(world, "acme"), 90, "no hourly reports")
    assert world.service().post("/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True}).status == 200
    until(lambda: sum(b["vector_count"] for b in told_of(world, "acme")["collections"]) == 0, 60, "it still holds something")
    time.sleep(12)
    said, others = len(reports_of(world, "acme")), len(reports_of(world, "birch"))
    until(lambda: len(reports_of(world, "birch")) >= others + 2, 90, "the other tenant is forgotten")
    assert len(reports_of(world, "acme")) == said


def test_a_user_that_hivehub_does_not_know_holds_up_nobody(start_world):
    world = start_world(**HOURLY)
    for who in ("acme", "birch"):
        world.client(who).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    until(lambda: all(gauges_of(world, who) for who in ("acme", "birch")), 90, "no hourly reports")
    world.hub.fault("status", operation="report_usage", status=404, count=1)
    before = {who: len(gauges_of(world, who)) for who in ("acme", "birch")}
    until(lambda: all(len(gauges_of(world, who)) > before[who] for who in before), 60, "one 404 stops the others' reports")
    assert metric(world, 'waggle_hub_breaker_state{operation="report_usage"}') == 0
