"""A backend provisions tenants with an operator's key: on a node, and against a scripted server."""

import re
import time
import uuid
from urllib.parse import parse_qsl, urlsplit

import pytest

from cluster_world import World
from identity_world import IdentityWorld, new_tenant
from mock_hub import MockHub
from node import REPOSITORY
from scripted_http import ScriptedServer, response

GUIDE = REPOSITORY / "docs/guides/sdks.md"
WITHOUT_HUB = {"cluster.enabled": "true", "cluster.trust": "local"}
TENANT, OTHER = new_tenant(), new_tenant()
POINTS = [{"id": f"p{n}", "vector": [1, n]} for n in range(3)]
COUNTERS = dict.fromkeys(
    (
        *("api_requests", "search_count", "vectors_inserted", "vectors_deleted", "storage_added", "storage_freed"),
        *("collections_created", "collections_deleted", "bytes_in", "bytes_out", "cpu_us", "total_cpu_us"),
        *("embedded_texts", "embedded_bytes", "reranked_texts", "reranked_bytes"),
    ),
    2**63 + 1,
)


def url_of(node):
    return f"http://127.0.0.1:{node.port}"


def names(rows):
    return sorted(row["name"] for row in rows)


def query_of(request):
    return dict(parse_qsl(urlsplit(request.path).query))


@pytest.fixture
def backend(sdk, make_node):
    """A node without HiveHub. `sdk` is connected to it with an operator's key."""
    world = IdentityWorld(make_node(settings=WITHOUT_HUB)).start()
    sdk.connect(url_of(world.node), api_key=world.token())
    world.operator_key = sdk.ok("create_key", name="backend", operator=True, permissions=["ADMIN"])["api_key"]
    sdk.connect(url_of(world.node), api_key=world.operator_key)
    return world


def test_a_tenant_from_creation_to_erasure(sdk, backend):
    name = "Acme & Söhne <b>+100%"
    created = sdk.ok("create_tenant", name=name, limits={"vector_count": 2, "requests_per_hour": 5000})
    acme = created["tenant_id"]
    assert (created["name"], created["quota"]["vectors"]["limit"]) == (name, 2) and created["created_at"]
    assert sdk.ok("create_tenant", name="Birch", tenant_id=OTHER)["tenant_id"] == OTHER
    assert sdk.fails("Conflict", "create_tenant", name=name)["details"]["reason"] == "name_taken"
    assert names(sdk.ok("list_tenants")) == [name, "Birch"]
    assert sdk.ok("find_tenant", name=name)["tenant_id"] == acme
    assert sdk.ok("find_tenant", name="Acme") is None
    sdk.fails("Argument", "find_tenant", name="")
    assert sdk.fails("NotFound", "get_tenant", tenant_id=new_tenant())["code"] == "TENANT_NOT_FOUND"

    own = {"api_key": sdk.ok("create_key", {"tenant": acme}, name="app", permissions=["READ_WRITE"])["api_key"]}
    sdk.fails("QuotaExceeded", "upsert", own, collection="notes", points=POINTS)
    assert sdk.ok("set_tenant_limits", tenant_id=acme, limits={"vector_count": 10**7})["vectors"]["limit"] == 10**7
    sdk.ok("upsert", own, collection="notes", points=POINTS)
    for nothing in ({}, None):
        sdk.fails("InvalidRequest", "set_tenant_limits", tenant_id=acme, limits=nothing)
    quota = sdk.ok("set_tenant_limits", tenant_id=acme, limits={"vector_count": None})
    assert quota["vectors"]["limit"] == sdk.ok("get_tenant", tenant_id=OTHER)["quota"]["vectors"]["limit"]
    assert quota["rate_limits"]["requests_per_hour"] == 5000

    sdk.fails("Conflict", "rename_tenant", tenant_id=acme, name="Birch")
    assert sdk.ok("rename_tenant", tenant_id=acme, name="Acme")["name"] == "Acme"
    sdk.fails("PermissionDenied", "list_tenants", own)

    sdk.ok("suspend_tenant", tenant_id=acme)
    assert sdk.ok("get_tenant", tenant_id=acme)["state"] == "suspended"
    assert sdk.fails("PermissionDenied", "list_collections", own)["code"] == "TENANT_SUSPENDED"
    sdk.ok("resume_tenant", tenant_id=acme)
    assert names(sdk.ok("list_collections", own)) == ["notes"]

    backend.client(own["api_key"]).ok("POST", "/hub/backups", {"name": "last"})
    erased = sdk.ok("delete_tenant", tenant_id=acme)
    assert [erased[f"{what}_deleted"] for what in ("collections", "vectors", "backups")] == [1, 3, 1]
    assert sdk.ok("find_tenant", name="Acme") is None


def test_the_example_of_the_guide(python_sdk, make_node):
    world = IdentityWorld(make_node(settings=WITHOUT_HUB)).start()
    example = re.search(r"^## Tenants\n.*?```python\n(.*?)```", GUIDE.read_text(), re.M | re.S)[1]
    key = world.key(operator=True, permissions=["ADMIN"])["api_key"]
    connect = f"from waggle_client import Client\nclient = Client({url_of(world.node)!r}, api_key={key!r})\n"
    secret = python_sdk.run(python_sdk.example[0], "-c", f"{connect}{example}print(secret)").strip()
    assert world.client(secret).ok("GET", "/hub/usage/quota")["quota"]["vectors"]["limit"] == 50_000


def test_acting_for_tenants_and_their_keys(sdk, backend):
    acme, birch = ({"tenant": sdk.ok("create_tenant", name=name)["tenant_id"]} for name in ("Acme", "Birch"))
    sdk.ok("upsert", acme, collection="notes", points=POINTS)
    sdk.ok("upsert", acme, collection="contracts", points=POINTS)
    assert sdk.ok("list_collections", birch) == []
    assert sdk.fails("InvalidRequest", "list_collections")["code"] == "TENANT_REQUIRED"
    sdk.fails("PermissionDenied", "suspend_tenant", acme, tenant_id=birch["tenant"])

    grant = {"scopes": [{"collection": "notes", "permissions": ["read"]}], "allowed_functions": ["get_vector"]}
    issued = sdk.ok("create_key", acme, name="site", expires_in=600, rate_limits={"requests_per_hour": 70}, **grant)
    sdk.ok("create_key", birch, name="other")
    (listed,) = sdk.ok("list_keys", acme)
    assert (listed["id"], listed["tenant_id"], issued["tenant_id"]) == (issued["id"], acme["tenant"], acme["tenant"])
    assert {name: listed[name] for name in grant} == grant
    assert listed["expires_at"] == issued["expires_at"] == listed["created_at"] + 600
    on_node = {key["id"]: key for key in backend.root().ok("GET", "/auth/keys")["keys"]}
    assert on_node[issued["id"]]["rate_limits"] == {"requests_per_hour": 70}
    assert names(sdk.ok("list_keys")) == ["backend", "other", "site"]

    site = {"api_key": issued["api_key"]}
    assert sdk.ok("get", site, collection="notes", id="p1")["vector"] == [1, 1]
    sdk.fails("PermissionDenied", "get", site | birch, collection="notes", id="p1")
    sdk.fails("NotFound", "revoke_key", birch, key_id=issued["id"])
    sdk.ok("revoke_key", acme, key_id=issued["id"])
    sdk.fails("Authentication", "get", site, collection="notes", id="p1")


def test_a_lost_response_makes_no_second_tenant_or_key(sdk, backend):
    to_lose = []

    def relay(request):
        kept = ("authorization", "x-hivehub-user-id", "x-waggle-request-id")
        headers = {name: request.headers[name] for name in kept if name in request.headers}
        answer = backend.node.client(headers=headers).request(request.method, request.path, request.body)
        if to_lose:
            to_lose.pop()
            assert answer.status == 200, answer
            raise ConnectionAbortedError
        return response(answer.json(), answer.status)

    def losing(op, options=None, **args):
        to_lose.append(op)
        return sdk.step(op, options, **args)

    with ScriptedServer(relay) as proxy:
        sdk.connect(proxy.url, api_key=backend.operator_key)
        acme = {"tenant": losing("create_tenant", name="Acme", limits={"vector_count": 5})["ok"]["tenant_id"]}
        assert len(proxy.requests) == 2
        assert [tenant["tenant_id"] for tenant in sdk.ok("list_tenants")] == [acme["tenant"]]
        assert losing("rename_tenant", tenant_id=acme["tenant"], name="Acorn")["ok"]["name"] == "Acorn"

        error = losing("create_key", acme, name="app")["error"]
        assert (error["kind"], error["outcome_unknown"]) == ("Transport", True)
        (key,) = sdk.ok("list_keys", acme)
        assert losing("revoke_key", acme, key_id=key["id"]) == {"ok": None}
        assert sdk.ok("list_keys", acme) == []
        sdk.fails("NotFound", "revoke_key", acme, key_id=key["id"])


def test_usage_by_day(sdk, backend):
    acme = sdk.ok("create_tenant", name="Acme")["tenant_id"]
    own = {"api_key": sdk.ok("create_key", {"tenant": acme}, name="app", permissions=["READ_WRITE"])["api_key"]}
    sdk.ok("upsert", own, collection="notes", points=POINTS)
    history = sdk.ok("usage_by_day", own)
    assert sum(day["vectors_inserted"] for day in history["days"]) == history["total"]["vectors_inserted"] == 3
    assert (history["tenant_id"], history["days"][-1]["vector_count"]) == (acme, 3)

    assert sdk.ok("usage_by_day", {"tenant": acme}, first_day="2020-01-01", last_day="2020-01-31")["days"] == []
    sdk.fails("InvalidRequest", "usage_by_day", own, first_day="2020-02-01", last_day="2020-01-31")
    everybody = sdk.ok("cluster_usage_by_day")
    assert [(one["tenant_id"], one["total"]["vectors_inserted"]) for one in everybody["tenants"]] == [(acme, 3)]
    assert everybody["unreadable"] == sdk.ok("usage_reports", own) == []


@pytest.mark.full
def test_the_reports_as_sent(sdk, make_node):
    with MockHub() as hub:
        node = make_node(hub.settings(**{"hub.usage_report_interval": 10}), hub.environment).start()
        world = World(hub, node)
        sdk.connect(url_of(node), api_key=world.keys["acme"]["key"])
        sdk.ok("upsert", collection="notes", points=POINTS)
        deadline = time.monotonic() + 120
        while not (billed := [one for one in sdk.ok("usage_reports") if one["body"]["vector_count"] == 3]):
            assert time.monotonic() < deadline, "the points were not reported"
            time.sleep(0.5)
        assert (billed[0]["tenant_id"], billed[0]["outcome"]) == (world.users["acme"], "acknowledged")
        assert sdk.ok("usage_reports", last_day="2020-01-31") == []


def test_a_derived_client_shares_connections_and_leaves_its_parent_alone(sdk, serve):
    server = serve(response({"keys": []}))
    sdk.connect(server.url, api_key="operator")
    tenants = [TENANT, None, OTHER, None] * 3
    for tenant in tenants:
        sdk.ok("list_keys", tenant and {"tenant": tenant})
    assert [request.headers["X-HiveHub-User-Id"] for request in server.requests] == tenants
    # Node.js can start a request before it has returned the last one's connection to the pool.
    assert len({request.socket for request in server.requests}) <= 2

    sdk.connect(server.url, tenant=TENANT)
    sdk.ok("list_keys", {"retries": 0})
    assert server.requests[-1].headers["X-HiveHub-User-Id"] == TENANT


@pytest.mark.parametrize("tenant", [None, "", "Acme", uuid.UUID(TENANT).hex, f"{TENANT}\n"], ids=range(5))
def test_a_missing_tenant_does_not_give_the_operators_client(sdk, serve, tenant):
    server = serve(response({"keys": []}))
    sdk.connect(server.url, api_key="operator")
    sdk.fails("Argument", "list_keys", {"tenant": tenant})
    assert not server.requests


def test_a_key_is_requested_again_only_if_none_was_made(sdk, serve):
    issued = {"api_key": "secret", "id": "k", "name": "app", "permissions": ["read"], "expires_at": None}
    server = serve(response({"code": "RATE_LIMIT_EXCEEDED"}, 429), response(issued))
    sdk.connect(server.url)
    assert sdk.ok("create_key", name="app", scopes=[], allowed_functions=[])["api_key"] == "secret"
    # An empty list allows nothing, and a missing one everything.
    assert [request.body for request in server.requests] == [{"name": "app", "scopes": [], "allowed_functions": []}] * 2

    server = serve(response({"code": "DEADLINE_EXCEEDED"}, 504), response(issued))
    sdk.connect(server.url)
    assert sdk.fails("Unavailable", "create_key", name="app")["outcome_unknown"]
    assert len(server.requests) == 1


def test_lists_are_read_to_their_last_page(sdk, serve):
    history = {"tenant_id": TENANT, "earlier": COUNTERS, "days": [], "total": COUNTERS}
    unreadable = {"tenant_id": OTHER, "error": "Quarantined"}
    pages = [{"tenants": [unreadable], "next_cursor": "a+/="}, {"tenants": [], "next_cursor": "b"}]
    server = serve(*map(response, [*pages, {"tenants": [history]}]))
    sdk.connect(server.url)
    usage = sdk.ok("cluster_usage_by_day", first_day="2027-01-01", last_day="2027-01-31")
    assert usage == {"tenants": [history], "unreadable": [unreadable]}
    days = {"from": "2027-01-01", "to": "2027-01-31"}
    assert list(map(query_of, server.requests)) == [days, days | {"cursor": "a+/="}, days | {"cursor": "b"}]

    body = {"vector_count": 2**63 + 1, "camelCase": 1}
    calls = [{"method": "PUT", "path": "/api/usage", "body": body, "status": 422}]
    times = dict.fromkeys(("period_end", "sent_at"), "2027-01-06T05:00:00.000Z")
    facts = {"tenant_id": TENANT, "protocol": "sdk", "outcome": "rejected", "error": "No", "body": body, "calls": calls}
    pages = [{"reports": [], "unavailable": [OTHER], "next_cursor": "c"}, {"reports": [facts | times]}, {}]
    server = serve(*map(response, pages))
    sdk.connect(server.url)
    everybody = sdk.ok("cluster_usage_reports")
    (report,) = everybody["reports"]
    assert everybody["unreadable"] == [OTHER]
    assert {name: report[name] for name in facts} == facts
    assert server.requests[0].path == "/cluster/usage/reports"
    sdk.fails("Protocol", "list_tenants")
