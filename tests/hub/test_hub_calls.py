"""What every call to HiveHub brings (contract hub.md §3), and whose trace it belongs to (metrics.md §5)."""
import re
import subprocess

import pytest

from cluster_world import World
from embedding_server import Certificate
from mock_hub import SERVICE_KEY, bearer
from node import built

TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
QUOTAS = "GET /api/internal/{service}/user/{user_id}/quota"
PATIENT = {"hub.inline_deadline_ms": "30000", "hub.paths.get_quota": "", "hub.paths.get_user": ""}  # and asks about keys only


def calls(world):
    """By operation, their headers."""
    found = {}
    for entry in world.hub.control("GET", "/journal?limit=1000")["requests"]:
        found.setdefault(entry["operation"], []).append((entry["method"], entry["service_key_right"], entry["headers"]))
    return found


def test_who_calls(start_world):
    world = start_world(**{"hub.paths.get_quota": QUOTAS, "hub.use_check_quota": "true", "hub.logs.enabled": "true"})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    world.service(world.users["birch"]).ok("GET", "/collections")
    assert world.node.stop() == 0  # reports what was used
    version = subprocess.run([built("tools/waggled/waggled"), "--version"], capture_output=True, text=True).stdout.split()[1]
    found = calls(world)
    assert set(found) == {"validate_key", "get_user", "get_quota", "check_quota", "report_usage", "ship_logs"}
    for operation, made in found.items():
        for method, known, headers in made:
            assert known and headers["user-agent"] == f"waggle/{version}", operation
            assert headers["x-service-name"] == "vectorizer" and headers["accept"] == "application/json", operation
            assert headers["x-request-id"] and ("idempotency-key" in headers) == (method == "POST"), operation


def test_a_trace_goes_on_to_hivehub_and_into_the_log(start_world):
    world = start_world(**{"hub.paths.get_quota": QUOTAS, "hub.use_check_quota": "true", "logging.level": "debug"})
    world.client("acme", traceparent=TRACE).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    world.service(world.users["birch"]).ok("GET", "/collections", headers={"traceparent": TRACE})
    of_acme = world.hub.control("GET", "/journal?limit=1000")["requests"]
    assert {e["operation"] for e in of_acme if e["headers"].get("traceparent") == TRACE} == {
        "validate_key", "get_user", "get_quota", "check_quota"}
    world.client(world.hub.key(world.users["acme"], "ADMIN"), traceparent="00-nonsense").ok("GET", "/collections")
    assert not [e for e in world.hub.control("GET", "/journal?limit=1000")["requests"]
                if e["headers"].get("traceparent") not in (TRACE, None)]
    world.node.stop()
    logged = [e.get("traceparent") for e in world.node.log_events() if e.get("message") == "request"]
    assert logged.count(TRACE) == 2 and set(logged) == {TRACE, ""}
    assert not re.search("nonsense", world.node.log_path.read_text())


@pytest.fixture
def over_tls(make_hub, make_node, tmp_path):
    def start(trusted):
        own = Certificate(tmp_path, "hub")
        hub = make_hub("--tls-cert", own.certificate, "--tls-key", own.key)
        known = own if trusted else Certificate(tmp_path, "another")
        node = make_node(settings=hub.settings(**PATIENT), environment={**hub.environment, "SSL_CERT_FILE": str(known.certificate)})
        return World(hub, node.start())
    return start


def test_a_trusted_hub_is_asked_over_a_connection_that_is_kept(over_tls):
    world = over_tls(trusted=True)
    client = world.client("acme")  # one for all keys: each thread of the node keeps connections of its own
    client.ok("GET", "/collections")
    world.hub.fault("tls")  # no further handshake succeeds
    for _ in range(10):
        client.ok("GET", "/collections", headers=bearer(world.hub.key(world.users["acme"], "ADMIN")))
    assert world.hub.asked() == 11 and world.hub.control("GET", "/faults")["faults"][0]["fired"] == 0


def test_an_untrusted_hub_is_told_nothing(over_tls):
    world = over_tls(trusted=False)
    refused = world.client("acme").get("/collections")
    assert (refused.status, refused.code) == (503, "HUB_UNAVAILABLE") and calls(world) == {}


@pytest.mark.parametrize("fault", ["status", "reset"])
def test_a_call_that_fails_is_repeated_as_the_same_call(start_world, fault):
    world = start_world(**PATIENT, **{"hub.retries": "2"})
    world.hub.fault(fault, operation="validate_key", count=2)
    world.client("acme").ok("GET", "/collections")
    keys = [headers["idempotency-key"] for _, _, headers in calls(world)["validate_key"]]
    assert keys == keys[:1] * 3


@pytest.mark.parametrize("family, url", [("HIVEHUB", "API_URL"), ("HIVEHUB_CLOUD", "BASE_URL")])
def test_both_families_of_variables(hub, make_node, family, url):
    environment = {f"{family}_{url}": hub.url, f"{family}_SERVICE_API_KEY": SERVICE_KEY, f"{family}_RETRIES": "2"}
    world = World(hub, make_node(settings={"hub.enabled": "true", **PATIENT}, environment=environment).start())
    world.client("acme").ok("GET", "/collections")
    hub.fault("status", operation="validate_key", status=503)
    assert world.client("birch").get("/collections").status == 503
    assert hub.asked() == 1 + 3
