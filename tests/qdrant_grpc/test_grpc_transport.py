"""Calls that are malformed, too large, slow or cancelled get a clear status, and leave the connection usable."""

import gzip
import socket
import struct
import zlib

import pytest

from cluster_nodes import Cluster
from grpc_examples import METHODS, example, serialized
from grpc_nodes import (
    DEADLINE_EXCEEDED,
    INVALID_ARGUMENT,
    NOT_FOUND,
    OK,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    UNIMPLEMENTED,
    grpc_listener,
    grpc_port,
)
from grpc_wire import HEADERS, RST_STREAM, WINDOW_UPDATE, Connection, frame, framed
from node import Node

COUNT, UPSERT, SCROLL = (f"/qdrant.Points/{name}" for name in ("Count", "Upsert", "Scroll"))
HEALTH = "/grpc.health.v1.Health/Check"
REQUEST = example(COUNT)
MIB = 1 << 20
CANCEL = struct.pack(">I", 8)


def fill(node):
    with Connection(grpc_port(node)) as connection:
        for path in ("/qdrant.Collections/Create", UPSERT):
            assert connection.call(path, example(path)).status == OK
    return node


def wait_until_idle(node):
    """The scrape itself is in flight."""
    Cluster.wait_until(lambda: "\nwaggle_http_in_flight 1\n" in node.client().get("/metrics").text)


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node"), {**grpc_listener(), "api.rest.max_request_size_mb": 1}) as running:
        yield fill(running.start())


@pytest.fixture
def connection(node):
    with Connection(grpc_port(node)) as opened:
        yield opened
        assert METHODS[COUNT].response(opened.call(COUNT, REQUEST).message).result.count == 2


def test_health(connection):
    reply = connection.call(HEALTH, b"\x0a\x06qdrant", {"x-correlation-id": "mine"})
    assert (reply.status, reply.message, reply.metadata["x-correlation-id"]) == (OK, b"\x08\x01", "mine")
    assert connection.call(HEALTH, b"\x0a\x0dqdrant.Points").status == OK
    assert connection.call(HEALTH, b"\x0a\x05other").status == NOT_FOUND


GZIP = {"grpc-encoding": "gzip"}
BAD_CALLS = {
    "no message": ({}, b"", INVALID_ARGUMENT, "exactly one"),
    "half a prefix": ({}, b"\0\0", INVALID_ARGUMENT, "exactly one"),
    "half a message": ({}, framed(REQUEST)[:-1], INVALID_ARGUMENT, "exactly one"),
    "two messages": ({}, 2 * framed(REQUEST), INVALID_ARGUMENT, "exactly one"),
    "not protobuf": ({}, framed(b"\xff"), INVALID_ARGUMENT, "well-formed"),
    "too large": ({}, b"\0\xff\xff\xff\xff", RESOURCE_EXHAUSTED, "larger than 1.0 MiB"),
    "no encoding": ({}, framed(REQUEST, True), INVALID_ARGUMENT, "grpc-encoding"),
    "unknown encoding": ({"grpc-encoding": "snappy"}, framed(REQUEST), UNIMPLEMENTED, "gzip"),
    "damaged gzip": (GZIP, framed(gzip.compress(REQUEST)[:-4], True), INVALID_ARGUMENT, ""),
    "gzip bomb": (GZIP, framed(gzip.compress(bytes(8 * MIB)), True), RESOURCE_EXHAUSTED, ""),
    "bad timeout": ({"grpc-timeout": "soon"}, framed(REQUEST), INVALID_ARGUMENT, "grpc-timeout"),
    "large metadata": ({"note": "a" * 20_000}, framed(REQUEST), RESOURCE_EXHAUSTED, ""),
    "much metadata": ({f"n{n}": "" for n in range(100)}, framed(REQUEST), RESOURCE_EXHAUSTED, ""),
    "unknown method": ({":path": "/qdrant.Raft/Send"}, framed(b""), UNIMPLEMENTED, "/qdrant.Raft/Send"),
    "a route's path": ({":path": "/collections"}, framed(b""), UNIMPLEMENTED, "no gRPC method"),
    "foreign host": ({":authority": "evil.example"}, framed(REQUEST), PERMISSION_DENIED, "Host"),
    "foreign page": ({"origin": "https://evil.example"}, framed(REQUEST), PERMISSION_DENIED, "Origin"),
}


@pytest.mark.parametrize("case", BAD_CALLS)
def test_bad_calls(connection, case):
    headers, data, status, text = BAD_CALLS[case]
    stream = connection.open(COUNT, headers)
    connection.send(stream, data)
    reply = connection.reply(stream)
    assert (reply.status, reply.data) == (status, b"") and reply.error and text in reply.error, reply


def test_other_protocols_are_refused(node, connection):
    for headers, status in (({":method": "PUT"}, "405"), ({"content-type": "application/json"}, "415")):
        assert connection.call(COUNT, REQUEST, headers).metadata[":status"] == status
    with socket.create_connection(("127.0.0.1", grpc_port(node)), timeout=60) as plain:
        plain.sendall(b"GET /collections HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert b"HTTP" not in plain.makefile("rb").read()


@pytest.mark.parametrize(("name", "compress"), [("gzip", gzip.compress), ("deflate", zlib.compress)])
def test_a_compressed_message_in_single_bytes(connection, name, compress):
    stream = connection.open(COUNT, {"grpc-encoding": name})
    for byte in framed(compress(REQUEST), True):
        connection.send(stream, bytes([byte]), end=False)
        connection.ping()
    connection.send(stream, b"")
    assert METHODS[COUNT].response(connection.reply(stream).message).result.count == 2


def count_of(keyword):
    match = {"field": {"key": "a", "match": {"keyword": keyword}}}
    return serialized(COUNT, {"collection_name": "docs", "filter": {"must": [match]}})


def test_a_message_may_grow_when_it_is_decoded_but_not_beyond_the_limit(connection):
    statuses = [connection.call(COUNT, count_of("\1" * size)).status for size in (15_000, 100_000, 200_000)]
    assert statuses == [OK, OK, RESOURCE_EXHAUSTED]


def test_messages_that_fill_the_memory_do_not_wait_for_each_other(make_node):
    """Ten of them fit the tenant's share, but then none would have room for its JSON."""
    node = fill(make_node({**grpc_listener(), "tenancy.memory_budget_mb": 64}).start())
    message = framed(count_of("a" * MIB))
    with Connection(grpc_port(node)) as connection:
        streams = [connection.open(COUNT) for _ in range(10)]
        for stream in streams:
            connection.send(stream, message[:100], end=False)
            connection.ping()
        for stream in streams:
            connection.send(stream, message[100:])
            assert connection.reply(stream).status == OK


def test_vectors_must_be_finite_and_whole(node, connection):
    point = {"id": {"num": 9}, "vectors": {"vector": {"dense": {"data": [1, 2, 3, "NaN"]}}}}
    reply = connection.call(UPSERT, serialized(UPSERT, {"collection_name": "docs", "points": [point]}))
    assert reply.status == INVALID_ARGUMENT and "finite" in reply.error
    for packed in ("f32:" + "A" * 21, "f32:" + "A" * 21 + "!", "A" * 22):
        answer = node.client().request("POST", "/qdrant/collections/docs/points/search", {"vector": [packed]})
        assert answer.status == 400 and "numbers only" in answer.text


@pytest.mark.parametrize("name", ["docs/exists", "docs/", "docs?x=", "docs#", "%64ocs", "..", "aliases", "a" * 1024])
def test_a_name_is_one_segment(connection, name):
    for path in ("/qdrant.Collections/Get", COUNT):
        reply = connection.call(path, example(path, name))
        assert (reply.status, reply.code) == (NOT_FOUND, "COLLECTION_NOT_FOUND"), reply


def test_the_timeout_is_the_deadline(connection):
    query = "/qdrant.Points/Query"
    assert connection.call(query, example(query), {"grpc-timeout": "1n"}).status == DEADLINE_EXCEEDED
    assert connection.call(query, example(query), {"grpc-timeout": "99999999H"}).status == OK
    stalled = connection.open(COUNT, {"grpc-timeout": "50m"})
    connection.send(stalled, framed(REQUEST)[:6], end=False)
    assert connection.reply(stalled).status == DEADLINE_EXCEEDED


def test_streams_are_independent_and_limited(connection):
    streams = [connection.open(COUNT) for _ in range(101)]
    assert connection.reply(streams.pop()).reset == 7  # REFUSED_STREAM
    for stream in reversed(streams):
        connection.send(stream, framed(REQUEST))
        assert connection.reply(stream).status == OK


def test_a_cancelled_write_that_is_incomplete_has_no_effect(node, connection):
    stream = connection.open(UPSERT)
    connection.send(stream, framed(example(UPSERT, size=5)), end=False)
    connection.ping()
    connection.output += frame(RST_STREAM, 0, stream, CANCEL)
    connection.ping()
    wait_until_idle(node)
    assert METHODS[COUNT].response(connection.call(COUNT, REQUEST).message).result.count == 2


def test_a_flood_of_resets_leaves_nothing_behind(node, connection):
    with Connection(grpc_port(node)) as flood, pytest.raises((EOFError, ConnectionError)):
        for _ in range(100):
            for _ in range(50):
                stream = flood.open(COUNT)
                flood.send(stream, framed(REQUEST))
                flood.output += frame(RST_STREAM, 0, stream, CANCEL)
            flood.ping()
    wait_until_idle(node)


def test_a_response_obeys_the_clients_window(node):
    with Connection(grpc_port(node), window=3) as slow:
        stream = slow.open(SCROLL)
        slow.send(stream, framed(example(SCROLL)))
        while not slow.replies[stream].data:
            slow.read_frame()
        slow.ping()
        assert len(slow.replies[stream].data) == 3
        slow.output += frame(WINDOW_UPDATE, 0, stream, struct.pack(">I", 1000))
        assert len(METHODS[SCROLL].response(slow.reply(stream).message).result) == 2


@pytest.mark.full
def test_clients_that_stall_are_given_up(node):
    with Connection(grpc_port(node), window=0) as deaf, Connection(grpc_port(node)) as mute:
        unread, unsent = deaf.open(COUNT), deaf.open(COUNT)
        deaf.send(unread, framed(REQUEST))
        deaf.ping()
        mute.output += frame(HEADERS, 0, 1, b"\x83")  # the headers never end
        with pytest.raises(EOFError):
            while True:
                mute.read_frame()
        assert deaf.reply(unsent).status == DEADLINE_EXCEEDED
        assert deaf.reply(unread).reset == int.from_bytes(CANCEL)


def test_shutdown_lets_a_call_finish(make_node):
    node = fill(make_node(grpc_listener()).start())
    with Connection(grpc_port(node)) as busy:
        stream = busy.open(COUNT)
        busy.ping()
        node.terminate()
        while busy.goaway is None:
            busy.read_frame()
        busy.send(stream, framed(REQUEST))
        assert (busy.goaway, busy.reply(stream).status) == (0, OK)
        with pytest.raises(EOFError):
            busy.read_frame()
    assert node.wait() == 0


def test_an_idle_connection_is_closed(make_node):
    node = make_node({**grpc_listener(), "server.keepalive_seconds": 1}).start()
    with Connection(grpc_port(node)) as idle, pytest.raises(EOFError):
        assert idle.call(HEALTH, b"").status == OK
        while True:
            idle.read_frame()
    assert idle.goaway == 0


def test_the_address_policy_applies(make_node):
    settings = {
        "security.trusted_proxies": "127.0.0.1",
        "security.ip.enabled": "true",
        "security.ip.global_blocklist": "192.0.2.0/24",
    }
    with Connection(grpc_port(make_node({**grpc_listener(), **settings}).start())) as proxy:
        assert proxy.call(HEALTH, b"", {"x-forwarded-for": "198.51.100.1"}).status == OK
        refused = proxy.call(HEALTH, b"", {"x-forwarded-for": "192.0.2.1"})
        assert (refused.status, refused.code) == (PERMISSION_DENIED, "IP_DENIED")
