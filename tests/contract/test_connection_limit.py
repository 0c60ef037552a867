"""Connections take neither the descriptors that files need, nor the place of a client that has a request."""

import contextlib
import resource
import socket
import time

REQUEST = b"GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n"


def test_a_client_that_is_dropped_frees_its_connection(make_node):
    node = make_node(settings={"server.max_connections": 200}).start()
    assert {node.client().get("/health").status for _ in range(600)} == {200}


def start_with_descriptors(node, soft, hard):
    command = node.command
    node.command = lambda: ["prlimit", f"--nofile={soft}:{hard}", *command()]
    return node.start()


def connect(node):
    return socket.create_connection(("127.0.0.1", node.port), timeout=20)


def is_served(connection):
    with contextlib.suppress(ConnectionError):
        connection.sendall(REQUEST)
        return connection.recv(65536).startswith(b"HTTP/1.1 200")
    return False


def served_connection(node):
    deadline = time.monotonic() + 30
    while not is_served(connection := connect(node)):
        connection.close()
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return connection


def test_the_soft_limit_is_raised(make_node):
    node = start_with_descriptors(make_node(), 256, 1000)
    assert resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE) == (1000, 1000)


def test_idle_connections_leave_descriptors_for_files_and_room_for_clients(make_node):
    node = start_with_descriptors(make_node(), 256, 256)
    with contextlib.ExitStack() as pool:
        for _ in range(300):
            pool.enter_context(connect(node))
        served_connection(node).close()
        client = node.client(timeout=20)
        client.ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 2]}]})
        client.seal("docs")
    assert node.segment_files()
    assert node.logged("max_connections is lowered")[0]["max_connections"] == 128
    assert not node.logged("accept failed", 0)


def test_the_connection_that_is_idle_longest_is_closed(make_node):
    node = make_node({"server.max_connections": 4, "server.threads": 2}).start()
    with contextlib.ExitStack() as pool:
        busy, older, oldest, newer = (pool.enter_context(served_connection(node)) for _ in range(4))
        busy.sendall(REQUEST[:-2])
        # A worker notes the time after it has answered, and a connection must be idle for a second.
        for connection, pause in ((oldest, 1), (older, 0), (newer, 1.2)):
            assert is_served(connection)
            time.sleep(pause)
        pool.enter_context(served_connection(node))
        assert [is_served(one) for one in (oldest, older, newer)] == [False, True, True]
        busy.sendall(REQUEST[-2:])
        assert busy.recv(65536).startswith(b"HTTP/1.1 200")
