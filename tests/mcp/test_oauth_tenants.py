"""A token's tenant: isolation, status, limits, usage and audit, with and without HiveHub, and in a cluster."""

import json
import uuid

import pytest

from backup_steps import run_job
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from identity_world import IdentityWorld
from mcp_client import McpError
from mock_hub import MockHub
from oauth_steps import ACCEPTED, INVALID, SUSPENDED, agent, names, outcome
from scripted_http import eventually
from sdk_hub import SdkHub, until

FORBIDDEN = (403, "FORBIDDEN")
OPERATOR = {"x-hivehub-service": INBOUND_SECRET}
HUB_ENVIRONMENT = {**MockHub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}


def store(mcp, *ids):
    return mcp.use("upsert_points", collection="docs", points=[{"id": one, "text": "bees"} for one in ids])


def test_a_token_reaches_only_its_tenant(start_world, issuer):
    world = start_world(**issuer.settings())
    node, (acme, birch) = world.node, world.users.values()
    own, other = (agent(node, issuer.token(tenant_id=tenant), "2025-11-25") for tenant in (acme, birch))
    own.open()
    own.use("create_collection", name="docs")
    store(own, "secret")
    assert names(other) == []
    for collection in ("docs", f"user_{acme}:docs"):
        assert other.ask("get_point", collection=collection, id="secret")["isError"]
    other.session = own.session
    assert other.send("tools/list").status == 404, "the subject is the same, the tenant is not"
    assert outcome(node, issuer.token(tenant_id=birch), **{"x-hivehub-user-id": acme}) == FORBIDDEN
    assert outcome(node, issuer.token(tenant_id=birch), **{"x-hivehub-service": "true"})[0] == 401
    for headers in ({}, {"x-hivehub-user-id": acme}):
        assert outcome(node, issuer.token(), **headers) == FORBIDDEN
    for claim in ("acme", "", [acme], str(uuid.UUID(int=0))):
        assert outcome(node, issuer.token(tenant_id=claim)) == INVALID, claim
    assert outcome(node, issuer.token(tenant_id=str(uuid.uuid4()))) == SUSPENDED
    suspended = world.hub.user("cedar")
    world.hub.act("users", suspended, "suspend")
    assert outcome(node, issuer.token(tenant_id=suspended)) == SUSPENDED


def test_other_claims_and_another_requested_scope(start_world, issuer):
    claim = "https://waggle.example/tenant"
    world = start_world(**issuer.settings(tenant_claim=claim, scope_claim="scp", requested_scope="read"))
    node, acme = world.node, world.users["acme"]
    assert outcome(node, issuer.token(scp=["openid", "waggle:read"], **{claim: acme})) == ACCEPTED
    assert outcome(node, issuer.token(**{claim: acme})) == FORBIDDEN
    assert outcome(node, issuer.token(scp="waggle:read", tenant_id=acme)) == FORBIDDEN
    assert node.client().post("/mcp").headers["WWW-Authenticate"].endswith('scope="waggle:read"')


def test_quotas_rates_and_the_audit_log(start_world, issuer):
    limits = {"quotas.defaults.vector_count": 2, "mcp.rate_limits.requests_per_hour": 3}
    world = start_world(**issuer.settings(), **limits)
    acme, subject = world.users["acme"], 'auth0|"alice"'
    mcp = agent(world.node, issuer.token(tenant_id=acme, sub=subject))
    mcp.use("create_collection", name="docs")
    store(mcp, "a", "b")
    for code in ("QUOTA_EXCEEDED", "RATE_LIMIT_EXCEEDED"):
        with pytest.raises(McpError) as refused:
            store(mcp, "c")
        assert refused.value.data["code"] == code
    assert outcome(world.node, issuer.token(tenant_id=acme, sub="bob", scope="openid")) == FORBIDDEN

    def recorded():
        records = [json.loads(line) for line in world.node.audit_lines()]
        by_token = [one for one in records if one.get("actor", {}).get("kind") == "oauth"]
        return {(one["actor"]["id"], one["tenant_id"], one["function"], one["result"]) for one in by_token}

    eventually(lambda: {(subject, acme, "create_collection", "ok"), ("bob", acme, "mcp", "denied")} <= recorded())


def test_without_hivehub_only_an_operator_makes_a_tenant(make_node, issuer):
    local = {"cluster.enabled": "true", "cluster.trust": "local"}
    world = IdentityWorld(make_node(settings=local | issuer.settings())).start()
    node, root, tenant = world.node, world.root(), str(uuid.uuid4())
    token = issuer.token(tenant_id=tenant)
    assert outcome(node, token) == SUSPENDED
    assert root.ok("GET", "/cluster/tenants")["tenants"] == []
    key = world.key_client(tenant_id=tenant, permissions=["READ_ONLY"])
    agent(node, token).use("create_collection", name="docs")
    key.ok("GET", "/collections/docs")
    root.ok("PUT", f"/hub/tenant/{tenant}/ip_lists", {"blocklist": ["127.0.0.1"]})
    assert outcome(node, token) == (403, "IP_DENIED")
    root.ok("PUT", f"/hub/tenant/{tenant}/ip_lists", {"blocklist": []})
    root.ok("POST", f"/hub/tenant/{tenant}/suspend")
    assert outcome(node, token) == SUSPENDED
    root.ok("POST", f"/hub/tenant/{tenant}/resume")
    assert outcome(node, token) == ACCEPTED
    run_job(root, "/hub/tenant/cleanup", {"tenant_id": tenant, "confirm": True})
    assert outcome(node, token) == SUSPENDED
    for created in (tenant, str(uuid.uuid4())):
        root.ok("POST", "/cluster/tenants", {"tenant_id": created, "name": f"customer-{created[:8]}"})
        assert names(agent(node, issuer.token(tenant_id=created))) == []


def test_usage_reaches_hivehubs_sdk(make_node, issuer):
    with SdkHub() as hub:
        node = make_node(settings=hub.settings(**issuer.settings()), environment=HUB_ENVIRONMENT).start()
        user = hub.user("acme")
        assert outcome(node, issuer.token(tenant_id=str(uuid.uuid4()))) == SUSPENDED
        mcp = agent(node, issuer.token(tenant_id=user))
        mcp.use("create_collection", name="docs")
        store(mcp, "a", "b")
        node.stop()  # It reports before it ends.
        until(lambda: hub.figures(user)["vector_count"] == 2)


def test_through_any_node_and_after_a_failover(make_node, issuer):
    with MockHub() as hub:
        each = [{"environment": HUB_ENVIRONMENT}] * 3
        cluster = Cluster(make_node, 3, hub.settings(**issuer.settings()), headers=OPERATOR, each=each)
        tenant = hub.user("acme")
        token, reader = issuer.token(tenant_id=tenant), issuer.token(tenant_id=tenant, scope="waggle:read")
        first = agent(cluster.nodes[0], token, "2025-11-25")
        first.open()
        first.use("create_collection", name="docs")
        for number, node in enumerate(cluster.nodes):
            mcp = agent(node, token, "2025-11-25")
            mcp.session = first.session
            store(mcp, f"p{number}")
            refused = agent(node, reader).send("tools/call", {"name": "delete_collection", "arguments": {}})
            assert refused.status == 403 and "insufficient_scope" in refused.headers["WWW-Authenticate"]
        issuer.set(down=True)
        cluster.leader_of(tenant).kill9()
        for node in cluster.alive():
            cluster.wait_until(lambda node=node: outcome(node, token) == ACCEPTED)
            assert len(agent(node, token).use("list_points", collection="docs")["points"]) == 3
