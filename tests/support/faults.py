"""Injects faults into a node that runs tests/faults/waggled-faults."""

import socket


def _ask(node, request):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as channel:
        channel.settimeout(30)
        channel.bind("")
        channel.sendto(request.encode(), f"\0waggle-faults-{node.process.pid}")
        return channel.recv(65536).decode()


def fault_names(node):
    """`throw <service>` for each task group, and `kill <actor>` for each supervised actor that runs."""
    return set(_ask(node, "list").splitlines())


def inject(node, fault):
    """Returns how many task groups or actors were hit."""
    return int(_ask(node, fault))
