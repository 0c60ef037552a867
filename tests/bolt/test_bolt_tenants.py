"""Keys, tenants, limits, audit and forwarding apply to Bolt as to its routes."""

import json

import pytest

from bolt_nodes import bolt_driver, bolt_listener, neo4j
from bolt_wire import BEGIN, COMMIT, HELLO, IGNORED, LOGON, PULL, RECORD, RESET, RUN, SUCCESS, Wire, message, statement
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from identity_world import IdentityWorld
from mock_hub import MockHub

errors = neo4j.exceptions
SETTINGS = {"hub.paths.get_quota": "", "auth.brute_force.failures": 10_000}
NO_LIMITS = {f"rate_limiting.default_requests_per_{span}": 10**6 for span in ("minute", "hour", "day")}
NAMES = "MATCH (n) RETURN n.name ORDER BY n.name"


@pytest.fixture
def hub():
    with MockHub() as running:
        yield running


@pytest.fixture
def start_world(hub, make_node):
    def start(**more):
        settings = hub.settings(**{**SETTINGS, **NO_LIMITS, **bolt_listener(), **more})
        return World(hub, make_node(settings, hub.environment).start())

    return start


def audited(node):
    return [record for record in map(json.loads, node.audit_lines()) if record.get("protocol") == "bolt"]


def names(driver, **options):
    return [record[0] for record in driver.execute_query(NAMES, **options).records]


def test_a_logon_needs_a_key_that_may_run_cypher(start_world, hub):
    world = start_world()
    acme = world.users["acme"]
    revoked = hub.key(acme, "ADMIN")
    hub.act("keys", revoked["id"], "revoke")
    hub.act("users", world.users["birch"], "suspend")
    for key, status, code in [
        (None, "Unauthorized", "AUTH_MISSING_KEY"),
        ("hh_live_" + "0" * 32, "Unauthorized", "AUTH_INVALID_KEY"),
        (world.keys["acme"]["key"] + "\r\nX-Other: 1", "Unauthorized", "AUTH_INVALID_FORMAT"),
        (revoked["key"], "Unauthorized", "AUTH_INVALID_KEY"),
        (world.keys["birch"]["key"], "Forbidden", "TENANT_SUSPENDED"),
        (hub.key(acme, "ADMIN", functions=["search"])["key"], "Forbidden", "FUNCTION_NOT_ALLOWED"),
    ]:
        with Wire(world.node).handshake() as wire:
            logon = {"scheme": "basic", "credentials": key} if key else {"scheme": "none"}
            wire.send(message(HELLO, {}) + message(LOGON, logon) + statement("RETURN 1"))
            assert wire.tags(1) == [SUCCESS]
            failure = wire.failure()
            assert (failure["code"], failure["waggle_code"]) == ("Neo.ClientError.Security." + status, code)
            assert wire.is_closed()
    with bolt_driver(world.node, revoked["key"], "neo4j") as driver, pytest.raises(errors.AuthError):
        driver.verify_connectivity()
    Cluster.wait_until(lambda: sum(record["result"] == "denied" for record in audited(world.node)) >= 7)


def test_tenants_share_a_pooled_connection_and_nothing_else(start_world, hub):
    world = start_world()
    logons = {name: neo4j.bearer_auth(key["key"]) for name, key in world.keys.items()}
    reader = neo4j.basic_auth("", hub.key(world.users["birch"], "READ_ONLY")["key"])
    with bolt_driver(world.node, world.keys["acme"]["key"], max_connection_pool_size=1) as driver:
        for _ in range(3):
            for name, logon in logons.items():
                driver.execute_query("CREATE ({name: $name})", name=name, auth_=logon)
        assert names(driver) == 3 * ["acme"] and names(driver, auth_=reader) == 3 * ["birch"]
        for write in ("CREATE ()", "MATCH (n) DELETE n"):
            with pytest.raises(errors.Forbidden):
                driver.execute_query(write, auth_=reader)
        with pytest.raises(errors.AuthError):
            names(driver, auth_=("waggle", "hh_live_" + "0" * 32))
        assert names(driver, auth_=logons["birch"]) == 3 * ["birch"]
    assert {record["tenant_id"] for record in audited(world.node) if record["result"] == "ok"} == set(
        world.users.values()
    )


def test_a_revoked_key_stops_working_on_its_open_connections(make_node):
    world = IdentityWorld(make_node(bolt_listener())).start()
    root, key = world.root(), world.key(permissions=["read", "write"])
    with bolt_driver(world.node, key["api_key"]) as driver, Wire(world.node).log_on(key["api_key"]) as wire:
        with pytest.raises(errors.AuthError), driver.session() as session, session.begin_transaction() as tx:
            tx.run("CREATE ({name: 'late'})")
            root.ok("DELETE", f"/auth/keys/{key['id']}")
        wire.send(statement("RETURN $large", large="x" * 500_000) + message(RESET))
        assert wire.failure()["code"] == "Neo.ClientError.Security.Unauthorized"
        assert wire.tags(2) == [IGNORED, SUCCESS]
    with bolt_driver(world.node, world.token()) as with_token:
        assert names(with_token) == []


def test_a_quota_is_final_and_a_rate_limit_is_transient(start_world):
    world = start_world(**{"quotas.defaults.node_count": 1, "rate_limiting.default_requests_per_minute": 20})
    with bolt_driver(world.node, world.keys["acme"]["key"]) as driver, driver.session() as session:
        with pytest.raises(errors.ClientError, match="QuotaExceeded"):
            driver.execute_query("CREATE (), ()")
        with pytest.raises(errors.TransientError, match="ResourceExhaustion"):
            for _ in range(100):
                session.run("RETURN 1").consume()
    with bolt_driver(world.node, world.keys["birch"]["key"]) as other:
        assert names(other) == []


def test_the_end_of_a_transaction_is_no_request(start_world):
    world = start_world(**{"quotas.defaults.requests_per_month": 6, "rate_limiting.default_requests_per_day": 6})
    with Wire(world.node).log_on(world.keys["acme"]["key"]) as wire:
        for end in (COMMIT, RESET, COMMIT, RESET, COMMIT):
            wire.send(message(BEGIN, {}) + statement("CREATE ()") + message(end))
            assert wire.tags(4) == 4 * [SUCCESS]
        wire.send(statement("RETURN 1"))
        assert wire.failure()["waggle_code"] in ("RATE_LIMIT_EXCEEDED", "QUOTA_EXCEEDED")


def test_a_result_ends_with_its_hivehub_key_but_not_with_an_outage(start_world, hub):
    world = start_world(**{"hub.cache.api_key_ttl_seconds": 0, "hub.cache.stale_max_seconds": 0})
    with Wire(world.node) as revoked, Wire(world.node) as valid:
        for wire, tenant in ((revoked, "acme"), (valid, "birch")):
            wire.log_on(world.keys[tenant]["key"]).send(message(RUN, "RETURN 1", {}, {}))
            assert wire.tags(1) == [SUCCESS]
        hub.act("keys", world.keys["acme"]["id"], "revoke")
        revoked.send(message(PULL, {"n": -1}))
        assert revoked.failure()["waggle_code"] == "AUTH_INVALID_KEY"
        hub.stop()
        valid.send(message(PULL, {"n": -1}))
        assert valid.tags(2) == [RECORD, SUCCESS]


def test_any_of_three_nodes_serves_a_tenant(hub, make_node):
    environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    cluster = Cluster(
        lambda settings: make_node({**settings, **bolt_listener()}, environment),
        3,
        # A change of leader ends open transactions, so a busy machine must not cause one.
        hub.settings(**SETTINGS, **NO_LIMITS, **{"cluster.election_timeout_ms": 3000}),
        headers={"x-hivehub-service": INBOUND_SECRET},
    )
    world = World(hub, cluster.nodes[0])
    key, written = world.keys["acme"]["key"], []
    for number, node in enumerate(cluster.nodes):
        with bolt_driver(node, key, "neo4j") as driver, driver.session() as session:
            written += [f"{number} auto-commit", f"{number} managed " + "x" * 200_000]
            session.run("CREATE ({name: $name})", name=written[-2]).consume()
            driver.execute_query("CREATE ({name: $name})", name=written[-1])
            with session.begin_transaction() as tx:
                tx.run("CREATE ({name: 'rolled back'})")
                tx.rollback()
            assert names(driver, routing_="r") == written
            with pytest.raises(errors.CypherSyntaxError):
                session.run("RETURN")
        with bolt_driver(node, world.keys["birch"]["key"]) as other:
            assert names(other) == []

    def commits():
        return [one for node in cluster.nodes for one in audited(node) if one["route"].endswith("/commit")]

    Cluster.wait_until(lambda: len(commits()) >= 9)

    # The transaction dies with its leader, and the driver runs it again.
    leader, attempts = cluster.leader_of(world.users["acme"]), []

    def write_while_the_leader_dies(tx):
        attempts.append(tx.run("CREATE ({name: 'once'})").consume())
        if leader.running:
            leader.kill9()
        tx.run("RETURN 1").consume()

    follower = next(node for node in cluster.nodes if node is not leader)
    options = {"initial_retry_delay": 0.05, "max_transaction_retry_time": 300}
    with bolt_driver(follower, key, "neo4j", **options) as driver, driver.session() as session:
        session.execute_write(write_while_the_leader_dies)
        assert len(attempts) > 1 and names(driver) == [*written, "once"]
