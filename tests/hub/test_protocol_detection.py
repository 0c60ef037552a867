"""Without hub.protocol, a node learns which protocol its HiveHub speaks."""

import json

import pytest

from cluster_nodes import Cluster
from identity_world import NO_BLOCKS, IdentityWorld
from mock_hub import bearer
from node import REPOSITORY
from scripted_http import ScriptedServer, response
from sdk_hub import ENVIRONMENT, OPERATOR, fill, quota_of, through_gateway, until, wagglectl

HUB_OPERATOR_KEY = "hh_admin_00000000000000000000000000000009"
OTHER = {"paths": "sdk", "sdk": "paths"}
NO_ROUTE = response(b"<html>404 Not Found</html>", 404)
NO_USER = response({"error": "User not found"}, 404)
NO_KEY = response({"valid": False})


@pytest.fixture(params=["paths", "sdk"])
def protocol(request):
    return request.param


@pytest.fixture
def hub(make_hub, protocol):
    return make_hub("--protocol", protocol)


def settings_for(hub, more=None):
    return {"hub.enabled": "true", "hub.api_url": hub.url, "hub.inline_deadline_ms": 10000, **(more or {})}


@pytest.fixture
def start(make_node):
    return lambda hub, more=None, **environment: make_node(settings_for(hub, more), ENVIRONMENT | environment).start()


def health(node):
    return node.client(headers=OPERATOR).ok("GET", "/cluster/health")


def billed(hub, user):
    return hub.control("GET", f"/usage/{user}")["present"].get("vector_count")


def doctor(node, directory, *options, token=HUB_OPERATOR_KEY, **environment):
    done = wagglectl(node.port, directory, "doctor", *options, WAGGLE_TOKEN=token, **environment)
    [found] = [one for one in json.loads(done.stdout)["checks"] if one["check"] == "hub protocol"]
    return found["result"], found["detail"]


def routes(validate=NO_ROUTE, collections=NO_ROUTE, user=NO_ROUTE):
    by_end = {"validate": validate, "collections": collections}
    return lambda request: by_end.get(request.path.split("/")[-1], user)


def test_it_is_known_at_the_start_and_the_probe_changes_nothing(hub, start, protocol, tmp_path):
    before = [hub.control("GET", what) for what in ("/users", "/keys", "/usage")]
    node = start(hub)
    assert health(node).items() >= {"status": "healthy", "hivehub_protocol": protocol}.items()
    found = doctor(node, tmp_path, HIVEHUB_API_URL=hub.url, WAGGLE_HUB__ENABLED="true")
    assert found == ("ok", f"HiveHub speaks {protocol}")
    assert [hub.control("GET", what) for what in ("/users", "/keys", "/usage")] == before
    assert hub.control("GET", "/journal")["counts"].keys() <= {"validate_key", "list_collections", "unknown"}
    listed = wagglectl(node.port, tmp_path, "hub", "keys", "list", HIVEHUB_API_URL=hub.url)
    assert bool(json.loads(listed.stdout)["keys"]) == (protocol == "paths")


def test_it_is_remembered_across_a_restart_during_an_outage(hub, start, protocol):
    node, user = start(hub, {"auth.enabled": "true"}), hub.user("acme")
    golden = (REPOSITORY / "tests/golden/hub_protocol_v1.txt").read_text()
    expected = golden.replace("sdk", protocol).replace("http://127.0.0.1:12000", hub.url)
    assert (node.data_dir / "_node/hub_protocol").read_text() == expected
    hub.fault("refuse")
    node.restart()
    assert health(node).items() >= {"status": "healthy", "hivehub_protocol": protocol}.items()
    issued = IdentityWorld(node).root().post("/auth/keys", {"name": "app", "tenant_id": user})
    assert issued.status == (200 if protocol == "sdk" else 403)


@pytest.mark.parametrize("outage", ["refuse", "hang", "status"])
def test_a_first_start_during_an_outage_fails_open_and_bills_later(hub, start, protocol, outage):
    user = hub.control("POST", "/users", {"name": "acme", "limits": {"vector_count": 7}})["id"]
    hub.fault(outage)
    # With a hub that hangs, a start that waited for the probe would outlast the harness's patience.
    timeouts = {"hub.inline_deadline_ms": 300, "hub.timeout_seconds": 600 if outage == "hang" else 30}
    node = start(hub, {"auth.enabled": "true", **timeouts})
    expected = {"status": "healthy", "hivehub_protocol": "unknown", "hivehub_connection": "disconnected"}
    assert health(node).items() >= expected.items()
    fill(through_gateway(node, user), "docs", 3)
    assert node.client(headers=bearer(HUB_OPERATOR_KEY)).get("/collections").code == "HUB_UNAVAILABLE"
    root = IdentityWorld(node).root()
    assert root.post("/auth/keys", {"name": "app", "tenant_id": user}).code == "HUB_UNAVAILABLE"
    assert root.get(f"/hub/tenant/{user}/ip_lists").code == "HUB_UNAVAILABLE"
    node.restart()  # The report at its stop cannot be sent.

    hub.fault("refuse")  # Ends the call that hangs.
    until(lambda: node.logged("HiveHub does not answer"))
    hub.heal()
    until(lambda: health(node)["hivehub_protocol"] == protocol)
    assert quota_of(through_gateway(node, user))["vectors"]["limit"] == 7
    issued = IdentityWorld(node).root().post("/auth/keys", {"name": "app", "tenant_id": user})
    assert issued.status == (200 if protocol == "sdk" else 403)
    assert node.stop() == 0
    assert billed(hub, user) == 3


def test_the_first_request_after_an_outage_does_not_wait_for_the_next_probe(hub, start):
    hub.fault("status")
    node = start(hub)
    hub.heal()
    assert through_gateway(node, "6ba7b810-9dad-11d1-80b4-00c04fd430c8").get("/collections").code == "TENANT_SUSPENDED"


def test_a_node_that_learns_late_that_no_credential_can_enter_says_so(make_hub, make_node):
    hub = make_hub("--protocol", "sdk")
    hub.fault("refuse")
    node = make_node(settings_for(hub), hub.environment).start()
    assert node.logged("HiveHub does not answer") and not node.logged("No credential", seconds=0)
    hub.heal()
    assert node.logged("No credential can enter", seconds=60)


@pytest.mark.parametrize("remembered", [False, True])
def test_a_rejected_service_key_is_named(hub, start, protocol, tmp_path, remembered):
    node = start(hub, NO_BLOCKS) if remembered else None
    hub.fault("reject_key")
    node = node.restart() if remembered else start(hub)
    assert node.logged("HiveHub rejects the service key")[0]["url"] == hub.url
    seen = node.client(headers=OPERATOR).ok("GET", "/health")
    assert seen["status"] == "degraded" and "hub.service_api_key" in seen["reason"]
    result, detail = doctor(node, tmp_path, HIVEHUB_API_URL=hub.url, WAGGLE_HUB__ENABLED="true")
    assert (result, detail) == ("fault", "HiveHub rejects the service key (status 401)")
    if not (remembered and protocol == "sdk"):  # There the operator's key is not one that the node asks about.
        assert doctor(node, tmp_path) == ("fault", seen["reason"])
    hub.heal()
    until(lambda: health(node)["status"] == "healthy")
    assert health(node)["hivehub_protocol"] == protocol


@pytest.mark.parametrize("answer", [NO_ROUTE, response(b"<html>Welcome</html>"), response({}), response(b"", 405)])
def test_a_hub_that_speaks_neither_is_named(start, tmp_path, answer):
    with ScriptedServer(lambda _: answer) as hub:
        node = start(hub)
        seen = node.client(headers=OPERATOR).ok("GET", "/health")
        assert (seen["status"], seen["reason"]) == (
            "degraded",
            "HiveHub answers in neither protocol; check hub.api_url",
        )
        assert node.logged("neither protocol")[0]["url"] == hub.url
        assert doctor(node, tmp_path) == ("fault", seen["reason"])
        assert not (node.data_dir / "_node/hub_protocol").exists()
        hub.answer = routes(collections=NO_USER)
        until(lambda: health(node)["status"] == "healthy")
        assert health(node)["hivehub_protocol"] == "sdk"


@pytest.mark.parametrize(
    "answers, expected",
    [
        (routes(NO_KEY, NO_USER), "paths"),
        (routes(response(b"", 502), NO_USER), "unknown"),
        (routes(response({"error": "Unauthorized"}, 401), NO_USER), "sdk"),
        (routes(user=NO_USER), "paths"),
    ],
    ids=["both", "one route is down", "the other route wants a user's token", "only for a gateway"],
)
def test_hubs_with_a_part_of_each_protocol(start, answers, expected):
    with ScriptedServer(answers) as hub:
        assert health(start(hub)).items() >= {"status": "healthy", "hivehub_protocol": expected}.items()


def test_retry_after_holds_probes_back(start):
    with ScriptedServer(lambda _: response(b"", 429, "Retry-After: 200\r\n")) as hub:
        refused = start(hub).client(headers=bearer(HUB_OPERATOR_KEY)).get("/collections")
        assert refused.code == "HUB_UNAVAILABLE" and int(refused.headers["Retry-After"]) > 100
        assert len(hub.requests) == 1


def test_a_learned_protocol_changes_only_with_the_configuration(start, protocol, make_hub):
    speaking = {"paths": routes(validate=NO_KEY), "sdk": routes(collections=NO_USER)}
    with ScriptedServer(speaking[protocol]) as hub:
        node = start(hub)
        hub.answer = speaking[OTHER[protocol]]
        node.restart()
        until(lambda: health(node)["status"] == "degraded")
        assert health(node)["hivehub_protocol"] == protocol
        assert f"set hub.protocol: {OTHER[protocol]}" in health(node)["hivehub_error"]

        node.settings["hub.protocol"] = OTHER[protocol]
        node.restart()
        del node.settings["hub.protocol"]
        hub.answer = routes(NO_KEY, NO_USER)
        assert health(node.restart())["hivehub_protocol"] == OTHER[protocol]

    node.settings["hub.api_url"] = make_hub("--protocol", protocol).url
    assert health(node.restart())["hivehub_protocol"] == protocol


def test_a_damaged_file_is_learned_again(hub, start, protocol):
    node = start(hub)
    file = node.data_dir / "_node/hub_protocol"
    sound = file.read_bytes()
    file.write_bytes(b"\0" * 9)
    assert health(node.restart())["hivehub_protocol"] == protocol
    assert file.read_bytes() == sound


@pytest.mark.parametrize("more", [{"hub.paths.get_quota": ""}, {"hub.service_name": "ours"}, {"hub.protocol": "paths"}])
def test_settings_that_only_paths_can_honour_need_no_probe(start, more):
    with ScriptedServer(routes(collections=NO_USER)) as hub:
        assert health(start(hub, more))["hivehub_protocol"] == "paths"
        assert hub.requests == []


def test_the_operation_log_is_sent_under_both(hub, start):
    node, user = start(hub, {"hub.logs.enabled": "true"}), hub.user("acme")
    through_gateway(node, user).ok("GET", "/collections")
    until(lambda: hub.control("GET", "/logs")["logs"])
    assert [one["tenant_id"] for one in hub.control("GET", "/logs")["logs"]] == [user]
    assert hub.control("GET", "/journal?operation=ship_logs")["requests"][0]["has_authorization"]


def test_ip_lists_without_local_accounts_are_refused(hub, start):
    node = start(hub)
    assert node.client(headers=OPERATOR).get(f"/hub/tenant/{hub.user('acme')}/ip_lists").status == 403


def test_three_nodes_that_start_during_an_outage(hub, make_node, protocol):
    user = hub.user("acme")
    hub.fault("refuse")
    settings = settings_for(hub, {"hub.usage_report_interval": 10})
    cluster = Cluster(lambda settings: make_node(settings, ENVIRONMENT), 3, settings, headers=OPERATOR)
    for number, node in enumerate(cluster.nodes):
        fill(through_gateway(node, user), f"docs{number}", 2)
    leader = cluster.leader()
    leader.kill9()
    hub.heal()
    until(lambda: billed(hub, user) == 6)
    leader.start()
    until(lambda: {health(node)["hivehub_protocol"] for node in cluster.nodes} == {protocol})
