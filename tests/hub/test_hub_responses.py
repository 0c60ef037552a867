"""Responses that mock-hub never gives: irregular HTTP, a proxy's 404, Retry-After, and other shapes of JSON."""

import email.utils
import time
import uuid

import pytest

from cluster_world import INBOUND_SECRET, World
from mock_hub import MockHub
from scripted_http import IRREGULAR, ScriptedServer, eventually, response

SHORT_TTLS = {"hub.cache.api_key_ttl_seconds": "1", "hub.cache.quota_ttl_seconds": "1"}


class ScriptedHub(ScriptedServer):
    def __init__(self):
        super().__init__(self.as_usual)
        self.owners = {}

    def user(self, _name):
        return str(uuid.uuid4())

    def key(self, user, *_permissions):
        key = "hh_live_" + uuid.uuid4().hex
        self.owners[key] = user
        return key

    def as_usual(self, request):
        if request.path.endswith("/validate"):
            owner = self.owners.get(request.body["access_key"])
            body = {"valid": owner is not None, "tenant_id": owner, "permissions": ["Admin"]}
        elif request.path.endswith("/quota"):
            body = {"max_collections": 1}
        else:
            body = {"id": request.path.split("/")[-1], "status": "active"}
        return response(body, headers=f"X-Request-Id: {request.headers['X-Request-Id']}\r\n")

    def script(self, part_of_path, answer):
        self.answer = lambda request: answer if part_of_path in request.path else self.as_usual(request)

    def calls(self, part_of_path):
        return [request for request in self.requests if part_of_path in request.path]


@pytest.fixture
def hub():
    with ScriptedHub() as server:
        yield server


@pytest.fixture
def start(hub, make_node):
    def start(settings=None):
        usual = {"hub.enabled": "true", "hub.api_url": hub.url, "hub.retries": "0", "hub.paths.get_quota": ""}
        usual |= {"hub.inline_deadline_ms": "10000", "server.threads": "1"}
        environment = {**MockHub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        return World(hub, make_node(usual | (settings or {}), environment).start())

    return start


def tenant_of_new_key(world, name):
    answer = world.client(world.hub.key(world.users[name])).get("/collections")
    return {user: name for name, user in world.users.items()}.get(answer.headers["X-Tenant-ID"], answer.status)


def assert_in_step(world):
    names = ["birch", "acme", "birch"]
    assert [tenant_of_new_key(world, name) for name in names] == names


@pytest.mark.parametrize("how", IRREGULAR)
def test_an_irregular_response_gives_no_key_another_tenant(hub, start, how):
    world = start()
    hub.once = IRREGULAR[how]
    first = tenant_of_new_key(world, "acme")
    assert_in_step(world)
    assert first == "acme"


def test_a_duplicate_that_crosses_the_next_request_is_recognised_by_its_id(hub, start):
    world = start()
    assert tenant_of_new_key(world, "acme") == "acme"
    duplicate = hub.as_usual(hub.requests[-1])
    hub.once = lambda right: [duplicate, right]
    assert_in_step(world)


def test_an_unsolicited_response_on_an_idle_connection(hub, start):
    world = start()
    assert tenant_of_new_key(world, "acme") == "acme"
    hub.requests[-1].socket.sendall(
        response({"valid": True, "tenant_id": world.users["acme"], "permissions": ["Admin"]})
    )
    assert_in_step(world)


def test_a_408_that_crosses_the_next_request(hub, start):
    world = start()
    assert tenant_of_new_key(world, "acme") == "acme"
    hub.once = lambda _: [response(b"", 408)]
    assert_in_step(world)


@pytest.mark.parametrize(
    "head",
    [
        b"HTTP/1.1 101 Switching Protocols\r\n\r\n",
        b"HTTP/1.1 204 No Content\r\nContent-Length: 150\r\n\r\n",
        b"HTTP/1.1 102 Processing\r\n\r\n" * 100,
    ],
    ids=["101", "204 with a length", "endless 1xx"],
)
def test_a_connection_is_dropped_when_more_may_follow(hub, start, head):
    world = start()
    hub.once = lambda _: [head]
    assert tenant_of_new_key(world, "acme") == 503
    assert_in_step(world)
    first, *later = (request.socket for request in hub.requests)
    assert first not in later and len(set(later)) == 1


def test_a_404_from_a_proxy_is_an_outage(hub, start):
    world = start(SHORT_TTLS | {"hub.paths.get_quota": "GET /{user_id}/quota", "hub.circuit_breaker.failures": "100"})
    acme = world.client("acme")
    acme.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    hub.script("/", response(b"<html>404 Not Found</html>", 404))
    time.sleep(1)  # The TTLs.
    assert [acme.get("/collections").status for _ in range(6)] == [200] * 6
    assert [world.client("birch").get("/collections").code for _ in range(6)] == ["HUB_UNAVAILABLE"] * 6
    assert world.service(hub.user("new")).get("/collections").status == 200
    assert acme.post("/collections", {"name": "more", "dimension": 2}).code == "QUOTA_EXCEEDED"
    wanted = ("error", "/api/v1/access-keys/validate")
    eventually(lambda: wanted in [(event["level"], event.get("path")) for event in world.node.log_events()])
    hub.answer = hub.as_usual
    assert_in_step(world)


def test_only_hivehubs_own_404_is_a_verdict(hub, start):
    world = start()
    for body in (
        b"",
        {"message": "Not Found"},
        {"error": "Not Found"},
        {"error": "404 page not found", "status": 404},
        {"error": "there is no such path"},
        {"error": "Not Found", "message": "Cannot POST /api/v1/access-keys/validate"},
        {"error": "Not Found", "status": 404, "path": "/api/v1/access-keys/validate"},
    ):
        hub.script("/", response(body, 404))
        assert tenant_of_new_key(world, "acme") == 503, body
        hub.answer = hub.as_usual
        assert tenant_of_new_key(world, "acme") == "acme"
    hub.script("/", response({"error": "User not found"}, 404))
    assert tenant_of_new_key(world, "acme") == 401
    assert world.service(world.users["birch"]).get("/collections").code == "TENANT_SUSPENDED"


def test_retries_of_a_revoked_key_do_not_block_its_successor(hub, start):
    world = start(SHORT_TTLS)
    old = world.client("acme")
    old.ok("GET", "/collections")
    del hub.owners[world.keys["acme"]]
    eventually(lambda: time.sleep(0.1) or old.get("/collections").status == 401)
    assert {old.get("/collections").status for _ in range(25)} == {401}
    assert tenant_of_new_key(world, "acme") == "acme"
    guesses = [world.client("hh_live_" + uuid.uuid4().hex).get("/collections").status for _ in range(6)]
    assert guesses == [401] * 5 + [429]


@pytest.mark.parametrize("status, form", [(429, "seconds"), (503, "date"), (429, "huge")])
def test_a_long_retry_after_stops_calls_and_is_passed_on(hub, start, status, form):
    world = start({"hub.retries": "3"})
    value = {"seconds": 200, "date": email.utils.formatdate(time.time() + 200, usegmt=True), "huge": 10**30}[form]
    hub.script("/", response({"error": "busy"}, status, f"Retry-After: {value}\r\n"))
    most = 300 if form == "huge" else 200
    for name in world.users:
        answer = world.client(name).get("/collections")
        assert answer.code == "HUB_UNAVAILABLE" and most - 60 < int(answer.headers["Retry-After"]) <= most
    assert len(hub.requests) == 1


def test_a_short_retry_after_is_waited_for(hub, start):
    world = start({"hub.retries": "1"})
    hub.once = lambda _: [response({"error": "busy"}, 429, "Retry-After: 1\r\n")]
    began = time.monotonic()
    assert tenant_of_new_key(world, "acme") == "acme"
    assert time.monotonic() - began > 0.99


def test_user_id_and_permissions_in_lower_case(hub, start):
    world = start()
    for name, permissions, status in (("acme", ["read", "write"], 200), ("birch", ["read"], 403)):
        hub.script("/validate", response({"valid": True, "user_id": world.users[name], "permissions": permissions}))
        assert tenant_of_new_key(world, name) == name
        assert world.client(name).post("/collections", {"name": "docs", "dimension": 2}).status == status


def test_a_user_without_a_status_is_active_until_suspended(hub, start):
    world = start({"hub.cache.user_ttl_seconds": "1"})
    acme = world.users["acme"]
    hub.script("/users/", response({"id": acme, "username": "acme"}))
    world.service(acme).ok("GET", "/collections")
    assert "\nwaggle_hub_unchecked_users_total 0\n" in world.service().get("/metrics").text
    world.service().ok("POST", "/hub/events", {"events": [{"id": "1", "type": "user.suspended", "tenant_id": acme}]})
    time.sleep(1)  # The TTL.
    assert world.service(acme).get("/collections").code == "TENANT_SUSPENDED"


def test_operation_records_that_are_not_accepted_are_sent_again(hub, start):
    world = start({"hub.logs.enabled": "true"})
    hub.script("/logs", response({"accepted": False, "processed": 0}))
    world.client("acme").ok("GET", "/collections")
    eventually(lambda: hub.calls("/logs"))
    assert world.node.stop() == 0
    first, *later = (call.body["logs"] for call in hub.calls("/logs"))
    assert first in later


@pytest.mark.parametrize(
    "pool, connections", [({}, 1), ({"max_idle_per_host": 0}, 2), ({"pool_timeout_seconds": 1}, 2)]
)
def test_all_operations_share_the_configured_pool(hub, start, pool, connections):
    world = start({f"hub.connection_pool.{key}": value for key, value in pool.items()})
    world.client("acme").ok("GET", "/collections")
    time.sleep(1.1)
    world.service(world.users["birch"]).ok("GET", "/collections")
    assert (len(hub.requests), len({request.socket for request in hub.requests})) == (2, connections)
