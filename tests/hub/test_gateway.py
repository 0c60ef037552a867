"""HiveHub's gateway: narrowed service requests, credentials, and a user header without the service header."""

import hashlib
import hmac
import time
import uuid

import pytest

from gateway_checks import (
    FUNCTIONS,
    GATEWAY_ADDRESS,
    PERMISSION,
    check_every_protocol_is_narrowed,
    from_gateway_address,
)
from identity_world import IdentityWorld
from mcp_client import Mcp
from mock_hub import bearer
from node import NodeFailed
from ports import free_port
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, fill, insert
from test_limits import SIGNING_ENVIRONMENT, SIGNING_SECRET

USER = "x-hivehub-user-id"
BY_ADDRESS = {"hub.inbound.allow_literal_true": "true", "hub.inbound.allowed_peers": GATEWAY_ADDRESS}
USER_HEADER = {"hub.inbound.allow_user_header": "true"}


@pytest.fixture
def sdk_hub():
    with SdkHub() as hub:
        yield hub


@pytest.fixture
def start(sdk_hub, make_node):
    def started(settings=None, environment=None):
        return make_node(sdk_hub.settings(**settings or {}), ENVIRONMENT | (environment or {})).start()

    return started


@pytest.fixture
def acme(sdk_hub):
    """The headers of a service request for a new user."""
    return OPERATOR | {USER: sdk_hub.user("acme")}


def test_every_protocol_is_narrowed(start, acme):
    node = start({"qdrant.grpc_listen": f"127.0.0.1:{free_port()}"})
    fill(node.client(headers=acme), "docs", 1)
    check_every_protocol_is_narrowed(node, acme)
    node.client(headers=acme).ok("DELETE", "/collections/docs")


def test_a_level_allows_what_a_key_of_that_level_does(world):
    fill(world.client("acme"), "docs", 1)

    def abilities(client):
        answers = client.get("/collections"), insert(client, "docs", [1]), client.get("/auth/audit")
        return [answer.status for answer in answers], set(Mcp(client).tools())

    expected = {"ADMIN": [200] * 3, "READ_WRITE": [200, 200, 403], "READ_ONLY": [200, 403, 403], "MCP": [403] * 3}
    user = world.users["acme"]
    for level, statuses in expected.items():
        narrowed = abilities(world.node.client(headers=OPERATOR | {USER: user, PERMISSION: level}))
        assert narrowed == abilities(world.client(world.hub.key(user, level)))
        assert narrowed[0] == statuses


def test_the_headers_only_narrow(world):
    user = world.users["acme"]
    acme = OPERATOR | {USER: user}
    both = world.node.client(headers=acme | {PERMISSION: "READ_ONLY", FUNCTIONS: "create_collection,usage.*"})
    assert both.post("/collections", {"name": "docs", "dimension": 2}).code == "FORBIDDEN"
    assert both.get("/collections").code == "FUNCTION_NOT_ALLOWED"
    assert both.get("/hub/usage/quota").status == 200
    wide = {PERMISSION: "ADMIN", FUNCTIONS: "cluster.tenants"}
    assert world.node.client(headers=acme | wide).get("/cluster/tenants").code == "FORBIDDEN"
    operator = world.node.client(headers=OPERATOR | {PERMISSION: "READ_ONLY"})
    assert operator.get("/cluster/tenants").code == "FORBIDDEN"
    assert operator.post(f"/collections?user_id={user}", {"name": "docs", "dimension": 2}).code == "FORBIDDEN"
    with_key = world.client(world.hub.key(user, "READ_ONLY"), **{PERMISSION: "ADMIN"}).get("/collections")
    assert with_key.status == 400 and "only a service request" in with_key.text


def test_what_is_not_understood_is_refused(start, acme):
    client = start().client(headers=acme)
    for header, value, words in (
        (PERMISSION, "OWNER", "READ_ONLY"),
        (PERMISSION, "", "READ_ONLY"),
        (PERMISSION, "ADMIN, READ_ONLY", "one of"),
        (FUNCTIONS, "list_colections", "did you mean 'list_collections'"),
        (FUNCTIONS, "nothing.*", "not a function"),
        (FUNCTIONS, "*", "not a function"),
        (FUNCTIONS, "", "commas"),
        (FUNCTIONS, "list_collections,", "commas"),
        ("x-hivehub-permissions", "READ_ONLY", PERMISSION),
        ("X-Hivehub-Allowed-Functions", "search", FUNCTIONS),
    ):
        refused = client.get("/collections", headers={header: value})
        assert refused.code == "VALIDATION_ERROR" and words in refused.text, (header, value)
    assert client.get("/collections", headers={PERMISSION: "ADMIN", PERMISSION.title(): "MCP"}).status == 400


def test_an_mcp_session_stays_with_its_rights(start, acme):
    node = start()
    for narrowing in ({PERMISSION: "READ_ONLY"}, {FUNCTIONS: "list_collections"}):
        narrow, wide = (Mcp(node.client(headers=acme | more), "2025-06-18") for more in (narrowing, {}))
        narrow.open()
        wide.open()
        assert set(narrow.tools()) < set(wide.tools())
        narrow.session, wide.session = wide.session, narrow.session
        assert narrow.send("tools/list").status == wide.send("tools/list").status == 404


def signed_listing(user, narrowing):
    """Signed as the manual says, without the service header."""
    timestamp, nonce = str(int(time.time())), str(uuid.uuid4())
    lines = ["WAGGLE-HMAC-V2", "GET", "/collections", "", timestamp, nonce, user, hashlib.sha256().hexdigest()]
    lines += [f"{name}:{value}" for name, value in narrowing.items()]
    signature = hmac.new(SIGNING_SECRET, "\n".join(lines).encode(), hashlib.sha256).hexdigest()
    proof = {"signature": signature, "signature-version": "2", "timestamp": timestamp, "nonce": nonce}
    return {f"x-hivehub-{name}": value for name, value in proof.items()} | {USER: user} | narrowing


def test_a_signature_covers_the_narrowing(start, acme):
    client = start(environment=SIGNING_ENVIRONMENT).client(headers={"x-hivehub-service": "true"})
    narrowing = {PERMISSION: "READ_ONLY", FUNCTIONS: "list_collections"}
    for name, other in ((PERMISSION, "ADMIN"), (FUNCTIONS, "list_collections,search")):
        headers = signed_listing(acme[USER], narrowing)
        for changed in (headers | {name: other}, {key: headers[key] for key in headers if key != name}):
            assert client.get("/collections", headers=changed).code == "AUTH_SIGNATURE_INVALID"
        assert client.get("/collections", headers=headers).status == 200
    assert client.get("/collections", headers=signed_listing(acme[USER], {})).status == 200


def test_the_gateway_obtains_no_credential_unless_it_is_allowed_to(start, acme):
    node = start({"auth.enabled": "true"})
    world = IdentityWorld(node)
    key = world.key(tenant_id=acme[USER], permissions=["READ_ONLY"])["id"]
    world.user("annie", tenant_id=acme[USER])
    password = {"password": "another password of the tests"}
    calls = [
        (acme, "POST", "/auth/keys", {"name": "k", "permissions": ["ADMIN"]}),
        (OPERATOR, "POST", "/auth/keys", {"name": "k", "tenant_id": acme[USER]}),
        (acme, "PUT", f"/auth/keys/{key}/permissions", {"permissions": ["ADMIN"]}),
        (acme, "POST", f"/auth/keys/{key}/rotate", None),
        (OPERATOR, "POST", "/auth/users", {"username": "bert", "operator": True} | password),
        (OPERATOR, "PUT", "/auth/users/annie/password", password),
    ]
    for headers, *call in [*calls, (OPERATOR, "PUT", "/auth/users/annie/owner", {"operator": True})]:
        refused = node.client(headers=headers).request(*call)
        assert refused.code == "FORBIDDEN" and "hub.inbound.allow_key_creation" in refused.text, call
    assert [one["id"] for one in node.client(headers=acme).ok("GET", "/auth/keys")["keys"]] == [key]

    node.settings["hub.inbound.allow_key_creation"] = "true"
    node.restart()
    for headers, *call in calls:
        node.client(headers=headers).ok(*call)
    narrowed = node.client(headers=acme | {FUNCTIONS: "auth.keys.create"})
    assert "more than it holds" in narrowed.post("/auth/keys", {"name": "k"}).text


def nexus_form(user):
    return bearer("a-key-that-the-gateway-has-verified") | {USER: user, "X-Hivehub-Access-Key-Id": str(uuid.uuid4())}


def test_a_user_header_counts_only_from_a_listed_address(start, acme):
    node = start(BY_ADDRESS | USER_HEADER | {"security.trusted_proxies": "127.0.0.1"})
    headers = nexus_form(acme[USER])
    gateway = from_gateway_address(node, headers)
    fill(gateway, "docs", 1)
    assert gateway.delete("/collections/docs", headers={PERMISSION: "READ_ONLY"}).code == "FORBIDDEN"
    assert from_gateway_address(node, acme).ok("GET", "/collections/docs")["vector_count"] == 1
    assert from_gateway_address(node, nexus_form(str(uuid.uuid4()))).get("/collections").code == "TENANT_SUSPENDED"
    assert from_gateway_address(node, {}).get("/cluster/tenants").code == "AUTH_MISSING_KEY"
    for sent in (headers, {USER: acme[USER]}, headers | {"X-Forwarded-For": GATEWAY_ADDRESS}):
        assert node.client(headers=sent).get("/collections").status == 401


def test_a_proxy_that_strips_only_the_service_header_lets_nobody_name_a_user(start, acme):
    node = start(BY_ADDRESS)
    for sent in (nexus_form(acme[USER]), {USER: acme[USER]}):
        refused = from_gateway_address(node, sent).get("/collections")
        assert refused.status == 401 and "hub.inbound.allow_user_header" in refused.text


def test_a_user_header_counts_with_a_signature(start, acme):
    client = start(USER_HEADER, SIGNING_ENVIRONMENT).client()
    assert client.get("/collections", headers=signed_listing(acme[USER], {})).status == 200
    for_another = signed_listing(str(uuid.uuid4()), {}) | {USER: acme[USER]}
    assert client.get("/collections", headers=for_another).code == "AUTH_SIGNATURE_INVALID"
    assert client.get("/collections", headers={USER: acme[USER]}).code == "AUTH_MISSING_KEY"


def test_the_user_header_needs_a_proof_to_be_configured(start):
    with pytest.raises(NodeFailed, match="needs a proof"):
        start(USER_HEADER)
