"""The Graph page in Chromium. The steps are in browser/graph.mjs; what they changed is checked here."""

import json

import pytest

from console_world import ACME, BIRCH, MULTI_TENANT, add_library, browse
from identity_world import IdentityWorld

MARKUP = '<img src="/ui/logo.svg?injected" onerror="document.title=1"><script>document.title=2</script>'


def rows(client, query):
    return client.ok("POST", "/cypher", {"query": query})["rows"]


def test_writes_errors_and_hostile_data(make_node):
    world = IdentityWorld(make_node(settings=MULTI_TENANT)).start()
    key, other = (world.key(tenant_id=tenant, permissions=["ADMIN"])["api_key"] for tenant in (ACME, BIRCH))
    rows(world.client(other), "CREATE (:OfAnotherTenant)")
    browse("graph.writesAndErrors", world.node, key=key, markup=MARKUP)
    stored = rows(world.client(key), "MATCH (a)-[r]->() RETURN labels(a), type(r), a.big, a.ratio")
    assert json.dumps(stored) == json.dumps([[[MARKUP], MARKUP, 2**63 - 1, 1.0]])


@pytest.mark.full
def test_drawing(node):
    add_library(node.client())
    browse("graph.drawing", node)


@pytest.mark.full
def test_limits_of_the_drawing(node):
    rows(node.client(), "CREATE (h:Hub {name: 'hub'}) FOREACH (n IN range(1, 320) | CREATE (h)-[:HAS]->({n: n}))")
    rows(node.client(), "CREATE (a:Pair), (b:Pair) FOREACH (n IN range(1, 1001) | CREATE (a)-[:MANY]->(b))")
    browse("graph.limits", node)


@pytest.mark.full
def test_keys_that_may_do_less(make_node):
    world = IdentityWorld(make_node()).start()
    add_library(world.root())
    world.root().ok("POST", "/collections", {"name": "docs"})
    reader = world.key(permissions=["read"])["api_key"]
    cypher_only = world.key(permissions=["read"], allowed_functions=["execute_cypher"])["api_key"]
    scoped = world.key(permissions=["read"], scopes=[{"collection": "docs", "permissions": ["read"]}])["api_key"]
    browse("graph.lesserKeys", world.node, reader=reader, cypherOnly=cypher_only, scoped=scoped)
    assert rows(world.root(), "MATCH (n) RETURN count(n)") == [[9]]
