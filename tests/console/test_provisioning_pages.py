"""An operator creates tenants in the console, changes them, and finds their usage and audit records."""

import pytest

from cluster_world import World
from console_world import BIRCH, MULTI_TENANT, SCREENSHOTS, add_articles, browse
from identity_world import IdentityWorld
from mock_hub import MockHub

pytestmark = pytest.mark.full

MARKUP = '<img src="ui/logo.svg?injected"> & "Söhne"'


@pytest.fixture
def world(make_node):
    return IdentityWorld(make_node(settings=MULTI_TENANT)).start()


def test_creating_and_changing_a_tenant(world):
    browse("provisioning.createAndChange", world.node, login=world.root_credentials(), name=MARKUP)
    root = world.root()
    ids = {tenant["name"]: tenant["tenant_id"] for tenant in root.ok("GET", "/cluster/tenants")["tenants"]}
    changed, plain = (root.ok("GET", f"/cluster/tenants/{ids[name]}")["quota"] for name in (MARKUP, "Birch"))
    assert (len(ids), changed["vectors"]["limit"], changed["storage"]["limit"]) == (2, 2_000_000, 3 << 19)
    assert changed["rate_limits"] == plain["rate_limits"]
    assert [key["tenant_id"] for key in root.ok("GET", "/auth/keys")["keys"]] == [ids[MARKUP]]


def test_the_list_fits_and_its_rows_are_links(world):
    cpu = [(420, "0.42 ms"), (73_000, "73 ms"), (12_345_678, "12.3 s"), (90e6, "1.5 min"), (9e12, "2,500 h")]
    root = world.root()
    for name in ("W" * 128, "Birch", "Cedar", "Dogwood", "Elm"):
        root.ok("POST", "/cluster/tenants", {"name": name})
    given = {"login": world.root_credentials(), "name": "Cedar", "cpu": cpu, "folder": str(SCREENSHOTS)}
    browse("provisioning.listFits", world.node, **given)


def test_usage_by_day_and_the_audit_filters(world):
    acme = world.root().ok("POST", "/cluster/tenants", {"name": "Acme"})["tenant_id"]
    key = world.key(tenant_id=acme, permissions=["ADMIN"])["api_key"]
    add_articles(world.client(key), 12)
    birch = world.key_client(tenant_id=BIRCH, permissions=["ADMIN"])
    birch.ok("POST", "/collections", {"name": "old", "dimension": 2})
    birch.ok("DELETE", "/collections/old")
    browse("provisioning.daysAndAudit", world.node, login=world.root_credentials(), key=key, named=acme, unnamed=BIRCH)


def test_with_hivehub_no_tenant_is_created_here(make_node):
    with MockHub() as hub:
        node = make_node(hub.settings(), hub.environment).start()
        world = World(hub, node)
        add_articles(world.client("acme"), 1)
        operator = hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")
        browse("provisioning.hubCreatesTenants", node, key=operator["key"])
