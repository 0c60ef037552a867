"""The listener, below the drivers: malformed input, TLS, limits and shutdown."""

import contextlib
import re
import subprocess
import time

import pytest

from bolt_nodes import bolt_driver, bolt_listener, neo4j
from bolt_wire import (
    BEGIN,
    COMMIT,
    GOODBYE,
    HELLO,
    IGNORED,
    LOGON,
    MAGIC,
    RECORD,
    RESET,
    RUN,
    SUCCESS,
    Wire,
    message,
    statement,
)
from cluster_nodes import Cluster
from node import FileNode


def answers(wire):
    wire.send(statement("RETURN 7"))
    return [wire.reply() for _ in range(3)][1] == (RECORD, [7])


def test_other_protocols_and_versions_are_turned_away(open_node):
    with Wire(open_node) as http, Wire(open_node) as old:
        http.send(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        old.send(MAGIC + bytes([0, 2, 4, 4, 0, 0, 0, 3]) + bytes(8))
        assert http.is_closed() and old.file.read() == bytes(4)
    with Wire(open_node).handshake(minor=0) as oldest:
        oldest.send(message(HELLO, {"scheme": "none"}))
        assert oldest.tags(1) == [SUCCESS] and answers(oldest)


def test_little_is_accepted_before_a_logon(open_node):
    for early in (statement("CREATE ()"), message(LOGON, {"credentials": "x" * 100_000}), b"\0\1\xc7\0\0"):
        with Wire(open_node).handshake() as wire:
            wire.send(message(HELLO, {}) + early)
            assert wire.tags(1) == [SUCCESS]
            assert wire.failure()["code"].startswith("Neo.ClientError.Request.Invalid") and wire.is_closed()
    assert open_node.client().ok("GET", "/graph/stats")["node_count"] == 0


@pytest.mark.full
def test_a_logon_has_a_deadline_and_an_idle_connection_stays(make_node):
    node = make_node({**bolt_listener(), "server.keepalive_seconds": 1}).start()
    with Wire(node).log_on() as idle, Wire(node) as silent, Wire(node).handshake() as greeted:
        greeted.send(message(HELLO, {}))
        assert greeted.tags(1) == [SUCCESS] and greeted.is_closed() and silent.is_closed()
        assert answers(idle)


@pytest.mark.parametrize("padding", ["", "x" * 200_000], ids=["small", "large"])
def test_malformed_parameters_fail_only_their_statement(open_node, padding):
    with Wire(open_node).log_on() as wire:
        for packed, reason in [
            (b"\xc7", "starts no PackStream value"),
            (b"\xd6\xff\xff\xff\xff", "announces more items"),
            (b"\xd2\xff\xff\xff\xff", "end inside a value"),
            (b"\x82\xc3\x28", "not UTF-8"),
            (b"\x91" * 50_000 + b"\1", "nest at most"),
            (b"\xb3\x58\1\1\1", "a coordinate must be a float"),
        ]:
            wire.send(statement("CREATE ()", padding=padding, p=packed) + message(RESET))
            assert reason in wire.failure()["message"]
            assert wire.tags(2) == [IGNORED, SUCCESS]
        wire.send(message(RUN, b"\x81\xff", {"padding": padding}, {}) + message(RESET))
        assert "not UTF-8" in wire.failure()["message"]
        assert wire.tags(1) == [SUCCESS] and answers(wire)
    assert open_node.client().ok("GET", "/graph/stats")["node_count"] == 0


def test_a_failure_has_waggles_and_opencyphers_names(open_node):
    with Wire(open_node).log_on() as wire:
        wire.send(b"\0\0" + statement("RETURN\n  nothing") + statement("CREATE ()") + message(GOODBYE))
        failure = wire.failure()
        assert wire.tags(3) == 3 * [IGNORED] and wire.is_closed()
    assert failure.pop("request_id") and re.search(r"nothing.* \(line 2, column 3\)$", failure.pop("message"))
    assert failure == {
        "code": "Neo.ClientError.Statement.SyntaxError",
        "waggle_code": "CYPHER_SEMANTIC_ERROR",
        "cypher_type": "SyntaxError",
        "cypher_name": "UndefinedVariable",
        "cypher_phase": "compile",
        "line": 2,
        "column": 3,
        "offset": 9,
    }


@pytest.mark.parametrize("last", [b"", message(RESET), statement("RETURN $p", p="x" * 200_000)[:-999]], ids=len)
def test_an_abandoned_transaction_is_rolled_back(open_node, last):
    def rollbacks():
        lines = open_node.client().get("/metrics").text.splitlines()
        labels = ("waggle_http_requests_total", "/cypher/transactions/", '"DELETE"', '"200"')
        return sum(float(line.split()[-1]) for line in lines if all(label in line for label in labels))

    before = rollbacks()
    with Wire(open_node).log_on() as wire:
        wire.send(message(BEGIN, {}) + statement("CREATE ()"))
        assert wire.tags(3) == 3 * [SUCCESS]
        wire.send(last)
    Cluster.wait_until(lambda: rollbacks() == before + 1)
    assert open_node.client().ok("GET", "/graph/stats")["node_count"] == 0


@pytest.mark.full
def test_an_unread_result_yields_the_memory_that_another_needs(make_node):
    node = make_node({**bolt_listener(), "tenancy.memory_budget_mb": 128}).start()
    large = message(RUN, "UNWIND range(1, 300) AS i RETURN $text", {"text": "x" * 50_000}, {})
    refusals = set()

    def is_served():
        other.send(large)
        tag, metadata = other.reply()
        other.send(message(RESET))  # only now, because it would stop a statement that still runs
        other.reply()
        refusals.add(metadata.get("code"))
        return tag == SUCCESS

    with Wire(node).log_on() as first, Wire(node).log_on() as holder, Wire(node).log_on() as other:
        # The first result fills the tenant's share of the pool. The holder's takes the one place beyond it.
        for connection in (first, holder):
            connection.send(large)
            assert connection.tags(1) == [SUCCESS]
        Cluster.wait_until(is_served)
        assert holder.is_closed() and refusals == {"Neo.TransientError.Request.ResourceExhaustion", None}


def test_connections_are_limited(make_node):
    node = make_node({**bolt_listener(), "server.max_connections": 4}).start()
    with contextlib.ExitStack() as pool:
        wires = [pool.enter_context(Wire(node).log_on()) for _ in range(4)]
        for wire in wires:
            wire.send(message(BEGIN, {}))
            assert wire.tags(1) == [SUCCESS]
        time.sleep(1.2)
        with Wire(node) as fifth:
            assert fifth.is_closed()
        # Only one without a transaction makes room.
        wires[2].send(message(COMMIT))
        assert wires[2].tags(1) == [SUCCESS]
        time.sleep(1.2)
        with Wire(node).log_on() as sixth:
            assert answers(sixth)
        assert wires[2].is_closed()
        assert answers(wires[0])


def test_shutdown_closes_idle_connections_and_lets_a_transaction_commit(make_node):
    node = make_node(bolt_listener()).start()
    with Wire(node).log_on() as idle, Wire(node).log_on() as busy:
        busy.send(message(BEGIN, {}) + statement("CREATE ()"))
        assert busy.tags(3) == 3 * [SUCCESS]
        node.terminate()
        assert idle.is_closed()
        busy.send(message(COMMIT))
        assert busy.tags(1) == [SUCCESS] and busy.is_closed()
        assert node.wait() == 0
    assert node.start().client().ok("GET", "/graph/stats")["node_count"] == 1


def test_tls_with_a_reloaded_certificate_and_address_rules(tmp_path):
    def configuration(name, more=""):
        certificate, key = tmp_path / f"{name}.pem", tmp_path / f"{name}.key"
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        names = ["-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1"]
        subprocess.run([*command, *names, "-out", certificate, "-keyout", key], check=True, capture_output=True)
        return f"server: {{tls: {{enabled: true, cert_path: {certificate}, key_path: {key}}}}}\n{more}"

    def trusting(name):
        return bolt_driver(node, encrypted=True, trusted_certificates=neo4j.TrustCustomCAs(f"{tmp_path}/{name}.pem"))

    def echoes(driver):
        return driver.execute_query("RETURN $text", text="x" * 300_000).records[0][0] == "x" * 300_000

    with FileNode(tmp_path / "node", configuration("first")) as node:
        node.settings |= bolt_listener()
        node.spawn()
        Cluster.wait_until(lambda: any(event.get("message") == "listening" for event in node.log_events()))
        with trusting("first") as early, bolt_driver(node, scheme="neo4j+ssc") as routed, bolt_driver(node) as plain:
            assert echoes(early) and echoes(routed)
            with pytest.raises(neo4j.exceptions.DriverError):
                plain.verify_connectivity()
            node.reload(configuration("second"))
            with trusting("second") as new, trusting("first") as stale:
                assert echoes(new) and echoes(early)
                with pytest.raises(neo4j.exceptions.ServiceUnavailable):
                    stale.verify_connectivity()
            node.reload(configuration("third", "security: {ip: {enabled: true, global_blocklist: [127.0.0.1]}}"))
            with pytest.raises(neo4j.exceptions.Forbidden, match="address"):
                echoes(early)
