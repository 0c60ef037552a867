"""What a key has open ends when the key is revoked."""

import pytest

from bolt_nodes import bolt_listener
from bolt_wire import BEGIN, COMMIT, GOODBYE, PULL, RECORD, RUN, SUCCESS, Wire, message, statement
from cypher_client import Cypher, outcome
from identity_world import IdentityWorld


@pytest.fixture
def world(make_node):
    limits = {"graph.transaction_idle_seconds": 600, "auth.rate_limit_per_minute": 1000}
    return IdentityWorld(make_node(bolt_listener() | limits)).start()


@pytest.fixture
def root(world):
    return world.root()


@pytest.fixture
def key(world, root):
    return world.key(root, permissions=["read", "write"])


def revoke(root, key):
    root.ok("DELETE", f"/auth/keys/{key['id']}")


def test_an_open_result_gives_no_further_row(world, root, key):
    with Wire(world.node).log_on(key["api_key"]) as wire:
        wire.send(message(RUN, "UNWIND range(1, 9) AS i RETURN i", {}, {}))
        assert wire.tags(1) == [SUCCESS]
        wire.send(message(PULL, {"n": 1}))
        assert wire.tags(2) == [RECORD, SUCCESS]
        revoke(root, key)
        wire.send(message(PULL, {"n": 1}))
        assert wire.failure()["code"] == "Neo.ClientError.Security.Unauthorized"


def test_a_result_that_is_being_sent_is_cut_off(world, root, key):
    rows, text = 300, "x" * 50_000  # more than the sockets' buffers hold
    with Wire(world.node).log_on(key["api_key"]) as wire:
        wire.send(statement("UNWIND range(1, $rows) AS i RETURN $cell", rows=rows, cell=text) + message(GOODBYE))
        assert wire.tags(2) == [SUCCESS, RECORD]
        revoke(root, key)
        assert len(wire.file.read()) < (rows - 1) * len(text)


@pytest.mark.parametrize("protocol", ["bolt", "http"])
def test_its_transaction_does_not_commit(world, root, key, protocol):
    graph = Cypher(root)
    graph.run("CREATE ({name: 'first'})")
    with Wire(world.node).log_on(key["api_key"]) as wire:
        if protocol == "bolt":
            wire.send(message(BEGIN, {}) + statement("CREATE ({name: 'revoked'})"))
            assert wire.tags(3) == 3 * [SUCCESS]
            revoke(root, key)
            wire.send(message(COMMIT))
            assert wire.failure()["code"] == "Neo.ClientError.Security.Unauthorized"
        else:
            transaction = Cypher(world.client(key["api_key"])).begin("CREATE ({name: 'revoked'})")
            revoke(root, key)
            assert transaction.commit().status == 401
        graph.run("CREATE ({name: 'next'})")
    assert graph.column("MATCH (n) RETURN n.name ORDER BY n.name") == ["first", "next"]


def test_its_transactions_make_room_for_others(world, root, key):
    kept, greedy = Cypher(root).begin(), Cypher(world.client(key["api_key"]))
    for _ in range(255):
        greedy.begin()
    assert outcome(root.post("/cypher/transactions", {"query": "RETURN 1"})) == (429, "CONCURRENCY_LIMIT")
    revoke(root, key)
    assert Cypher(root).begin().commit().status == kept.commit().status == 200
