"""hub.protocol: sdk on one node. A node reports when it stops, so a restart stands for the report interval."""

import json
import os
import re
import subprocess
import uuid

import pytest

from identity_world import IdentityWorld
from mock_hub import SERVICE_KEY, bearer
from node import REPOSITORY, NodeFailed
from sdk_hub import (
    ENVIRONMENT,
    OPERATOR,
    SdkHub,
    cypher,
    fill,
    insert,
    quota_of,
    recount,
    through_gateway,
    until,
    wagglectl,
)
from tools.lint import toolchains

UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
HUB_OPERATOR_KEY = "hh_admin_00000000000000000000000000000009"
TRANSPORT_HEADERS = {"host", "accept", "content-length", "user-agent", "x-request-id", "traceparent"}
# One test shows that the crate sends exactly these, another that Waggle does.
REQUESTS = {
    "GET /vectorizer/users/ID/collections": "",
    "POST /vectorizer/users/ID/collections": {"collection_name": str, "project_id": "ID", "dimension": int},
    "GET /vectorizer/collections/ID/validate?user_id=ID": "",
    "PUT /vectorizer/collections/ID/usage": {"vector_count": int, "storage_bytes": int},
    "POST /vectorizer/quota": {"project_id": "ID", "operation": str, "estimated_size": int},
    "GET /nexus/users/ID/database": "",
    "PUT /nexus/users/ID/usage": {
        "nodes_created": int,
        "relationships_created": int,
        "storage_bytes": int,
        "credits_used": int,
    },
    "POST /access-keys/generate": {
        "service": str,
        "name": str,
        "permissions": ["read", "write", "delete"],
        "expires_at": str,
    },
    "GET /access-keys?service=vectorizer": "",
    "GET /access-keys/ID": "",
    "DELETE /access-keys/ID": "",
}


def shape(value):
    if isinstance(value, dict):
        return {name: shape(member) for name, member in value.items()}
    if isinstance(value, list) or value == "":
        return value
    return "ID" if re.fullmatch(UUID, str(value)) else type(value)


def assert_sdk_requests(requests):
    seen = set()
    for request in requests:
        assert request["target"].startswith("/api/internal/")
        line = request["method"] + " " + re.sub(UUID, "ID", request["target"].removeprefix("/api/internal"))
        assert shape(request["body"]) == REQUESTS[line]
        assert (request["service_key_right"], request["has_authorization"]) == (True, False)
        headers = {name: value for name, value in request["headers"].items() if name not in TRANSPORT_HEADERS}
        assert headers == {"content-type": "application/json"}
        seen.add(line)
    assert seen == REQUESTS.keys()


@pytest.fixture
def hub():
    with SdkHub() as running:
        yield running


@pytest.fixture
def start(hub, make_node):
    return lambda settings=None: make_node(hub.settings(**settings or {}), ENVIRONMENT).start()


def reported(node, user):
    node.restart()
    return through_gateway(node, user)


def hub_keys(hub, directory, *words):
    return wagglectl(hub.port, directory, "hub", "keys", *words, HIVEHUB_API_URL=hub.url, WAGGLE_HUB__PROTOCOL="sdk")


@pytest.mark.full
@pytest.mark.timeout(3600)  # the first build compiles some 100 crates
def test_the_crate_sends_these_requests_and_understands_the_mock(hub):
    user = hub.user("acme", collection_count=1, vector_count=50, node_count=7)
    command = ["cargo", "run", "--quiet", "--locked", "--target-dir", REPOSITORY / "build/cargo/hub-sdk", "--"]
    environment = {**os.environ, **toolchains.rust().environment}
    subprocess.run(
        [*command, hub.url, SERVICE_KEY, user], cwd=REPOSITORY / "tests/hub/sdk_caller", env=environment, check=True
    )
    *requests, with_another_key = hub.control("GET", "/journal")["requests"]
    assert with_another_key["status"] == 401
    assert_sdk_requests(requests)


def test_waggle_sends_the_same_requests(hub, start, tmp_path):
    node, user = start({"hub.use_check_quota": "true"}), hub.user("acme")
    client = through_gateway(node, user)
    fill(client, "docs", 3)
    assert cypher(client, "CREATE ()-[:R]->()").status == 200
    quota_of(reported(node, user))
    key = json.loads(hub_keys(hub, tmp_path, "create", "ci", "--permission", "READ_WRITE", "--expires-in", "1d").stdout)
    assert key["key"].startswith("hh_")
    assert [one["id"] for one in json.loads(hub_keys(hub, tmp_path, "list").stdout)["keys"]] == [key["id"]]
    assert hub_keys(hub, tmp_path, "revoke", key["id"], "--yes").returncode == 0
    assert json.loads(hub_keys(hub, tmp_path, "show", key["id"]).stdout)["status"] == "inactive"
    assert_sdk_requests(hub.control("GET", "/journal")["requests"])


def test_a_key_is_never_wider_than_asked(hub, tmp_path):
    for option in (["--tenant", hub.user("acme")], ["--function", "search"], ["--permission", "MCP"]):
        done = hub_keys(hub, tmp_path, "create", "ci", *option)
        assert done.returncode == 2
        assert "wagglectl keys create" in done.stdout + done.stderr
    assert hub.asked("manage_keys") == 0


@pytest.mark.parametrize("key, value", [("hub.paths.get_quota", "GET /q"), ("hub.service_name", "ours")])
def test_settings_of_the_other_protocol_are_refused(start, key, value):
    with pytest.raises(NodeFailed, match=f"{key}.*hub.protocol: sdk"):
        start({key: value})


@pytest.mark.parametrize("environment, closed", [(SdkHub.environment, True), (ENVIRONMENT, False)])
def test_a_node_that_no_credential_can_enter_says_so(hub, make_node, environment, closed):
    log = make_node(hub.settings(), environment).start().log_path.read_text()
    assert bool(re.search("No credential can enter.*allow_literal_true.*allowed_peers", log)) == closed


def test_limits_hold_before_and_after_registration_and_in_an_outage(hub, start):
    node = start()
    user = hub.user("acme", collection_count=1, vector_count=5, node_count=2, relationship_count=1, graph_storage_mb=3)
    client = through_gateway(node, user)
    assert quota_of(client)["graph"]["storage"]["limit"] == 3 << 20
    fill(client, "docs", 5)
    assert cypher(client, "CREATE ()-[:R]->()").status == 200

    def assert_full(client):
        assert client.post("/collections", {"name": "more", "dimension": 2}).code == "QUOTA_EXCEEDED"
        assert insert(client, "docs", [9]).code == "QUOTA_EXCEEDED"
        assert cypher(client, "CREATE ()").code == "QUOTA_EXCEEDED"
        assert cypher(client, "MATCH (n) CREATE (n)-[:R]->(n)").code == "QUOTA_EXCEEDED"

    assert_full(client)
    client = reported(node, user)
    assert quota_of(client)["vectors"]["limit"] == 5
    assert hub.asked("validate_collection") > 0
    assert_full(client)
    hub.fault("status", status=503)
    assert_full(reported(node, user))


def test_a_429_means_quota_unless_it_has_retry_after(hub, start):
    client = through_gateway(start({"hub.use_check_quota": "true"}), hub.user("acme"))
    quota_of(client)
    fill(client, "docs", 1)
    hub.fault("status", operation="check_quota", status=429, count=1)
    assert insert(client, "docs", [1]).code == "QUOTA_EXCEEDED"
    hub.fault("status", operation="check_quota", status=429, retry_after_seconds=100)
    assert insert(client, "docs", [1]).status == 200


def test_a_rejected_graph_holds_back_nothing_else(hub, start):
    for operation in ("get_database", "report_graph_usage"):
        hub.fault("status", operation=operation, status=403)
    node, user = start(), hub.user("acme", vector_count=9)
    client = through_gateway(node, user)
    assert quota_of(client)["vectors"]["limit"] == 9
    assert cypher(client, "CREATE ()").status == 200
    fill(reported(node, user), "docs", 2)
    node.stop()
    assert hub.records(user) == {"docs": 2}


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_totals_follow_renames_deletions_and_erasure(hub, start, isolation):
    node, user = start({"hub.tenant_isolation": isolation}), hub.user("acme", collection_count=3)

    def assert_reported(records):
        client = reported(node, user)
        assert hub.records(user) in records
        assert hub.figures(user) == recount(client)
        return client

    client = through_gateway(node, user)
    fill(client, "a", 3)
    fill(client, "b", 5)
    assert cypher(client, "CREATE ()-[:R]->()").status == 200
    for operation in ("create_collection", "report_usage", "report_graph_usage"):
        hub.fault("reset", operation=operation, when="after", count=1)
    client = assert_reported([{"a": 3, "b": 5}])
    assert hub.records(user, "dimension") == {"a": 2, "b": 2}

    client.ok("POST", "/collections/a/rename", {"new_name": "c"})
    client.ok("DELETE", "/collections/b")
    client.ok("DELETE", "/graph")
    client = assert_reported([{"a": 0, "b": 0, "c": 3}])

    fill(client, "d", 7)  # HiveHub still counts three collections, and refuses a fourth.
    assert cypher(client, "CREATE ()").status == 200
    assert_reported([{"a": 7, "b": 0, "c": 3}, {"a": 0, "b": 7, "c": 3}])

    node.client(headers=OPERATOR).ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True})
    node.stop()
    assert set(hub.figures(user).values()) == {0}


def test_backups_that_count_as_storage_are_billed(hub, start):
    node, user = start({"quotas.count_backups": "true"}), hub.user("acme")
    client = through_gateway(node, user)
    fill(client, "docs", 3)
    without = recount(client)["storage_bytes"]
    client.ok("POST", "/hub/backups", {"name": "nightly"})
    counted = recount(reported(node, user))
    assert counted["storage_bytes"] > without
    assert hub.figures(user) == counted


def test_an_erasure_during_an_outage_arrives(hub, start):
    node, user = start(), hub.user("acme")
    fill(through_gateway(node, user), "a", 3)
    fill(reported(node, user), "secret", 2)
    hub.fault("status", status=503)
    node.restart()
    node.client(headers=OPERATOR).ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True})
    assert hub.records(user) == {"a": 3}
    hub.heal()
    node.restart()
    node.stop()
    assert hub.records(user, "storage_bytes") == {"a": 0}


@pytest.mark.full
def test_a_late_update_is_repaired_while_the_tenant_is_idle(hub, start):
    node, user = start({"hub.usage_report_interval": 10, "hub.usage.gauge_interval_seconds": 10}), hub.user("acme")
    fill(through_gateway(node, user), "docs", 3)
    node.restart()
    path = f"/api/internal/vectorizer/collections/{hub.records(user, 'collection_id')['docs']}/usage"
    assert hub.call("PUT", path, {"vector_count": 1, "storage_bytes": 1}, X_Service_Key=SERVICE_KEY).status == 200
    until(lambda: hub.records(user) == {"docs": 3})


@pytest.mark.full
def test_a_late_update_of_a_deleted_graph_is_repaired(hub, start):
    node = start({"hub.usage_report_interval": 10, "hub.usage.gauge_interval_seconds": 10})
    user, at_nexus = hub.user("acme"), hub.user("birch")
    fill(through_gateway(node, at_nexus), "docs", 1)
    client = through_gateway(node, user)
    quota_of(client)
    assert cypher(client, "CREATE ()").status == 200
    client.ok("DELETE", "/graph")
    node.restart()
    late = {"nodes_created": 7, "relationships_created": 0, "storage_bytes": 9, "credits_used": 0}
    for one in (at_nexus, user, user):
        assert hub.call("PUT", f"/api/internal/nexus/users/{one}/usage", late, X_Service_Key=SERVICE_KEY).status == 200
        until(lambda: set(hub.figures(user).values()) == {0})
    assert 7 in hub.figures(at_nexus).values()


def test_tenants_use_keys_that_waggle_holds(hub, start):
    node = start({"auth.enabled": "true", "hub.cache.user_ttl_seconds": 0, "hub.inbound.allow_key_creation": "true"})
    world, acme, birch = IdentityWorld(node), hub.user("acme", vector_count=4), hub.user("birch")
    key = world.key(tenant_id=acme, permissions=["ADMIN"])["api_key"]
    client, other = world.client(key), world.key_client(by=through_gateway(node, birch), permissions=["ADMIN"])
    fill(client, "docs", 4)
    assert quota_of(client)["vectors"]["limit"] == 4
    assert through_gateway(node, acme).ok("GET", "/collections/docs")["vector_count"] == 4
    assert other.get("/collections/docs").status == 404
    assert other.get("/collections/docs", headers={"x-hivehub-user-id": acme}).status == 403
    assert other.post("/auth/keys", {"name": "k", "tenant_id": acme}).status == 403
    assert through_gateway(node, birch).post("/auth/keys", {"name": "k", "tenant_id": acme}).status == 403
    assert node.client(headers=bearer(HUB_OPERATOR_KEY)).get("/collections").code == "AUTH_INVALID_KEY"
    assert through_gateway(node, str(uuid.uuid4())).get("/collections").code == "TENANT_SUSPENDED"

    for kind, status in (("user.suspended", 403), ("user.resumed", 200)):
        node.client(headers=OPERATOR).ok(
            "POST", "/hub/events", {"events": [{"id": kind, "type": kind, "tenant_id": acme}]}
        )
        until(lambda status=status: world.client(key).get("/collections").status == status)
        node.restart()
        assert world.client(key).get("/collections").status == status
        assert through_gateway(node, acme).get("/collections").status == status

    hub.act("users", acme, "delete")
    until(lambda: world.client(key).get("/collections").status == 403)
    world.root().ok("PUT", f"/hub/tenant/{birch}/ip_lists", {"allowlist": [], "blocklist": ["127.0.0.1"]})
    assert world.key_client(tenant_id=birch).get("/collections").code == "IP_DENIED"


@pytest.mark.parametrize("spoken", ["paths", "sdk"])
@pytest.mark.parametrize("configured", ["paths", "sdk"])
def test_doctor_names_the_protocol(make_hub, make_node, tmp_path, spoken, configured):
    hub = make_hub("--protocol", spoken)
    node = make_node(hub.settings(**{"hub.protocol": configured, "auth.enabled": "true"}), ENVIRONMENT).start()
    through_gateway(node, hub.user("acme")).ok("GET", "/collections")
    (tmp_path / "node.yml").write_text(f"hub: {{enabled: true, api_url: '{hub.url}', protocol: {configured}}}")
    token = IdentityWorld(node).token() if configured == "sdk" else HUB_OPERATOR_KEY
    for options in ([], ["--config", "node.yml"]):
        done = wagglectl(node.port, tmp_path, "doctor", *options, WAGGLE_TOKEN=token)
        [found] = [one for one in json.loads(done.stdout)["checks"] if one["check"] == "hub protocol"]
        assert found["result"] == ("ok" if spoken == configured else "fault"), found
        assert spoken == configured or f"set hub.protocol: {spoken}" in found["remedy"]
