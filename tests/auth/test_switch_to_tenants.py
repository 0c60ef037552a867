"""An account from single-tenant mode reaches no tenant until an operator settles it."""

import pytest

from bolt_nodes import bolt_driver, bolt_listener, neo4j
from cluster_nodes import Cluster
from grpc_wire import Connection
from identity_world import IdentityWorld, new_tenant
from operator_commands import doctor, wagglectl
from ports import free_port

MULTI_TENANT = {"cluster.enabled": "true", "cluster.trust": "local"}
ACME, BIRCH = new_tenant(), new_tenant()


def switch(world):
    """Restarts in multi-tenant mode, with two tenants that have a collection each."""
    world.node.settings |= MULTI_TENANT
    world.node.restart()
    for tenant, name in ((ACME, "docs"), (BIRCH, "notes")):
        acting_for(world, world.token(), tenant).ok("POST", "/collections", {"name": name, "dimension": 2})


def acting_for(world, credential, tenant):
    return world.client(credential, **{"x-hivehub-user-id": tenant})


def settle(world, *words):
    return wagglectl(world.node, world.token(), "accounts", "settle", *words).returncode


def test_no_protocol_admits_an_old_account(make_world):
    grpc_port = free_port()
    world = make_world(**bolt_listener(), **{"qdrant.grpc_listen": f"127.0.0.1:{grpc_port}"}).start()
    keys = [world.key(permissions=[permission])["api_key"] for permission in ("READ_WRITE", "ADMIN", "MCP")]
    users = [world.user(f"old-{role}", roles=[role]) for role in ("ReadOnly", "Admin")]
    sessions = [world.token(*user) for user in users]
    switch(world)
    for credential in keys + sessions:
        client = acting_for(world, credential, ACME)
        for answer in (
            client.get("/collections/docs"),
            client.delete("/collections/docs"),
            client.get("/qdrant/collections/docs"),
            client.post("/cypher", {"query": "RETURN 1"}),
            client.post("/graphql", {"query": "{ collections { name } }"}),
            world.client(credential).get(f"/collections?user_id={ACME}"),
            world.client(credential).post("/hub/backups", {"name": "copy", "user_id": ACME}),
            world.client(credential).post("/auth/keys", {"name": "new", "tenant_id": ACME}),
            world.client(credential).post("/auth/refresh"),
        ):
            assert answer.status == 403 and "accounts settle" in answer.text, answer
        assert client.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}).status == 403
        with Connection(grpc_port, {"authorization": f"Bearer {credential}", "x-hivehub-user-id": ACME}) as grpc:
            assert "accounts settle" in grpc.call("/qdrant.Collections/List", b"").error
        with bolt_driver(world.node, credential) as driver, pytest.raises(neo4j.exceptions.Neo4jError, match="settle"):
            driver.verify_connectivity()
    for name, password in users:
        assert world.login(name, password).status == 403
        assert world.login(name, "another password").status == 401
    acting_for(world, world.token(), ACME).ok("GET", "/collections/docs")


@pytest.mark.parametrize("kind", ["key", "user"])
def test_doctor_fails_until_each_account_is_settled(world, kind):
    if kind == "key":
        credentials = {key["id"]: key["api_key"] for key in (world.key() for _ in range(3))}
    else:
        credentials = {name: world.token(*world.user(name)) for name in ("ann", "bob", "cem")}
    bound, granted, removed = credentials
    switch(world)
    warnings = [event for event in world.node.log_events() if "accounts settle" in event["message"]]
    assert {event.get("key_id") or event["user"] for event in warnings} == set(credentials)
    assert settle(world, kind, granted, "--operator", "--dry-run") == 0
    assert settle(world, kind, bound) == 2
    assert settle(world, kind, bound, "--tenant", new_tenant()) == 5
    assert settle(world, kind, "nobody", "--operator") == 5
    found = {(one["result"], one["remedy"].split("`")[1]) for one in doctor(world.node, world.token(), "accounts")}
    assert found == {("fault", f"wagglectl accounts settle {kind} {name}") for name in credentials}
    assert wagglectl(world.node, world.token(), "accounts", "list").stdout.count("locked") == 3

    assert settle(world, kind, bound, "--tenant", ACME) == 0
    assert settle(world, kind, granted, "--operator") == 0
    assert settle(world, kind, removed, "--remove") == 0
    assert settle(world, kind, bound, "--operator") == settle(world, kind, bound, "--tenant", BIRCH) == 6
    world.node.kill9()
    world.start()
    assert doctor(world.node, world.token(), "accounts") == []
    world.client(credentials[bound]).ok("GET", "/collections/docs")
    statuses = [acting_for(world, one, BIRCH).get("/collections/notes").status for one in credentials.values()]
    assert statuses == [403, 200, 401]


def test_only_an_operators_administrator_settles(world):
    old, manager = world.key(), world.key(permissions=["read", "manage_api_keys", "manage_users", "system_config"])
    switch(world)
    assert settle(world, "key", manager["id"], "--operator") == 0
    owner = f"/auth/keys/{old['id']}/owner"
    for client in (world.client(manager["api_key"]), world.key_client(tenant_id=ACME, permissions=["ADMIN"])):
        assert client.put(owner, {"operator": True}).status == client.get("/auth/unsettled").status == 403
    root = world.root()
    for body in ({}, {"operator": False}, {"operator": True, "tenant_id": ACME}, {"tenant_id": "acme"}):
        assert root.put(owner, body).status == 400
    rotated = root.ok("POST", f"/auth/keys/{old['id']}/rotate")["new_token"]
    assert acting_for(world, rotated, ACME).get("/collections").status == 403


def test_the_node_always_has_an_operator(world):
    first, second = (world.user(name, roles=["Admin"]) for name in ("ann", "bob"))
    world.root().ok("DELETE", "/auth/users/root")
    world.node.settings |= MULTI_TENANT
    world.node.restart()
    assert world.login(*second).status == 403
    operator = world.client(world.token(*first))
    assert operator.delete("/auth/users/ann").status == 409
    assert operator.put("/auth/users/ann/owner", {"tenant_id": ACME}).status == 409
    operator.ok("DELETE", "/auth/users/bob")


def test_accounts_keep_their_scope_across_a_switch_back(tenants):
    operator = tenants.user("auditor", roles=["ReadOnly"], operator=True)
    own, other = (tenants.key(tenant_id=tenant, permissions=["ADMIN"]) for tenant in (ACME, BIRCH))
    for key in MULTI_TENANT:
        del tenants.node.settings[key]
    tenants.node.restart()
    client = tenants.client(own["api_key"])
    assert client.post(f"/auth/keys/{other['id']}/rotate").status == 404
    assert tenants.key(client)["tenant_id"] == ACME
    switch(tenants)
    acting_for(tenants, tenants.token(*operator), ACME).ok("GET", "/collections/docs")


def test_under_hivehub_only_a_new_key_is_an_operators(world, hub):
    old, tenant = world.key(), hub.user("acme")
    world.node.settings |= hub.settings()
    world.node.environment |= hub.environment
    world.node.restart()
    assert acting_for(world, old["api_key"], tenant).get("/collections").status == 403
    assert settle(world, "key", old["id"], "--tenant", tenant) == 4
    acting_for(world, world.key(operator=True)["api_key"], tenant).ok("GET", "/collections")


def test_every_node_of_a_cluster_agrees(make_node):
    cluster = Cluster(make_node, 3)
    worlds = [IdentityWorld(node) for node in cluster.nodes]

    def restart_all(settings):
        for node in cluster.nodes:
            node.kill9()
        for node in cluster.nodes:
            node.settings |= settings
            node.environment |= {"WAGGLE_AUTH__JWT_SECRET": "s3cret" * 8}
            node.spawn()
        for node in cluster.nodes:
            node.wait_ready()
            assert not [event for event in node.log_events() if "could not be stored" in event["message"]]
        (first,) = (world for world in worlds if world.credentials_file.exists())
        return first.root()

    key = worlds[0].key(restart_all({}))
    root = restart_all(MULTI_TENANT)
    clients = [acting_for(world, key["api_key"], ACME) for world in worlds]
    assert [client.get("/collections").status for client in clients] == [403] * 3
    root.ok("PUT", f"/auth/keys/{key['id']}/owner", {"tenant_id": ACME})
    assert [client.get("/collections").status for client in clients] == [200] * 3
