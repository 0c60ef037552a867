"""The plan that HiveHub names picks a tenant's limits from the configuration."""

import json

import pytest

from gateway_checks import graphql
from identity_world import IdentityWorld
from node import FileNode
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, cypher, fill, insert, quota_of, through_gateway, until, wagglectl

GIB = 1 << 30
PLANS = {
    "plans.free.storage_bytes": 100,
    "plans.free.requests_per_day": 500,
    "plans.free.vector_count": 7,
    "plans.enterprise.storage_bytes": "unlimited",
    "plans.enterprise.requests_per_day": 5_000_000,
}
FREE, ENTERPRISE, DEFAULTS = (100, 500), (None, 5_000_000), (GIB, 100_000)


@pytest.fixture
def sdk_hub():
    with SdkHub() as hub:
        yield hub


@pytest.fixture
def start(sdk_hub, make_node):
    return lambda settings: make_node(sdk_hub.settings(**settings), ENVIRONMENT).start()


def user_on(hub, plan, **limits):
    return hub.control("POST", "/users", {"name": plan, "plan": plan, "limits": limits})["id"]


def shown(client):
    """The plan, and its limits on storage and on a day's requests."""
    quota = client.ok("GET", "/hub/usage/quota")["quota"]
    return quota["plan"], (quota["storage"]["limit"], quota["rate_limits"]["requests_per_day"])


def change_plan(hub, node, user, plan):
    hub.control("PATCH", f"/users/{user}", {"plan": plan})
    event = {"id": f"{user}-{plan}", "type": "quota.changed", "tenant_id": user}
    node.client(headers=OPERATOR).ok("POST", "/hub/events", {"events": [event]})


def test_each_user_gets_the_limits_of_its_plan(sdk_hub, start, tmp_path):
    node = start(PLANS | {"auth.enabled": "true"})
    users = [user_on(sdk_hub, plan) for plan in ("free", "Enterprise", "Team Plus")]
    free, enterprise, unknown = (through_gateway(node, user) for user in users)
    for client in (free, enterprise):
        fill(client, "docs", 1)
    assert insert(free, "docs", range(20)).json()["details"]["quota_type"] == "storage"
    assert insert(enterprise, "docs", range(20)).status == 200
    assert shown(free) == ("free", FREE)
    assert shown(enterprise) == ("enterprise", ENTERPRISE)
    assert shown(unknown) == ("team_plus", DEFAULTS)
    assert [event["plan"] for event in node.log_events() if "not configured" in event["message"]] == ["team_plus"]
    assert graphql(free, "{ quota { plan } }")["data"] == {"quota": {"plan": "free"}}
    assert node.client(headers=OPERATOR).ok("GET", f"/hub/tenant/{users[0]}/stats")["quota"]["plan"] == "free"
    token = IdentityWorld(node).token()
    assert "free" in wagglectl(node.port, tmp_path, "tenant", "quota", users[0], WAGGLE_TOKEN=token).stdout


def test_a_plan_sets_every_limit_that_hivehub_leaves_open(start_world):
    names = ["collection_count", "vector_count", "storage_bytes"]
    names += ["node_count", "relationship_count", "graph_storage_bytes"]
    names += [f"requests_per_{window}" for window in ("month", "minute", "hour", "day")]
    world = start_world(**{f"plans.free.{name}": 100 + n for n, name in enumerate(names)})
    quota = world.client("acme").ok("GET", "/hub/usage/quota")["quota"]
    sections = [quota["collections"], quota["vectors"], quota["storage"], *quota["graph"].values(), quota["monthly"]]
    assert [one["limit"] for one in sections] + list(quota["rate_limits"].values()) == list(range(100, 110))
    assert cypher(world.client("acme"), "UNWIND range(1, 104) AS n CREATE ()").code == "QUOTA_EXCEEDED"


def test_a_rate_of_the_plan_is_enforced(sdk_hub, start):
    node = start({"plans.free.requests_per_hour": 3})
    free, pro = (through_gateway(node, user_on(sdk_hub, plan)) for plan in ("free", "pro"))
    assert [free.get("/collections").status for _ in range(4)] == [200, 200, 200, 429]
    assert [pro.get("/collections").status for _ in range(4)] == [200] * 4


def test_hivehub_outranks_an_override_which_outranks_the_plan(sdk_hub, start):
    node, user = start(PLANS), user_on(sdk_hub, "free", vector_count=50)
    client, operator, path = through_gateway(node, user), node.client(headers=OPERATOR), f"/hub/tenant/{user}/quota"
    assert quota_of(client)["vectors"]["limit"] == 50
    assert operator.put(path, {"limits": {"vector_count": 51}}).status == 400
    operator.ok("PUT", path, {"limits": {"vector_count": 40, "storage_bytes": 900, "requests_per_day": 400}})
    assert (quota_of(client)["vectors"]["limit"], shown(client)) == (40, ("free", (900, 400)))
    operator.ok("PUT", path, {"limits": None})
    assert shown(client) == ("free", FREE)


def test_a_changed_plan_applies_and_holds_through_an_outage(sdk_hub, start):
    node, user, reader = start(PLANS), user_on(sdk_hub, "enterprise", vector_count=50), user_on(sdk_hub, "enterprise")
    fill(through_gateway(node, user), "docs", 20)
    assert shown(through_gateway(node, reader)) == ("enterprise", ENTERPRISE)
    change_plan(sdk_hub, node, user, "free")
    assert shown(through_gateway(node, user)) == ("free", FREE)
    sdk_hub.fault("status", status=503)
    node.restart()
    client = through_gateway(node, user)
    # Its last write was under the other plan, and the other tenant has never written.
    assert shown(client) == ("free", FREE)
    assert shown(through_gateway(node, reader)) == ("enterprise", ENTERPRISE)
    quota = client.ok("GET", "/hub/usage/quota")["quota"]
    assert (quota["source"], quota["vectors"]["limit"], quota["vectors"]["used"]) == ("lease", 50, 20)
    assert insert(client, "docs", [20]).code == "QUOTA_EXCEEDED"


def test_a_raised_limit_holds_through_an_outage(sdk_hub, start):
    node, user = start({}), user_on(sdk_hub, "free")
    limits = {"storage_bytes": 2 * GIB, "requests_per_day": 200_000}
    node.client(headers=OPERATOR).ok("PUT", f"/hub/tenant/{user}/quota", {"limits": limits})
    sdk_hub.fault("status", status=503)
    node.restart()
    quota = through_gateway(node, user).ok("GET", "/hub/usage/quota")["quota"]
    assert (quota["storage"]["limit"], quota["rate_limits"]["requests_per_day"]) == (2 * GIB, 200_000)


def test_expired_limits_take_the_plan_with_them(sdk_hub, start):
    expiry = {"hub.entitlement.on_expiry": "defaults", "hub.entitlement.max_stale_seconds": 1}
    node = start(PLANS | expiry | {"hub.cache.quota_ttl_seconds": 0})
    client = through_gateway(node, user_on(sdk_hub, "enterprise"))
    until(lambda: shown(client) == ("enterprise", ENTERPRISE))
    sdk_hub.fault("status", status=503)
    until(lambda: shown(client) == (None, DEFAULTS))


def test_under_paths_the_key_or_the_user_names_the_plan(start_world):
    world = start_world(**PLANS)
    acme, birch = world.client("acme"), world.service(world.users["birch"])
    assert shown(acme) == shown(birch) == ("free", FREE)
    for user in world.users.values():
        change_plan(world.hub, world.node, user, "enterprise")
    assert shown(acme) == shown(birch) == ("enterprise", ENTERPRISE)


def test_a_reload_changes_the_plans(sdk_hub, tmp_path):
    with FileNode(tmp_path / "node") as node:
        node.settings, node.environment = node.settings | sdk_hub.settings(), ENVIRONMENT
        client = through_gateway(node.start(), user_on(sdk_hub, "pro"))
        assert shown(client) == ("pro", DEFAULTS)
        node.reload(json.dumps({"plans": {"pro": {"storage_bytes": "unlimited", "requests_per_day": 77}}}))
        assert shown(client) == ("pro", (None, 77))
        node.reload("")
        assert shown(client) == ("pro", DEFAULTS)


def test_without_hivehub_an_operator_raises_limits(make_node):
    settings = {"auth.enabled": "true", "cluster.enabled": "true", "cluster.trust": "local"}
    world = IdentityWorld(make_node(settings | {"quotas.defaults.vector_count": 2}).start())
    tenant = "11111111-1111-4111-8111-111111111111"
    client = world.key_client(tenant_id=tenant, permissions=["ADMIN"])
    world.root().ok("PUT", f"/hub/tenant/{tenant}/quota", {"limits": {"vector_count": 5, "requests_per_day": 200_000}})
    fill(client, "docs", 5)
    assert insert(client, "docs", [5]).code == "QUOTA_EXCEEDED"
    assert shown(client) == (None, (GIB, 200_000))
