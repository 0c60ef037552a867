"""A call to HiveHub that fails spoils no other, and lost usage is visible. A restart stands for the report interval."""

import json
import re
import uuid

import pytest

from identity_world import IdentityWorld
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, cypher, fill, insert, recount, through_gateway, until, wagglectl

OFTEN = {"hub.usage_report_interval": 10, "hub.usage.gauge_interval_seconds": 10}
FAULTS = {
    "401": {"kind": "status", "status": 401},
    "404": {"kind": "status", "status": 404},
    "503": {"kind": "status", "status": 503},
    "hang": {"kind": "hang"},
}


@pytest.fixture
def sdk_hub():
    with SdkHub() as running:
        yield running


@pytest.fixture
def start(make_node):
    return lambda hub, settings=None: make_node(hub.settings(**settings or {}), ENVIRONMENT).start()


def health(node):
    return node.client(headers=OPERATOR).ok("GET", "/cluster/health")


def failed_reports(node):
    text = node.client(headers=OPERATOR).get("/metrics").text
    return set(re.findall(r'^waggle_usage_failed_reports\{tenant_id="(.+)",cause="(\w+)"\} [1-9]', text, re.M))


@pytest.mark.parametrize("fault", FAULTS)
def test_a_failing_graph_route_leaves_the_vector_limit(sdk_hub, start, fault):
    sdk_hub.fault(operation="get_database", **FAULTS[fault])
    client = through_gateway(start(sdk_hub, {"hub.inline_deadline_ms": 3000}), sdk_hub.user("acme", vector_count=5))
    fill(client, "docs", 5)
    assert insert(client, "docs", [9]).code == "QUOTA_EXCEEDED"


@pytest.mark.parametrize("fault", ["401", "503"])
def test_the_newest_totals_arrive_while_the_graph_report_fails(sdk_hub, start, fault):
    node, user = start(sdk_hub), sdk_hub.user("acme")
    sdk_hub.fault(operation="report_graph_usage", **FAULTS[fault])
    fill(through_gateway(node, user), "docs", 2)
    assert cypher(through_gateway(node, user), "CREATE ()").status == 200
    node.restart()
    assert insert(through_gateway(node, user), "docs", range(30)).status == 200
    node.restart()
    assert sdk_hub.records(user) == {"docs": 30}
    sdk_hub.heal()
    node.restart()
    assert sdk_hub.figures(user) == recount(through_gateway(node, user))


def test_a_failing_registration_leaves_the_users_bill_right(sdk_hub, start):
    node, user = start(sdk_hub), sdk_hub.user("acme")
    sdk_hub.fault("status", operation="create_collection", about='"bad"', status=500)
    for name, count in (("bad", 2), ("good", 3)):
        fill(through_gateway(node, user), name, count)
    node.restart()
    assert sdk_hub.records(user) == {"good": 5}
    sdk_hub.heal()
    node.stop()
    assert sdk_hub.records(user) == {"bad": 2, "good": 3}


def test_a_registration_whose_answer_is_lost_is_not_repeated(sdk_hub, start):
    node, user = start(sdk_hub), sdk_hub.user("acme")
    sdk_hub.fault("status", operation="create_collection", status=502, when="after")
    fill(through_gateway(node, user), "docs", 2)
    node.stop()
    assert (sdk_hub.asked("create_collection"), sdk_hub.records(user)) == (1, {"docs": 2})


def test_one_users_errors_open_no_breaker_for_others(sdk_hub, start):
    node = start(sdk_hub, {"hub.circuit_breaker.open_seconds": 600, "hub.circuit_breaker.max_open_seconds": 600})
    broken, other = sdk_hub.user("broken"), sdk_hub.user("other", vector_count=5)
    sdk_hub.fault("status", about=broken, status=500)
    for _ in range(8):
        through_gateway(node, broken).ok("GET", "/collections")
    client = through_gateway(node, other)
    fill(client, "docs", 5)
    assert insert(client, "docs", [9]).code == "QUOTA_EXCEEDED"
    assert through_gateway(node, str(uuid.uuid4())).get("/collections").code == "TENANT_SUSPENDED"


def test_one_keys_errors_open_no_breaker_for_others(start_world):
    world = start_world(**{"hub.circuit_breaker.open_seconds": "600", "hub.circuit_breaker.max_open_seconds": "600"})
    world.hub.fault("status", operation="validate_key", status=500)
    for _ in range(8):
        assert world.client("acme").get("/collections").code == "HUB_UNAVAILABLE"
    world.hub.heal()
    assert world.client("birch").get("/collections").status == 200


def test_a_hub_that_is_slower_than_the_inline_deadline_gives_limits_and_gets_usage(sdk_hub, start):
    node, user = start(sdk_hub, {"hub.inline_deadline_ms": 100}), sdk_hub.user("acme", vector_count=5)
    sdk_hub.fault("latency", ms=300)
    client = through_gateway(node, user)
    until(lambda: client.ok("GET", "/hub/usage/quota")["quota"]["vectors"]["limit"] == 5)
    fill(client, "docs", 2)
    node.stop()
    assert sdk_hub.records(user) == {"docs": 2}


def test_a_new_tenants_first_write_waits_for_its_limits(hub, start):
    user = hub.control("POST", "/users", {"name": "small", "limits": {"vector_count": 5}})["id"]
    hub.fault("latency", operation="get_quota", ms=900)
    client = through_gateway(start(hub, {"hub.inline_deadline_ms": 10000}), user)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert insert(client, "docs", range(6)).code == "QUOTA_EXCEEDED"


def test_rejected_usage_is_shown_by_tenant_until_it_is_taken(sdk_hub, start, tmp_path):
    node = start(sdk_hub, {**OFTEN, "auth.enabled": "true"})
    refused, other = sdk_hub.user("refused"), sdk_hub.user("other")
    sdk_hub.fault("status", operation="create_collection", about=refused, status=422)
    for user in (refused, other):
        fill(through_gateway(node, user), "docs", 2)
    until(lambda: failed_reports(node) == {(refused, "rejected")} and sdk_hub.records(other) == {"docs": 2})
    assert health(node)["status"] == "degraded"
    assert f"{refused}: HiveHub rejects a collection (status 422)" in health(node)["usage_error"]
    public = through_gateway(node, other).get("/health")
    assert public.json()["status"] == "degraded"
    assert refused not in public.text
    done = wagglectl(node.port, tmp_path, "doctor", WAGGLE_TOKEN=IdentityWorld(node).token())
    [found] = [one for one in json.loads(done.stdout)["checks"] if one["check"] == "usage reports"]
    assert found["result"] == "fault"
    assert refused in json.dumps(found)
    sdk_hub.heal()
    until(lambda: not failed_reports(node))
    assert (health(node)["status"], sdk_hub.records(refused)) == ("healthy", {"docs": 2})


@pytest.mark.parametrize("status, cause", [(422, "rejected"), pytest.param(500, "unanswered", marks=pytest.mark.full)])
def test_one_idle_tenant_stops_no_hourly_report(hub, start, status, cause):
    node, users = start(hub, OFTEN), sorted(hub.user(f"u{n}") for n in range(20))
    for user in users:
        fill(through_gateway(node, user), "docs", 1)

    def reports():
        return [hub.control("GET", f"/usage/{user}")["reports"] for user in users[1:]]

    until(lambda: hub.asked("report_usage") >= len(users))
    hub.fault("status", operation="report_usage", about=users[0], status=status)
    until(lambda: failed_reports(node) == {(users[0], cause)})
    before = reports()
    until(lambda: all(now > then for now, then in zip(reports(), before, strict=True)))
    until(lambda: users[0] in health(node).get("usage_error", ""))


@pytest.mark.parametrize("protocol", ["paths", "sdk"])
def test_a_rejected_service_key_degrades_the_node(make_hub, start, protocol):
    hub = make_hub("--protocol", protocol)
    node, user = start(hub, {"hub.protocol": protocol}), hub.user("acme")
    hub.fault("reject_key")
    through_gateway(node, user).ok("GET", "/collections")
    assert "hub.service_api_key" in health(node)["hivehub_error"]
    assert node.client(headers=OPERATOR).get("/health").json()["status"] == "degraded"
    hub.heal()
    through_gateway(node, user).ok("GET", "/collections")
    assert health(node)["status"] == "healthy"


@pytest.mark.parametrize("meaning", ["totals", "increments", "mixed"])
def test_a_graph_is_billed_once_under_each_meaning(start, meaning):
    with SdkHub("--graph-usage", meaning) as hub:
        node, user = start(hub), hub.user("acme")
        for nodes in (10, 0, 300, 300, 0):
            client = through_gateway(node, user)
            statement = f"UNWIND range(1, {nodes}) AS n CREATE ({{text: '{'x' * 4000}'}})-[:R]->()"
            assert cypher(client, statement).status == 200
            if nodes == 300:
                hub.fault("reset", operation="report_graph_usage", when="after", count=1)
            node.restart()
            hub.heal()
            node.restart()
            held, counted = hub.figures(user), recount(through_gateway(node, user))
            tolerance = 0 if meaning == "totals" else 1 << 20
            assert abs(held.pop("graph_storage_bytes") - counted.pop("graph_storage_bytes")) <= tolerance
            assert held == counted
        assert hub.figures(user)["graph_storage_bytes"] > 1 << 20
