"""After a restore, HiveHub's totals are those of the restored data, under both protocols."""

import shutil
import time
import uuid

import pytest

from sdk_hub import ENVIRONMENT, OPERATOR, PathsHub, SdkHub, cypher, fill, insert, recount, through_gateway, until


@pytest.fixture(params=[SdkHub, PathsHub])
def hub(request):
    with request.param() as running:
        yield running


@pytest.fixture
def node(hub, make_node, tmp_path):
    settings = {"backup.cluster_dir": str(tmp_path / "safe"), "hub.usage_report_interval": 10}
    return make_node(hub.settings(**settings), ENVIRONMENT).start()


def run_job(node, path):
    operator = node.client(headers=OPERATOR)
    job = operator.post(path).json()["job"]

    def state():
        return next(one["state"] for one in operator.ok("GET", "/cluster/backups")["jobs"] if one["id"] == job["id"])

    until(lambda: state() != "running")
    assert state() == "completed"
    return job["backup_id"]


def lose_and_restore(node, backup):
    node.stop()
    shutil.rmtree(node.data_dir)
    run_job(node.start(), f"/cluster/backups/{backup}/restore")


def vectors(hub, *users):
    return [hub.figures(user)["vector_count"] for user in users]


def test_a_cluster_restore_corrects_the_totals(hub, node):
    idle, returning, silent = users = [hub.user(name) for name in ("idle", "returning", "silent")]
    fill(through_gateway(node, idle), "docs", 20)
    before = recount(through_gateway(node, idle))
    backup = run_job(node.restart(), "/cluster/backups")
    for n in range(20, 30):
        assert insert(through_gateway(node, idle), "docs", [n]).status == 200
    for user in users:
        fill(through_gateway(node, user), "later", 5)
    assert cypher(through_gateway(node, silent), "CREATE ()").status == 200
    node.restart()
    assert vectors(hub, *users) == [35, 5, 5]

    lose_and_restore(node, backup)
    through_gateway(node, returning).ok("GET", "/collections")
    operator = node.client(headers=OPERATOR)
    operator.ok("POST", f"/hub/tenant/{silent}/reconcile", {"graph": True})
    assert operator.post(f"/hub/tenant/{uuid.uuid4()}/reconcile").code == "TENANT_NOT_FOUND"
    until(lambda: hub.figures(idle) == before and not any(v for one in users[1:] for v in hub.figures(one).values()))

    # The same backup again: its epoch must pass that of the first restore, whose positions are higher.
    for n in range(20, 30):
        assert insert(through_gateway(node, idle), "docs", [n]).status == 200
    lose_and_restore(node, backup)
    assert insert(through_gateway(node, idle), "docs", [99]).status == 200
    node.stop()
    assert vectors(hub, idle) == [21]


def test_a_tenants_restore_corrects_its_totals(hub, node):
    user = hub.user("acme")
    client = through_gateway(node, user)
    fill(client, "docs", 20)
    backup = client.ok("POST", "/hub/backups", {"name": "early"})["backup"]["id"]
    assert insert(client, "docs", range(30)).status == 200
    client = through_gateway(node.restart(), user)
    assert vectors(hub, user) == [30]
    client.ok("POST", "/hub/backups/restore", {"backup_id": backup, "overwrite": True})
    counted = recount(client)
    node.stop()
    assert (hub.figures(user), counted["vector_count"]) == (counted, 20)


@pytest.mark.parametrize("hub", [SdkHub], indirect=True)
def test_a_restore_keeps_the_project_and_spares_another_database(hub, node):
    user, project = hub.user("acme"), str(uuid.uuid4())
    hub.store_elsewhere(user, "theirs", 7)
    began = time.time()
    node.client(headers=OPERATOR).ok("PUT", f"/hub/tenant/{user}/project", {"project_id": project})
    fill(through_gateway(node, user), "gone", 3)
    node.restart()
    until(lambda: time.time() > began + 1)  # HiveHub's times are compared in whole seconds
    backup = run_job(node, "/cluster/backups")
    hub.store_elsewhere(user, "theirs too", 8)
    lose_and_restore(node, backup)
    through_gateway(node, user).ok("DELETE", "/collections/gone")
    assert node.client(headers=OPERATOR).ok("GET", f"/hub/tenant/{user}/project")["project_id"] == project
    node.stop()
    assert hub.records(user) == {"theirs": 7, "theirs too": 8, "gone": 0}
