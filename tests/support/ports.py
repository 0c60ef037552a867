"""Ports for programs that must be told one before they listen."""
import itertools
import os
import socket

# Below the ports that outgoing connections take (from 32768), and each test process has its own: nobody takes one between its choice and its use.
_first = 12000 + 1000 * (int(os.environ.get("PYTEST_XDIST_WORKER", "gw0")[2:]) % 16)
_ports = itertools.cycle(range(_first, _first + 1000))


def free_port():
    for port in _ports:
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
                return port
            except OSError:
                continue
