"""Every route that names a new owner for collections refuses a tenant that HiveHub does not know."""

import uuid

import pytest


def migrate(kind, **more):
    def send(world, owner):
        body = {"migration_type": kind, "target_tenant_id": owner, **more}
        return world.service().post(f"/hub/tenant/{world.users['acme']}/migrate", body)

    return send


def set_owner(world, owner):
    return world.service().request("PATCH", f"/collections/user_{world.users['acme']}:docs", {"owner_id": owner})


def plan_default(world, owner):
    return world.service().post("/hub/migration/plan", {"default_owner": owner})


def plan_map(world, owner):
    return world.service().post("/hub/migration/plan", {"default_owner": world.users["acme"], "map": {"docs": owner}})


transfer = migrate("transfer_ownership")
ROUTES = {
    "transfer": transfer,
    "dry run": migrate("transfer_ownership", dry_run=True),
    "clone": migrate("clone"),
    "set owner": set_owner,
    "default owner of a plan": plan_default,
    "map of a plan": plan_map,
}


def with_docs(world):
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    return world


@pytest.mark.parametrize("route", ROUTES)
def test_an_unknown_owner_gets_nothing(world, route):
    with_docs(world)
    mistyped = str(uuid.uuid4())
    refused = ROUTES[route](world, mistyped)
    assert (refused.status, refused.code) == (404, "TENANT_NOT_FOUND") and mistyped in refused.text
    world.hub.fault("status", operation="get_user", status=403)
    assert ROUTES[route](world, mistyped).code == "HUB_UNAVAILABLE"
    world.client("acme").ok("GET", "/collections/docs")


@pytest.mark.parametrize("send", [transfer, set_owner])
def test_hivehub_is_asked_about_an_owner_that_the_node_has_never_seen(world, send):
    with_docs(world)
    suspended = world.hub.user("suspended")
    world.hub.act("users", suspended, "suspend")
    assert send(world, suspended).code == "TENANT_SUSPENDED"
    assert send(world, world.users["birch"]).status == 200
    world.client("birch").ok("GET", "/collections/docs")


def test_without_user_lookups_the_node_must_know_the_owner(start_world):
    world = with_docs(start_world(**{"hub.paths.get_user": ""}))
    assert transfer(world, world.users["birch"]).code == "TENANT_NOT_FOUND"
    world.client("birch").ok("POST", "/collections", {"name": "own", "dimension": 2})
    world.node.restart()
    assert transfer(world, world.users["birch"]).json()["collections_migrated"] == 1


def test_a_cached_owner_is_looked_up_again(world):
    with_docs(world)
    birch = world.users["birch"]
    assert ROUTES["dry run"](world, birch).status == 200
    world.hub.act("users", birch, "suspend")
    assert transfer(world, birch).code == "TENANT_SUSPENDED"
    world.client("acme").ok("GET", "/collections/docs")
