"""Compares what differs by microseconds on a host whose speed changes from second to second: turns of some milliseconds each."""
import json
import re
import socket
import statistics
import time


def get(path):
    return f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".encode()


def post(path, body, headers):
    text = json.dumps(body)
    lines = {"Host": "127.0.0.1", "Content-Type": "application/json", "Content-Length": len(text), **headers}
    return (f"POST {path} HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in lines.items()) + "\r\n" + text).encode()


class Client:
    """Sends `requests`, an endless iterator of their bytes, to a node: one at a time on each connection."""

    def __init__(self, node, requests, connections):
        self.node, self.requests = node, requests
        self.sockets = [socket.create_connection(("127.0.0.1", node.port)) for _ in range(connections)]
        self.room = bytearray(1 << 20)

    def answered(self, connection):
        """When its last byte came."""
        have = connection.recv_into(self.room)
        came = time.perf_counter()
        head = self.room[:self.room.index(b"\r\n\r\n", 0, have) + 4]
        assert head.startswith(b"HTTP/1.1 200"), self.room[:have]
        whole = len(head) + int(re.search(rb"Content-Length: (\d+)", head).group(1))
        while have < whole:
            more = connection.recv_into(self.room)
            came = time.perf_counter()
            assert more
            have += more
        return came

    def turn(self, each):
        """So many requests on each connection; the median of their seconds."""
        sent, times = {}, []
        for number in range(each + 1):
            for connection in self.sockets:
                if number > 0:
                    times.append(self.answered(connection) - sent[connection])
                if number < each:
                    request = next(self.requests)
                    sent[connection] = time.perf_counter()
                    connection.sendall(request)
        return statistics.median(times)


def in_turns(clients, each, seconds):
    """For each client, which has a node of its own: that node's CPU for a request, all threads counted, and the p50 of each turn; in us."""
    for client in clients:
        client.turn(each)
    before = [client.node.cpu_seconds() for client in clients]
    p50s = {client: [] for client in clients}
    end, order = time.monotonic() + seconds, list(clients)
    while time.monotonic() < end:
        order.reverse()
        for client in order:
            p50s[client].append(1e6 * client.turn(each))
    time.sleep(1.2)  # what is written later counts, too
    return [(1e6 * (c.node.cpu_seconds() - cpu) / (len(p50s[c]) * each * len(c.sockets)), p50s[c]) for c, cpu in zip(clients, before)]
