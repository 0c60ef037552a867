"""Limits and bills under each meaning that HiveHub's SDK leaves open. A restart stands for the report interval."""

import uuid

import pytest

from sdk_hub import (
    ENVIRONMENT,
    OPERATOR,
    SdkHub,
    fill,
    insert,
    quota_of,
    recount,
    rejected_tenants,
    through_gateway,
    until,
)

PER_COLLECTION = ("--vector-limit", "collection")
CHECKED = ("--projects", "checked")


@pytest.fixture
def start(make_node):
    hubs = []

    def both(*meanings, **settings):
        hubs.append(SdkHub(*meanings))
        return hubs[-1], make_node(hubs[-1].settings(**settings), ENVIRONMENT).start()

    yield both
    for hub in hubs:
        hub.stop()


def reported(node, user):
    node.restart()
    return through_gateway(node, user)


def show_the_scope(hub, node):
    """Returns a user with 6 and 3 vectors under a limit of 10, after HiveHub has seen them."""
    user = hub.user("acme", vector_count=10, collection_count=4)
    client = through_gateway(node, user)
    fill(client, "a", 6)
    fill(client, "b", 3)
    quota_of(reported(node, user))
    return user


def test_a_limit_for_the_user_counts_all_collections(start):
    hub, node = start()
    client = through_gateway(node, show_the_scope(hub, node))
    assert "limit_per_collection" not in quota_of(client)["vectors"]
    assert insert(client, "b", range(5)).code == "QUOTA_EXCEEDED"
    assert insert(client, "b", range(4)).status == 200


def test_a_limit_for_each_collection_is_exact(start):
    hub, node = start(*PER_COLLECTION)
    user = show_the_scope(hub, node)
    client = through_gateway(node, user)
    for name in ("a", "b"):
        assert insert(client, name, range(10)).status == 200
    vectors = quota_of(client)["vectors"]
    assert (vectors["limit_per_collection"], vectors["limit"]) == (10, 40)
    details = insert(client, "b", range(12)).json()["details"]
    assert (details["limit"], details["used"], details["requested"]) == (10, 10, 2)

    # HiveHub now calls both collections full, which leaves room in a third.
    client = reported(node, user)
    fill(client, "c", 1)
    assert insert(client, "a", range(10)).status == 200
    hub.fault("status", status=503)
    client = reported(node, user)
    assert insert(client, "c", range(11)).code == "QUOTA_EXCEEDED"
    assert insert(client, "c", range(10)).status == 200


def test_the_scope_holds_for_a_new_user_after_a_restart(start):
    hub, node = start(*PER_COLLECTION)
    show_the_scope(hub, node)
    client = reported(node, hub.user("birch", vector_count=5))
    fill(client, "a", 5)
    fill(client, "b", 5)
    assert insert(client, "b", [9]).code == "QUOTA_EXCEEDED"


def test_no_way_of_writing_passes_the_limit_of_a_collection(start):
    hub, node = start(*PER_COLLECTION)
    user = show_the_scope(hub, node)
    client = through_gateway(node, user)
    assert insert(client, "b", range(20, 27)).status == 200
    for way in ("copy", "move"):
        wish = {"destination": "b", "ids": ["p5"]}
        assert client.post(f"/collections/a/vectors/{way}", wish).code == "QUOTA_EXCEEDED"
    assert insert(client, "new", range(11)).code == "QUOTA_EXCEEDED"
    assert client.get("/collections/new").status == 404

    backup = client.ok("POST", "/hub/backups", {"name": "full"})["backup"]["id"]
    client.ok("DELETE", "/collections/b")
    hub.control("POST", f"/quotas/{user}", {"limits": {"vector_count": 8}})
    client = reported(node, user)
    assert client.post("/hub/backups/restore", {"backup_id": backup, "overwrite": True}).code == "QUOTA_EXCEEDED"
    assert client.get("/collections/b").status == 404


def test_a_new_tenants_first_write_waits_for_its_limits(start):
    hub, node = start()
    hub.fault("latency", ms=400)
    client = through_gateway(node, hub.user("small", vector_count=5))
    assert insert(client, "docs", range(6)).code == "QUOTA_EXCEEDED"


@pytest.mark.parametrize("meaning", ["totals", "increments"])
def test_collections_are_billed_once_under_each_meaning(start, meaning):
    hub, node = start("--vector-usage", meaning)
    user = hub.user("acme")

    def billed(**fault):
        if fault:
            hub.fault(operation="report_usage", count=1, **fault)
        node.restart()
        hub.heal()
        client = reported(node, user)
        assert hub.figures(user) == recount(client)
        return client

    fill(through_gateway(node, user), "a", 3)
    client = billed()
    assert insert(client, "a", range(6)).status == 200
    fill(client, "b", 12)
    client = billed(kind="reset", when="after")
    assert insert(client, "b", range(20)).status == 200
    client = billed(kind="status", status=500)
    assert hub.records(user) == {"a": 6, "b": 20}
    client.ok("POST", "/collections/a/points", {"points": [{"id": "p0", "vector": [0, 1], "payload": {"x": "y" * 99}}]})
    client.ok("POST", "/collections/b/rename", {"new_name": "c"})
    billed()


def test_the_gateway_names_the_project(start):
    hub, node = start(*CHECKED)
    project = str(uuid.uuid4())
    user = hub.user("acme", [project], vector_count=5)
    client = through_gateway(node, user, project)
    fill(client, "docs", 5)
    assert insert(client, "docs", [9]).code == "QUOTA_EXCEEDED"
    assert through_gateway(node, user, "ours").get("/collections").code == "VALIDATION_ERROR"
    node.restart()
    assert hub.records(user) == {"docs": 5}
    assert node.client(headers=OPERATOR).ok("GET", f"/hub/tenant/{user}/project")["observed_project_id"] == project


def test_a_project_that_the_hub_lists_is_used(start):
    hub, node = start(*CHECKED)
    project = str(uuid.uuid4())
    user = hub.user("acme", [project], vector_count=9)
    hub.store_elsewhere(user, "theirs", 7, project)
    client = through_gateway(node, user, str(uuid.uuid4()))
    fill(client, "docs", 2)
    node.restart()
    assert hub.records(user) == {"theirs": 7, "docs": 2}


def test_usage_without_a_project_is_visible_and_arrives_once_an_operator_names_one(start):
    hub, node = start(*CHECKED, **{"hub.usage_report_interval": 10})
    project, others = str(uuid.uuid4()), str(uuid.uuid4())
    user, other = hub.user("acme", [project], vector_count=5), hub.user("birch", [others])
    client, operator = through_gateway(node, user), node.client(headers=OPERATOR)
    fill(client, "docs", 5)
    fill(through_gateway(node, other, others), "docs", 1)
    until(lambda: rejected_tenants(node) == {user} and hub.records(other) == {"docs": 1})
    assert "project" in operator.ok("GET", "/cluster/health")["usage_error"]

    route = f"/hub/tenant/{user}/project"
    for body in ({}, {"project_id": "ours"}, {"project_id": 7}):
        assert operator.put(route, body).code == "VALIDATION_ERROR"
    assert operator.put(f"/hub/tenant/{uuid.uuid4()}/project", {"project_id": project}).code == "TENANT_NOT_FOUND"
    assert client.put(route, {"project_id": project}).status == 403
    assert operator.ok("PUT", route, {"project_id": project})["project_id"] == project
    until(lambda: hub.records(user) == {"docs": 5} and not rejected_tenants(node))
    assert insert(client, "docs", [9]).code == "QUOTA_EXCEEDED"
    operator.ok("PUT", route, {"project_id": None})
    assert operator.ok("GET", route)["project_id"] is None


def test_collections_in_another_database_keep_their_usage(start):
    hub, node = start()
    user = hub.user("acme")
    hub.store_elsewhere(user, "theirs", 7)
    through_gateway(node, user).ok("GET", "/collections")
    client = reported(node, user)
    assert hub.records(user) == {"theirs": 7}
    fill(client, "a", 3)
    fill(client, "b", 4)
    reported(node, user).ok("DELETE", "/collections/a")
    node.restart()
    assert hub.records(user) == {"theirs": 7, "a": 0, "b": 4}
    node.client(headers=OPERATOR).ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True})
    node.stop()
    assert hub.records(user) == {"theirs": 7, "a": 0, "b": 0}


def test_a_refused_collection_is_not_billed_under_another_databases_record(start):
    hub, node = start()
    user = hub.user("acme", collection_count=1)
    hub.store_elsewhere(user, "theirs", 7)
    fill(through_gateway(node, user), "docs", 3)
    node.stop()
    assert hub.records(user) == {"theirs": 7}
    assert "HiveHub rejects a tenant's usage" in node.log_path.read_text()
