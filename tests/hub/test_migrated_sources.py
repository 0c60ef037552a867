"""`finish` deletes the source of a migration only if its copy has everything."""

import time

import pytest

from cluster_nodes import Cluster
from tests.hub.test_migration import SIZES, switch, vector  # noqa: F401


def write_standalone(switched, points):
    node = switched.node
    settings, environment = dict(node.settings), dict(node.environment)
    assert node.stop() == 0
    node.settings = {key: value for key, value in settings.items() if key.startswith("logging")}
    node.settings |= {"hub.enabled": "false", "auth.enabled": "false"}
    del node.environment["HIVEHUB_INBOUND_SERVICE_SECRET"]
    node.start().client().ok("PUT", "/collections/docs/points", {"points": points})
    assert node.stop() == 0
    node.settings, node.environment = settings, environment
    node.start()


def point(seconds=None):
    expiry = {"expires_at": int(1000 * (time.time() + seconds))} if seconds else {}
    return {"id": "late", "vector": vector(1, 8), **expiry}


def kept(plan):
    return [one["original_name"] for one in plan["collections"] if not one["source_deleted"]]


@pytest.mark.parametrize("seconds", [None, 3600])
def test_a_later_write_keeps_the_source(switch, seconds):  # noqa: F811
    switched = switch()
    plan = switched.plan()["id"]
    switched.act("execute", plan)
    write_standalone(switched, [point(seconds)])
    assert kept(switched.act("finish", plan)) == ["docs"]
    assert switched.scan() == {"docs": SIZES["docs"] + 1}


def test_an_expiry_is_no_write(switch):  # noqa: F811
    switched = switch()
    write_standalone(switched, [point(seconds=5)])
    plan = switched.plan()["id"]
    switched.act("execute", plan)
    Cluster.wait_until(lambda: switched.scan()["docs"] == SIZES["docs"])
    assert kept(switched.act("finish", plan)) == []
