"""Nodes with a gRPC listener, and Qdrant's unmodified client for them."""

import importlib

import python_clients
from ports import free_port

qdrant_client = python_clients.qdrant_client()
grpc = importlib.import_module("grpc")
models = qdrant_client.models

OK, INVALID_ARGUMENT, DEADLINE_EXCEEDED, NOT_FOUND, ALREADY_EXISTS = 0, 3, 4, 5, 6
PERMISSION_DENIED, RESOURCE_EXHAUSTED, UNIMPLEMENTED, UNAUTHENTICATED = 7, 8, 12, 16


def grpc_listener():
    return {"qdrant.grpc_listen": f"127.0.0.1:{free_port()}"}


def grpc_port(node):
    return int(node.settings["qdrant.grpc_listen"].split(":")[1])


def rest_client(node, **options):
    return qdrant_client.QdrantClient(
        host="127.0.0.1", port=node.port, prefix="qdrant", https=False, timeout=60, check_compatibility=False, **options
    )


def grpc_client(node, https=False, grpc_options=None, **options):
    """Its REST port is the gRPC port too, so that no call can fall back to REST."""
    port = grpc_port(node)
    return qdrant_client.QdrantClient(
        host="127.0.0.1",
        port=port,
        grpc_port=port,
        prefer_grpc=True,
        https=https,
        timeout=60,
        check_compatibility=False,
        pool_size=1,
        grpc_options={"grpc.enable_http_proxy": 0, **(grpc_options or {})},
        **options,
    )
