"""The dashboards and alerts on a real Prometheus, with a healthy cluster and under faults."""

import contextlib
import re
import shutil

import pytest

from cluster_world import World
from monitored_cluster import MonitoredCluster
from monitoring_files import DASHBOARDS, panel_queries

pytestmark = pytest.mark.full

# The alerts that name a cause. A fault must raise its own and none of the others; symptoms such as errors may join.
CAUSES = {
    "WaggleNodeDown",
    "WaggleUnderReplicated",
    "WaggleNoLeader",
    "WaggleNoQuorum",
    "WaggleDiskFull",
    "WaggleHubUnreachable",
    "WaggleTenantAtQuota",
}


@pytest.fixture
def site(make_node, tmp_path):
    with contextlib.ExitStack() as stack:
        yield MonitoredCluster(make_node, tmp_path, stack)


def expect_causes(site, *alerts):
    site.wait_for(lambda: site.firing(CAUSES), set(alerts))


def expect_data(site, title):
    (query,) = [query for name, query, _ in panel_queries() if name == title]
    site.wait_for(lambda: bool(site.panel(query, site.instances[0])), True)


def test_a_healthy_cluster_fills_every_panel_and_raises_no_alert(site, tmp_path):
    def empty_panels():
        # A query that may be empty still runs, so that Prometheus checks it.
        return [
            (name, instance)
            for name, query, may_be_empty in panel_queries()
            for instance in (site.instances if "$instance" in query else site.instances[:1])
            if not site.panel(query, instance) and not may_be_empty
        ]

    site.wait_for(empty_panels, [])

    for dashboard in DASHBOARDS.values():
        for variable in dashboard["templating"]["list"]:
            if variable["type"] == "query":
                selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
                assert any(label in series for series in site.panel(selector, None)), variable["name"]

    # The free space is that of the real disk, so this alert is right on a machine that has little.
    justified = "WaggleDiskLow" if shutil.disk_usage(tmp_path).free < 15 << 30 else ""
    # A busy machine can stall a node. A wrong rule, however, leaves no 30 seconds without a pending or firing alert.
    site.wait_for(lambda: len(site.prometheus.query("up offset 30s")), 3)
    site.wait_for(lambda: site.prometheus.query(f'count_over_time(ALERTS{{alertname!="{justified}"}}[30s])'), [])
    rules = [rule for group in site.prometheus.api("rules")["groups"] for rule in group["rules"]]
    assert {rule["health"] for rule in rules} == {"ok"}


def test_killed_nodes(site):
    down = [("WaggleNodeDown", instance) for instance in site.instances]
    site.nodes[0].kill9()
    expect_causes(site, down[0], ("WaggleUnderReplicated", None))
    expect_data(site, "cluster/Firing alerts")

    site.nodes[1].kill9()
    expect_causes(site, down[0], down[1], ("WaggleNoLeader", None), ("WaggleNoQuorum", None))
    expect_data(site, "cluster/Server errors")

    for node in site.nodes[:2]:
        node.start()
    expect_causes(site)


def test_a_full_disk(site):
    site.disks[0].set("full")
    expect_causes(site, ("WaggleDiskFull", site.instances[0]))
    site.wait_for(lambda: ("WaggleDiskLow", site.instances[0]) in site.firing({"WaggleDiskLow"}), True)

    site.disks[0].set("off")
    expect_causes(site)


def test_a_stopped_hub(site):
    def causes():
        """Only the nodes that lead a tenant's group are sure to call the hub."""
        return {name for name, _ in site.firing(CAUSES)}

    site.hub.stop()
    site.wait_for(causes, {"WaggleHubUnreachable"})
    site.wait_for(lambda: bool(site.prometheus.query("waggle_usage_unacked_age_seconds > 0")), True)

    site.hub.start()
    # The mock forgets its users, but makes the same ones again from its seed.
    assert World(site.hub, site.nodes[0]).users == site.world.users
    expect_causes(site)


def test_a_tenant_at_its_quota(site):
    tenant = site.world.users["acme"]
    site.hub.control("POST", f"/quotas/{tenant}", {"limits": {"vector_count": 1}})
    expect_causes(site, ("WaggleTenantAtQuota", None))
    (alert,) = site.prometheus.query('last_over_time(ALERTS{alertname="WaggleTenantAtQuota", alertstate="firing"}[5m])')
    assert (alert["tenant_id"], alert["quota_type"]) == (tenant, "vector_count")
    expect_data(site, "tenants/Quota rejections")
