"""Nodes with a Bolt listener, and Neo4j's unmodified Python driver for them."""

import importlib
import sys

import python_clients
from ports import free_port

sys.path.insert(0, str(python_clients.installed("neo4j")))
neo4j = importlib.import_module("neo4j")


def bolt_listener():
    """The settings that give a node a listener."""
    return {"bolt.listen": f"127.0.0.1:{free_port()}"}


def bolt_port(node):
    return int(node.settings["bolt.listen"].rpartition(":")[2])


def bolt_uri(node, scheme="bolt"):
    return f"{scheme}://127.0.0.1:{bolt_port(node)}"


def bolt_driver(node, key=None, scheme="bolt", **options):
    """`key` is the text of an API key. Use the driver in a `with`."""
    return neo4j.GraphDatabase.driver(bolt_uri(node, scheme), auth=("waggle", key) if key else None, **options)
