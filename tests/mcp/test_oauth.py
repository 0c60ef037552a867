"""The node as an OAuth resource server: discovery, signing in, tokens, scopes and sessions."""

import base64
import hmac
import json
import subprocess
import sys
import time
import uuid

import pytest

from identity_world import IdentityWorld
from node import REPOSITORY
from oauth_issuer import RESOURCE, with_oauth_packages
from oauth_steps import ACCEPTED, CHALLENGE, INVALID, METADATA, METADATA_URL, agent, names, outcome
from ports import free_port
from scripted_http import eventually

SESSIONS = "2025-11-25"


@pytest.fixture
def start(make_node, issuer):
    """A single-tenant node."""
    return lambda **oauth: IdentityWorld(make_node(settings=issuer.settings(**oauth))).start()


@pytest.mark.parametrize("mode", ["auto", pytest.param("legacy", marks=pytest.mark.full)])
def test_the_python_client_signs_in_steps_up_and_refreshes(start_world, issuer, monkeypatch, mode):
    port = free_port()
    monkeypatch.setattr("node.Node.listen_port", port)
    resource = f"http://127.0.0.1:{port}/mcp"
    world = start_world(**issuer.settings(resource=resource, key_refresh_seconds=1))
    claims = {"tenant_id": world.users["acme"]}
    issuer.set(claims=claims)
    command = [sys.executable, REPOSITORY / "tests/mcp/clients/oauth_session.py", f"{resource}?tools=core", mode]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(command, env=with_oauth_packages(), text=True, **pipes) as client:
        assert client.stdout.readline() == "stored\n"
        of_old_key = issuer.token(aud=resource, **claims)
        assert outcome(world.node, of_old_key) == ACCEPTED
        issuer.set(published=["next"])
        eventually(lambda: outcome(world.node, of_old_key) == INVALID)
        seen = json.loads(client.communicate(timeout=120)[0])
    assert client.returncode == 0
    assert seen["found"] == ["dance"]
    assert "upsert_points" in seen["tools"] and "delete_collection" not in seen["tools"]

    assert issuer.requests("/register")
    first, second = issuer.requests("/authorize")
    assert (first["resource"], first["code_challenge_method"]) == (resource, "S256")
    assert set(first["scope"].split()) == {"waggle:read", "waggle:write"}
    assert "waggle:manage" in second["scope"].split()
    assert "refresh_token" in [asked["grant_type"] for asked in issuer.requests("/token")]
    assert world.client("acme").ok("GET", "/collections/bees")["vector_count"] == 1
    assert world.client("birch").get("/collections/bees").status == 404


def test_metadata_and_challenges(start_world, issuer):
    world = start_world(**issuer.settings(), **{"mcp.allowed_origins": "https://agent.example"})
    nobody = world.node.client()
    for path in (METADATA, f"{METADATA}/mcp", f"{METADATA}/mcp?tools=core"):
        for client in (nobody, world.client({"key": "wrong"}), world.client("acme")):
            assert client.ok("GET", path) == {
                "resource": RESOURCE,
                "resource_name": "Waggle",
                "authorization_servers": [issuer.url],
                "scopes_supported": ["waggle:read", "waggle:write"],
                "bearer_methods_supported": ["header"],
            }
    from_page = nobody.get(METADATA, headers={"Origin": "https://agent.example"})
    assert from_page.headers["Access-Control-Allow-Origin"] == "https://agent.example"
    for method in ("POST", "GET", "DELETE"):
        answer = nobody.request(method, "/mcp")
        assert (answer.status, answer.headers["WWW-Authenticate"]) == (401, f"Bearer {CHALLENGE}")
    assert nobody.get("/collections").headers["WWW-Authenticate"] == "Bearer"
    assert nobody.get("/.well-known/oauth-authorization-server").status == 404, "it issues no tokens"
    assert outcome(world.node, world.keys["acme"]["key"]) == ACCEPTED


def test_without_an_issuer_nothing_is_well_known(world, make_node, issuer):
    single = IdentityWorld(make_node()).start()
    for node in (world.node, single.node):
        for path in (METADATA, f"{METADATA}/mcp", "/.well-known/openid-configuration"):
            assert node.client().get(path).status == 404, path
            assert node.client(headers={"Authorization": "Bearer wrong"}).get(path).status == 404, path
        refused = agent(node, issuer.token()).send("tools/list")
        assert (refused.status, refused.headers["WWW-Authenticate"]) == (401, "Bearer")


def encoded(part):
    return base64.urlsafe_b64encode(part if isinstance(part, bytes) else json.dumps(part).encode()).decode().rstrip("=")


def test_bad_tokens_get_nothing(start, issuer):
    issuer.set(published=["rsa", "ec", "short"])
    world = start(key_refresh_seconds=1)
    header, payload, signature = issuer.token().split(".")
    symmetric = f"{encoded({'alg': 'HS256', 'kid': 'rsa'})}.{payload}"
    with_public_key = hmac.digest(issuer.set()["pem"].encode(), symmetric.encode(), "sha256")
    bad = {
        "expired": issuer.token(exp=time.time() - 1),
        "no expiry": issuer.token(exp=None),
        "expiry as text": issuer.token(exp="99999999999"),
        "not yet valid": issuer.token(nbf=time.time() + 600),
        "another issuer": issuer.token(iss=issuer.url + "/other"),
        "no issuer": issuer.token(iss=None),
        "another audience": issuer.token(aud="https://other.example/mcp"),
        "other audiences": issuer.token(aud=[RESOURCE + "2", RESOURCE + "/x", "https://waggle.example", 7]),
        "path in another case": issuer.token(aud="https://waggle.example/MCP"),
        "no audience": issuer.token(aud=None),
        "no subject": issuer.token(sub=None),
        "bound to a key": issuer.token(cnf={"jkt": "x"}),
        "unknown key": issuer.token("next"),
        "another key under a known id": issuer.token("next", {"kid": "rsa"}),
        "a key of another type": issuer.token("ec", {"kid": "rsa"}),
        "no key id among several keys": issuer.token(header={"kid": None}),
        "RSA with 1,024 bits": issuer.token("short"),
        "changed payload": f"{header}.{encoded(issuer.claims(sub='bob'))}.{signature}",
        "short signature": f"{header}.{payload}.A===",
        "alg none": f"{encoded({'alg': 'none', 'kid': 'rsa'})}.{payload}.",
        "alg none with a signature": f"{encoded({'alg': 'none', 'kid': 'rsa'})}.{payload}.{signature}",
        "HS256 with the public key": f"{symmetric}.{encoded(with_public_key)}",
    }
    for name, token in bad.items():
        answer = agent(world.node, token).send("tools/list")
        assert answer.status == 401, f"{name}: {answer!r}"
        assert answer.headers["WWW-Authenticate"] == f'Bearer error="invalid_token", {CHALLENGE}', name
    assert outcome(world.node, issuer.token(tenant_id=str(uuid.uuid4()))) == (403, "FORBIDDEN"), "it has no tenants"
    good = [
        issuer.token("ec"),
        issuer.token(header={"alg": "PS384"}),
        issuer.token(nbf=int(time.time()) + 30),
        issuer.token(aud=["https://other.example", "HTTPS://Waggle.Example/mcp?tools=core"]),
        world.token(),
    ]
    assert [outcome(world.node, token) for token in good] == [ACCEPTED] * len(good)


def test_refused_tokens_block_no_address(make_node, issuer):
    world = IdentityWorld(make_node(settings=issuer.settings() | {"auth.brute_force.failures": 2})).start()
    other = issuer.token(aud="https://other.example/mcp")
    assert [outcome(world.node, other) for _ in range(5)] == [INVALID] * 5
    assert world.login().status == 200


def test_a_token_is_valid_only_in_the_header_of_mcp(start_world, issuer):
    world = start_world(**issuer.settings(), **{"auth.allow_query_api_key": "true"})
    token = issuer.token(tenant_id=world.users["acme"], scope="waggle:manage ADMIN waggle:admin")
    client = world.client({"key": token})
    paths = world.client("acme").ok("GET", "/openapi.json")["paths"]
    asked = world.hub.asked()
    for path, operations in paths.items():
        if path == "/mcp" or path.startswith(("/ui", "/.well-known/")):
            continue
        for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
            answer = client.request(method.upper(), path.replace("{", "").replace("}", ""))
            assert answer.status == 401, f"{method} {path}: {answer!r}"
    nobody = world.node.client()
    assert nobody.post("/mcp", {}, headers={"X-API-Key": token}).status == 401
    for name in ("api_key", "access_token"):
        assert nobody.post(f"/mcp?{name}={token}", {}).status == 401
    assert world.hub.asked() == asked, "no token is passed on"
    assert outcome(world.node, token) == ACCEPTED


def scope_asked_for(answer):
    assert answer.status == 403, repr(answer)
    start, _, scopes = answer.headers["WWW-Authenticate"].partition(", scope=")
    assert start == f'Bearer error="insufficient_scope", {METADATA_URL}'
    return scopes.strip('"').split()[-1]


def test_scopes(start, issuer):
    world = start()
    read, write, manage = (
        agent(world.node, issuer.token(scope=scope), path="/mcp")
        for scope in ("openid waggle:read", "waggle:write waggle:read", "waggle:manage")
    )
    for scope, kind in ((read, "READ_ONLY"), (write, "MCP"), (manage, "READ_WRITE")):
        key = world.key(permissions=[kind])["api_key"]
        assert scope.tools().keys() == agent(world.node, key, path="/mcp").tools().keys(), kind

    def call(mcp, name, /, **arguments):
        return mcp.send("tools/call", {"name": name, "arguments": arguments})

    assert scope_asked_for(call(write, "create_collection", name="docs")) == "waggle:manage"
    manage.use("create_collection", name="docs", dimension=2)
    points = {"collection": "docs", "vectors": [{"id": "a", "vector": [1, 0]}]}
    assert scope_asked_for(call(read, "insert_vectors", **points)) == "waggle:write"
    write.use("insert_vectors", **points)
    for mcp in (read, write):
        assert scope_asked_for(call(mcp, "delete_collection", name="docs")) == "waggle:manage"
        assert scope_asked_for(call(mcp, "execute_cypher", query="CREATE (:Bee)")) == "waggle:manage"
    manage.use("execute_cypher", query="CREATE (:Bee)")
    assert names(read) == ["docs"]
    for scope in (None, "", "openid ADMIN", "waggle:reader xwaggle:read", 7):
        assert scope_asked_for(agent(world.node, issuer.token(scope=scope)).send("tools/list")) == "waggle:write"


def test_no_scope_is_asked_for_that_would_not_help(make_node, issuer):
    settings = issuer.settings() | {"auth.read_write_manages_collections": "false"}
    node = IdentityWorld(make_node(settings=settings)).start().node
    call = {"name": "create_collection", "arguments": {"name": "docs"}}
    answer = agent(node, issuer.token(scope="waggle:read")).send("tools/call", call)
    assert (answer.status, answer.json()["error"]["code"]) == (200, -32003)


def test_a_session_belongs_to_its_subject_and_its_streams_end_with_their_token(start, issuer):
    node = start().node
    first = agent(node, issuer.token(), SESSIONS)
    first.open()
    renewed, other = (agent(node, token, SESSIONS) for token in (issuer.token("ec"), issuer.token(sub="bob")))
    expires = time.time() + 5
    token = issuer.token(exp=expires)
    brief = agent(node, token, SESSIONS)
    brief.session = renewed.session = other.session = first.session
    streams = [brief.listen(), agent(node, token).stream("subscriptions/listen", {"notifications": {}})]
    assert [stream.status for stream in streams] == [200, 200]
    assert other.send("tools/list").status == 404
    for stream in streams:
        list(stream)
        assert time.time() >= expires
    assert brief.send("tools/list").json()["error"]["data"]["code"] == "AUTH_KEY_EXPIRED"
    assert names(renewed) == []


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"mcp.oauth.resource": ""}, "mcp.oauth.issuer: needs mcp.oauth.resource"),
        ({"mcp.oauth.issuer": ""}, "mcp.oauth.resource: needs mcp.oauth.issuer"),
        ({"auth.enabled": "false"}, "mcp.oauth.issuer: needs auth.enabled"),
        ({"mcp.oauth.issuer": "http://issuer.invalid"}, "mcp.oauth.issuer: needs https://"),
        ({"mcp.oauth.issuer": "http://127.0.0.1:1/?a"}, "mcp.oauth.issuer: must be ASCII, without a query"),
        ({"mcp.oauth.resource": "http://waggle.example/mcp"}, "mcp.oauth.resource: needs https://"),
        ({"mcp.oauth.resource": "https://waggle.example"}, "mcp.oauth.resource: must end with /mcp"),
        ({"mcp.oauth.resource": 'https://waggle.example/"/mcp'}, "mcp.oauth.resource: must be ASCII"),
        ({"mcp.oauth.scope_claim": ""}, "mcp.oauth.scope_claim: must not be empty"),
        ({"hub.signing.required": "all"}, "can't be all with mcp.oauth.issuer"),
    ],
)
def test_a_wrong_configuration_is_refused(make_node, issuer, changes, message):
    node = make_node(settings={"auth.enabled": "true"} | issuer.settings() | changes)
    done = subprocess.run([*node.command(), "--check-config"], capture_output=True, text=True, check=False)
    assert done.returncode == 78 and message in done.stderr, done
