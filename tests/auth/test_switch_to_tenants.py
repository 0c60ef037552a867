"""Accounts of a single-tenant node become operators' in multi-tenant mode, and the node says which."""

from identity_world import new_tenant


def reported(world):
    events = [event for event in world.node.log_events() if "can act for every tenant" in event["message"]]
    return {event.get("key_id") or event["user"] for event in events}


def test_accounts_without_a_tenant_are_reported(make_world):
    world = make_world().start()
    key = world.key(permissions=["READ_WRITE"])
    world.user("application")
    world.node.restart()
    assert reported(world) == set()
    world.node.settings |= {"cluster.enabled": "true", "cluster.trust": "local"}
    world.node.restart()
    world.key(tenant_id=new_tenant())
    world.node.restart()
    assert reported(world) == {key["id"], "application"}
