"""What follows `quota.changed`, and who is told what about a fault in the link to HiveHub."""

import json
import uuid

import pytest

from identity_world import IdentityWorld
from scripted_http import ScriptedServer, response
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, fill, insert, rejected_tenants, through_gateway, until, wagglectl

HUB_OPERATOR_KEY = f"hh_admin_{9:032d}"
PLANS = {"plans.free.vector_count": 7, "plans.pro.vector_count": 70}
OFTEN = {"hub.usage_report_interval": 10}
WITH_AND_WITHOUT_LIMITS = pytest.mark.parametrize("get_quota", [None, ""], ids=["get_quota", "no_get_quota"])


def announce(world, kind, user):
    event = {"id": str(uuid.uuid4()), "type": kind, "tenant_id": user}
    assert world.service().ok("POST", "/hub/events", {"events": [event]})["accepted"] == 1


def limits_for_operator(world, user):
    quota = world.service().ok("GET", f"/hub/tenant/{user}/stats")["quota"]
    return quota["plan"], quota["vectors"]["limit"]


def checks(node, directory, token=HUB_OPERATOR_KEY):
    done = wagglectl(node.port, directory, "doctor", WAGGLE_TOKEN=token)
    return {one["check"]: (one["result"], one["detail"]) for one in json.loads(done.stdout)["checks"]}


def usage_error(node):
    return node.client(headers=OPERATOR).ok("GET", "/cluster/health").get("usage_error", "")


@WITH_AND_WITHOUT_LIMITS
def test_keys_and_limits_outlast_an_outage_after_the_event(start_world, get_quota):
    world = start_world(**PLANS, **{"hub.paths.get_quota": get_quota})
    acme, client = world.users["acme"], world.client("acme")
    world.hub.control("POST", f"/quotas/{acme}", {"limits": {"requests_per_day": 777}})
    before = client.ok("GET", "/hub/usage/quota")["quota"]
    announce(world, "quota.changed", acme)
    world.hub.fault("refuse")
    after = client.ok("GET", "/hub/usage/quota")["quota"]
    assert [after[name] for name in ("plan", "vectors", "rate_limits")] == [
        before[name] for name in ("plan", "vectors", "rate_limits")
    ]
    world.hub.control("PATCH", f"/users/{acme}", {"plan": "pro"})
    world.hub.heal()
    until(lambda: limits_for_operator(world, acme)[0] == "pro")


@WITH_AND_WITHOUT_LIMITS
def test_a_changed_plan_holds_for_an_operator_at_once(start_world, get_quota):
    world = start_world(**PLANS, **{"hub.paths.get_quota": get_quota})
    acme = world.users["acme"]
    world.hub.control("POST", f"/quotas/{acme}", {"omit": ["vector_count"]})
    fill(world.client("acme"), "docs", 7)
    operator = world.node.client(headers={"x-api-key": HUB_OPERATOR_KEY, "x-hivehub-user-id": acme})
    assert insert(operator, "docs", [7]).code == "QUOTA_EXCEEDED"
    world.hub.control("PATCH", f"/users/{acme}", {"plan": "pro"})
    announce(world, "quota.changed", acme)
    assert insert(operator, "docs", [7]).status == 200
    world.hub.control("PATCH", f"/users/{acme}", {"plan": "free"})
    announce(world, "quota.changed", acme)
    assert limits_for_operator(world, acme) == ("free", 7)


def test_asking_for_the_plan_ends_no_suspension(start_world):
    world = start_world(**PLANS)
    acme = world.users["acme"]
    fill(world.client("acme"), "docs", 1)
    announce(world, "user.suspended", acme)
    announce(world, "quota.changed", acme)
    assert limits_for_operator(world, acme) == ("free", 7)
    assert world.client("acme").get("/collections").code == "TENANT_SUSPENDED"


def test_a_tenant_whose_limit_needs_a_project_is_named_until_it_has_one(make_node, tmp_path):
    with SdkHub("--projects", "checked") as hub:
        node = make_node(hub.settings(**PLANS, **OFTEN, **{"auth.enabled": "true"}), ENVIRONMENT).start()
        user, project, token = hub.user("acme", vector_count=1000), str(uuid.uuid4()), IdentityWorld(node).token()
        client = through_gateway(node, user)
        client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
        assert insert(client, "docs", range(9)).code == "QUOTA_EXCEEDED"
        until(lambda: rejected_tenants(node) == {user})
        result, detail = checks(node, tmp_path, token)["usage reports"]
        assert result == "fault" and user in detail and "vector limit" in detail and "project" in detail
        assert node.logged("HiveHub rejects a tenant's usage")[0]["tenant"] == user

        def tenant(*words):
            return wagglectl(node.port, tmp_path, "tenant", *words, WAGGLE_TOKEN=token)

        hub.control("PATCH", f"/users/{user}", {"projects": [project]})
        for wrong in (["--set", "ours"], ["--set", ""], ["--set", project, "--clear"]):
            assert tenant("project", user, *wrong).returncode != 0
        assert "would send PUT" in tenant("project", user, "--set", project, "--dry-run").stdout
        assert json.loads(tenant("project", user).stdout)["project_id"] is None
        assert json.loads(tenant("project", user, "--set", project).stdout)["project_id"] == project
        assert insert(client, "docs", range(9)).status == 200
        until(lambda: hub.records(user) == {"docs": 9} and not usage_error(node))

        hub.store_elsewhere(user, "theirs", 7, project)
        assert json.loads(tenant("reconcile", user, "--yes").stdout) == {"tenant_id": user, "scheduled": True}
        assert json.loads(tenant("project", user, "--clear").stdout)["project_id"] is None
        assert "TENANT_NOT_FOUND" in tenant("reconcile", str(uuid.uuid4()), "--yes").stderr
        node.restart()
        assert hub.records(user) == {"docs": 9, "theirs": 0}


def test_overdue_usage_says_that_hivehub_does_not_answer(start_world, tmp_path):
    world = start_world(**OFTEN)
    assert checks(world.node, tmp_path)["hub protocol"][0] == "ok"
    world.client("acme").ok("GET", "/collections")
    world.hub.fault("refuse")
    fill(world.client("acme"), "docs", 1)
    until(lambda: f"{world.users['acme']}: HiveHub does not answer" in usage_error(world.node))
    found = checks(world.node, tmp_path)
    assert "credential" not in found["usage reports"][1]
    assert found["hub protocol"] == ("warning", "HiveHub does not answer")


@pytest.mark.parametrize("protocol", ["paths", "auto"])
@pytest.mark.parametrize("status", [401, 404])
def test_only_the_operator_is_told_which_setting_to_check(make_node, tmp_path, protocol, status):
    with ScriptedServer(lambda _: response(b"", status)) as hub:
        settings = {"hub.enabled": "true", "hub.api_url": hub.url, "hub.protocol": protocol}
        node = make_node(settings | {"hub.inline_deadline_ms": 10000}, ENVIRONMENT).start()
        refused = node.client(headers={"x-api-key": "hh_test_" + "7" * 32}).get("/collections")
        assert refused.code == "HUB_UNAVAILABLE" and "hub." not in refused.text
        assert "check hub." in node.client(headers=OPERATOR).ok("GET", "/health")["reason"]
        result, detail = checks(node, tmp_path)["hub protocol"]
        assert result == "fault" and "hub." in detail


def test_an_unknown_user_who_wrote_during_an_outage_is_cleaned_up(start_world):
    world, stranger = start_world(**OFTEN), str(uuid.uuid4())
    world.hub.fault("refuse")
    fill(world.service(stranger), "docs", 1)
    world.hub.heal()
    until(lambda: f"{stranger}: HiveHub does not know the user" in usage_error(world.node))
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": stranger, "confirm": True})
    until(lambda: not usage_error(world.node))
