"""Usage by tenant and UTC day, from which a backend without HiveHub bills."""

import csv
import json

import pytest

from backup_steps import back_up, cluster_job, ctl_ok, new_master_key, restore_over, run_job
from cluster_nodes import Cluster
from identity_world import new_tenant
from operator_commands import wagglectl
from usage_history import DAY, EVERYTHING, WRITES, Calendar, add_points, by_day, pages, statement

LOCAL = {"cluster.enabled": "true", "cluster.trust": "local"}
LOG_IN = ("username", "password")
CALENDAR = Calendar()
date = CALENDAR.date


@pytest.fixture
def start(make_world):
    return lambda **settings: make_world(CALENDAR.clock(0), **LOCAL, **settings).start()


class Customer:
    def __init__(self, world, tenant=None):
        self.world, self.id = world, tenant or new_tenant()
        self.key = world.key(tenant_id=self.id, permissions=["ADMIN"])["api_key"]

    def client(self):
        return self.world.client(self.key)

    def for_operator(self):
        """Its requests are not metered."""
        return self.world.root(**{"x-hivehub-user-id": self.id})


@pytest.mark.parametrize("layout", ["collection", "storage", "encrypted"])
def test_the_days_add_up_to_the_running_totals(start, layout, tmp_path):
    keys = new_master_key(tmp_path / "key") if layout == "encrypted" else {}
    world = start(**keys, **{"hub.tenant_isolation": "storage" if keys else layout})
    if keys:
        text = ctl_ok("tenancy", "decrypt", world.credentials_file, key=tmp_path / "key").decode()
        world.root_credentials = lambda: [dict(line.split(": ", 1) for line in text.splitlines())[n] for n in LOG_IN]
    acme = Customer(world)
    add_points(acme.client(), range(5))
    CALENDAR.restart(world.node, 1)
    for _ in range(3):
        acme.client().ok("POST", "/collections/docs/search", {"vector": [1, 0]})
    CALENDAR.restart(world.node, 3)
    add_points(acme.client(), range(5, 7))
    acme.client().ok("POST", "/batch_delete", {"collection": "docs", "ids": ["p0"]})
    statement(acme.for_operator())  # Reading the days has the requests so far written down.
    CALENDAR.restart(world.node, 4, kill=True)

    told = statement(acme.for_operator())
    days = [date(n) for n in range(5)]
    assert [day["day"] for day in told["days"]] == days and not any(told["earlier"].values())
    assert list(by_day(told, "vectors_inserted").values()) == [5, 0, 0, 2, 0]
    assert list(by_day(told, "search_count").values()) == [0, 3, 0, 0, 0]
    assert list(by_day(told, "api_requests").values()) == [2, 3, 0, 3, 0]
    assert list(by_day(told, "vector_count").values()) == [5, 5, 5, 6, 6]
    totals = acme.for_operator().ok("GET", "/hub/usage/statistics")["stats"]
    assert totals["total_cpu_us"] >= told["total"].pop("total_cpu_us")  # An operator's request costs CPU time too.
    assert told["total"].items() <= totals.items() and told["days"][-1]["storage_bytes"] == totals["total_storage"]

    idle = statement(acme.client(), f"from={date(2)}&to={date(2)}")
    assert by_day(idle, "vector_count") == {date(2): 5}
    assert (idle["earlier"]["search_count"], idle["total"]["vectors_inserted"]) == (3, 5)


def test_a_day_ends_while_the_node_runs_and_a_clock_that_goes_back_loses_nothing(start):
    world = start()
    acme = Customer(world)
    add_points(acme.client(), [0])
    CALENDAR.restart(world.node, 0, DAY - 3)
    Cluster.wait_until(lambda: statement(acme.for_operator())["to"] == date(1))
    add_points(acme.client(), [1, 2])
    CALENDAR.restart(world.node, 0)
    add_points(acme.client(), [3, 4, 5, 6])
    assert by_day(statement(acme.client()), "vectors_inserted") == {date(0): 7}
    CALENDAR.restart(world.node, 1)
    assert by_day(statement(acme.client()), "vectors_inserted") == {date(0): 5, date(1): 2}


def test_an_operator_reads_all_in_pages_and_a_tenant_only_its_own(start):
    world = start()
    customers = sorted((Customer(world) for _ in range(5)), key=lambda one: one.id)
    for count, one in enumerate(customers, 1):
        add_points(one.client(), range(count))
    root = world.root()
    for limit in (1, 2, 5, 100):
        told = pages(root, f"/cluster/usage/days?limit={limit}", "tenants")
        assert [(one["tenant_id"], one["total"]["vectors_inserted"]) for one in told] == [
            (one.id, count) for count, one in enumerate(customers, 1)
        ]
    own, other = customers[0].client(), customers[1].id
    root.ok("POST", f"/hub/tenant/{other}/suspend")
    assert statement(root, f"user_id={other}")["total"]["vectors_inserted"] == 2
    assert statement(own)["tenant_id"] == customers[0].id
    for what in ("days", "reports"):
        assert own.get(f"/hub/usage/{what}?user_id={other}").code == "TENANT_NOT_FOUND"
        assert own.get(f"/cluster/usage/{what}").code == "FORBIDDEN"
        assert root.get(f"/hub/usage/{what}").code == "TENANT_REQUIRED"
        for query in ("from=yesterday", "to=2027-02-30", "to=", "from=2027-01-01T10:00:00Z", "from=9999-01-01", "x=1"):
            assert own.get(f"/hub/usage/{what}?{query}").status == 400, query
        for query in ("limit=0", "cursor=x", f"cursor={other}.", f"cursor={other}.1.x"):
            assert root.get(f"/cluster/usage/{what}?{query}").code == "VALIDATION_ERROR", query
    assert own.get(f"/hub/usage/reports?cursor={other}.1.1").code == "VALIDATION_ERROR"
    assert own.ok("GET", "/hub/usage/reports") == root.ok("GET", "/cluster/usage/reports") == {"reports": []}
    scoped = world.key_client(tenant_id=customers[0].id, scopes=[{"collection": "docs", "permissions": ["read"]}])
    assert scoped.get("/hub/usage/reports").code == "FORBIDDEN"


def test_expired_days_are_hidden_and_then_deleted(start):
    world = start(**{"metering.retain_days": 2, "logging.level": "debug"})
    acme = Customer(world)
    for day in range(4):
        CALENDAR.restart(world.node, day)
        add_points(acme.client(), [day])
    CALENDAR.restart(world.node, 4, DAY - 3)
    Cluster.wait_until(lambda: statement(acme.for_operator())["to"] == date(5))
    told = statement(acme.for_operator())
    assert by_day(told, "vector_count") == dict.fromkeys(map(date, (3, 4, 5)), 4)
    assert told["earlier"]["vectors_inserted"] == 3
    Cluster.wait_until(lambda: "Expired usage history deleted" in [e["message"] for e in world.node.log_events()])
    world.node.settings["metering.retain_days"] = 400
    CALENDAR.restart(world.node, 5)
    told = statement(acme.for_operator())
    assert told["days"][0]["day"] == date(2) and told["total"]["vectors_inserted"] == 4


@pytest.mark.parametrize("layout", ["collection", "storage"])
def test_an_erasure_removes_the_days(start, layout):
    world = start(**{"hub.tenant_isolation": layout})
    acme = Customer(world)
    add_points(acme.client(), range(3))
    CALENDAR.restart(world.node, 1)
    add_points(acme.client(), [3])
    run_job(world.root(), "/hub/tenant/cleanup", {"tenant_id": acme.id, "confirm": True})
    (erased,) = world.root().ok("GET", f"/cluster/usage/days?{EVERYTHING}")["tenants"]
    assert erased["days"] == [] and erased["total"]["vectors_deleted"] == 4
    again = Customer(world, acme.id)
    add_points(again.client(), [9])
    told = statement(again.client())
    assert by_day(told, "vectors_inserted") == {date(1): 1} and told["earlier"]["vectors_inserted"] == 4


def test_a_restore_is_usage_of_its_day_and_a_restored_cluster_begins_anew(start, tmp_path):
    shared = {"backup.cluster_dir": tmp_path / "saved"}
    world = start(**shared)
    acme = Customer(world)
    add_points(acme.client(), range(3))
    backup = back_up(acme.client())
    CALENDAR.restart(world.node, 1)
    restore_over(acme.client(), backup_id=backup)
    before = statement(acme.client())
    assert by_day(before, "vectors_inserted") == {date(0): 3, date(1): 3}
    saved = cluster_job(world.root())["backup_id"]

    acme.world = fresh = start(**shared)
    CALENDAR.restart(fresh.node, 2)
    cluster_job(fresh.root(), f"/{saved}/restore")
    told = statement(acme.for_operator())
    (today,) = told["days"]
    assert (today["day"], today["vector_count"], today["api_requests"]) == (date(2), 3, 0)
    assert not any(today[name] for name in WRITES)
    assert told["earlier"]["api_requests"] >= before["total"]["api_requests"]


def test_a_standalone_node_has_days_too(world):
    add_points(world.root(), range(2))
    assert sum(by_day(statement(world.root()), "vectors_inserted").values()) == 2
    assert world.root().get("/cluster/usage/days").code == "CLUSTER_MODE_DISABLED"


def test_wagglectl_shows_the_days_of_a_running_node(start):
    world = start()
    acme, birch = sorted((Customer(world), Customer(world)), key=lambda one: one.id)
    add_points(acme.client(), range(3))
    CALENDAR.restart(world.node, 1)
    add_points(birch.client(), range(2))

    def usage(*words, token=None, output="table"):
        done = wagglectl(world.node, token or world.token(), "--output", output, "usage", *words)
        assert done.returncode == 0, done
        return done.stdout

    expected = [(acme.id, date(0), "3"), (acme.id, date(1), "0"), (birch.id, date(1), "2")]
    rows = list(csv.DictReader(usage(output="csv").splitlines()))
    assert [(row["tenant_id"], row["day"], row["vectors_inserted"]) for row in rows] == expected
    assert set(rows[0]) == {"tenant_id", *statement(acme.client())["days"][0]}
    assert [(line.split()[0], line.split()[1], line.split()[4]) for line in usage().splitlines()[1:]] == expected
    for told in (usage("--tenant", birch.id, output="json"), usage(token=birch.key, output="json")):
        assert [one["tenant_id"] for one in json.loads(told)["tenants"]] == [birch.id]
    assert len(usage("--from", date(0), "--to", date(0)).splitlines()) == 2
    assert json.loads(usage("--reports", output="json")) == {"reports": []}
    for words in (("--from", "soon"), ("--tenant", ""), ("--tenant", "nobody"), ("--data-dir", "x", "--reports")):
        assert wagglectl(world.node, world.token(), "usage", *words).returncode != 0, words
