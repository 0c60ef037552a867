"""The usage reports can be read as HiveHub was sent them, with their outcome."""

import csv
import json

import pytest

from backup_steps import new_master_key, run_job
from operator_commands import wagglectl
from sdk_hub import ENVIRONMENT, OPERATOR, SdkHub, through_gateway, until
from usage_history import EVERYTHING, Calendar, add_points, pages


def report_now(node):
    assert node.stop() == 0
    node.start()


def reports(node, user):
    """Read for all tenants, since a tenant's own request would be new usage."""
    found = pages(node.client(headers=OPERATOR), f"/cluster/usage/reports?{EVERYTHING}", "reports")
    return [one for one in found if one["tenant_id"] == user]


def test_the_reports_add_up_to_what_hivehub_holds(world):
    for round_ in range(3):
        for name in world.users:
            add_points(world.client(name), range(2 * round_, 2 * round_ + 2))
        report_now(world.node)
    acme = world.users["acme"]
    sent = reports(world.node, acme)
    assert [(one["protocol"], one["outcome"], one["body"]["vector_count"]) for one in sent] == [
        ("paths", "acknowledged", count) for count in (6, 4, 2)
    ]
    held = world.hub.control("GET", f"/usage/{acme}")["totals"]
    for name in ("vectors_inserted", "storage_added", "api_requests"):
        assert sum(one["body"]["deltas"][name] for one in sent) == held[name] > 0
    everybody = pages(world.service(), "/cluster/usage/reports?limit=100", "reports")
    assert [one["tenant_id"] for one in everybody] == sorted(3 * list(world.users.values()))
    for limit in (1, 2, 3):
        assert pages(world.service(), f"/cluster/usage/reports?limit={limit}", "reports") == everybody
        assert pages(world.client("acme"), f"/hub/usage/reports?limit={limit}", "reports") == sent
    assert world.client("acme").ok("GET", "/hub/usage/reports?to=2020-01-01") == {"reports": []}

    listed = wagglectl(world.node, world.keys["acme"]["key"], "--output", "csv", "usage", "--reports")
    assert [json.loads(row["body"]) for row in csv.DictReader(listed.stdout.splitlines())] == [
        one["body"] for one in sent
    ]
    assert wagglectl(world.node, world.keys["acme"]["key"], "usage", "--reports").stdout.count("acknowledged") == 3


@pytest.mark.parametrize(("status", "outcome"), [(422, "rejected"), (503, "unanswered")])
def test_a_failed_report_shows_until_it_is_acknowledged(world, status, outcome):
    add_points(world.client("acme"), range(2))
    world.hub.fault("status", operation="report_usage", status=status)
    report_now(world.node)
    (failed,) = reports(world.node, world.users["acme"])
    assert failed["outcome"] == outcome and failed["error"]
    world.hub.heal()
    report_now(world.node)
    taken = reports(world.node, world.users["acme"])[-1]
    assert (taken["outcome"], taken["body"]) == ("acknowledged", failed["body"]) and "error" not in taken


def test_a_report_of_the_sdk_lists_its_calls(make_node):
    often = {"hub.usage_report_interval": 10, "hub.usage.gauge_interval_seconds": 10}
    with SdkHub() as hub:
        node, user = make_node(hub.settings(**often), ENVIRONMENT).start(), hub.user("acme")
        add_points(through_gateway(node, user), range(4))
        report_now(node)
        (sent,) = reports(node, user)
        assert (sent["protocol"], sent["outcome"], sent["body"]["vector_count"]) == ("sdk", "acknowledged", 4)
        assert sent["body"]["storage_bytes"] == hub.figures(user)["storage_bytes"]
        registration, *_, update = sent["calls"]
        assert registration["method"] == "POST" and "docs" in json.dumps(registration["body"])
        assert update["path"].endswith("/usage") and update["body"]["vector_count"] == 4 and update["status"] == 200
        asked = hub.asked("list_collections")
        until(lambda: hub.asked("list_collections") > asked)  # The idle tenant's totals are repeated.
        node.client(headers=OPERATOR).ok("POST", f"/hub/tenant/{user}/reconcile")
        until(lambda: len(reports(node, user)) > 1)
        reconciled, first = reports(node, user)
        assert first == sent and (reconciled["outcome"], reconciled["body"]) == ("acknowledged", sent["body"])


def test_reports_are_encrypted_expire_and_are_erased(start_world, tmp_path):
    calendar = Calendar()
    settings = {**new_master_key(tmp_path / "key"), "hub.tenant_isolation": "storage", "metering.report_retain_days": 1}
    world = start_world(calendar.clock(0), **settings)
    acme, birch = world.users.values()
    for day in range(3):
        add_points(world.service(acme), [day])
        add_points(world.service(birch), [day])
        calendar.restart(world.node, min(day + 1, 2))
    sent = reports(world.node, acme)
    assert [one["period_end"][:10] for one in sent] == [calendar.date(2), calendar.date(1)]
    key = sent[0]["body"]["idempotency_key"].encode()
    assert not [file for file in world.node.data_dir.rglob("*") if file.is_file() and key in file.read_bytes()]
    run_job(world.service(), "/hub/tenant/cleanup", {"tenant_id": acme, "confirm": True})
    report_now(world.node)
    assert reports(world.node, acme) == [] and len(reports(world.node, birch)) == 2
