"""What a narrowed service request may do in each protocol, on one node or through any of a cluster."""

import socket

import pytest

from client import Client
from grpc_wire import Connection
from mcp_client import Mcp, McpError

PERMISSION, FUNCTIONS = "x-hivehub-permission", "x-hivehub-functions"
GATEWAY_ADDRESS = "127.0.0.2"
GRPC_DOCS = b"\x0a\x04docs"  # a message whose first field is the collection's name
GRPC_PERMISSION_DENIED = 7


def from_gateway_address(node, headers):
    """A client whose loopback address is not the nodes'."""

    def connect(address, timeout=None, *_):
        return socket.create_connection(address, timeout, (GATEWAY_ADDRESS, 0))

    return Client(node.port, headers=headers, connect=connect)


def graphql(client, query):
    return client.post("/graphql", {"query": query}, headers={"Content-Type": "application/json"}).json()


def check_cannot_delete(node, headers, code):
    """`headers` allow listing the collections and not deleting `docs`, which REST refuses with `code`."""
    client = node.client(headers=headers)
    assert client.delete("/collections/docs").code == code
    assert client.delete("/qdrant/collections/docs").status == 403
    assert client.post("/cypher", {"query": "CREATE ()"}).status == 403
    assert "errors" in graphql(client, 'mutation { deleteCollection(name: "docs") { success } }')
    mcp = Mcp(client)
    assert "list_collections" in mcp.tools() and "delete_collection" not in mcp.tools()
    with pytest.raises(McpError, match=code):
        mcp.ask("delete_collection", name="docs")
    with Connection(int(node.settings["qdrant.grpc_listen"].split(":")[1]), headers) as grpc:
        assert grpc.call("/qdrant.Collections/Delete", GRPC_DOCS).status == GRPC_PERMISSION_DENIED
        assert GRPC_DOCS in grpc.call("/qdrant.Collections/List", b"").message
    assert [one["name"] for one in client.ok("GET", "/collections")["collections"]] == ["docs"]
    assert client.ok("GET", "/qdrant/collections")["result"]["collections"] == [{"name": "docs"}]
    assert graphql(client, "{ collections { name } }") == {"data": {"collections": [{"name": "docs"}]}}
    assert "docs" in str(mcp.use("list_collections"))


def check_every_protocol_is_narrowed(node, headers):
    check_cannot_delete(node, headers | {PERMISSION: "READ_ONLY"}, "FORBIDDEN")
    check_cannot_delete(node, headers | {FUNCTIONS: "list_collections, graphql"}, "FUNCTION_NOT_ALLOWED")
