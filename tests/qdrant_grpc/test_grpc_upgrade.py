"""gRPC calls and their retries while a cluster is upgraded from the earlier release."""

import pathlib

from cluster_nodes import Cluster
from earlier_release import BEFORE, needs_earlier_release
from grpc_examples import serialized
from grpc_nodes import OK, grpc_listener, grpc_port
from grpc_wire import Connection

pytestmark = needs_earlier_release
FAILED_PRECONDITION = 9
DOCS = "/qdrant/collections/docs"


def test_a_retry_is_never_applied_twice(make_node):
    cluster = Cluster(lambda settings: make_node(settings | grpc_listener(), program=pathlib.Path(BEFORE)), 3)
    cluster.nodes[0].client().ok("PUT", DOCS, {"vectors": {"size": 2, "distance": "Dot"}})
    points = {"points": [{"id": {"num": 1}, "vectors": {"vector": {"dense": {"data": [1, 2]}}}}]}
    writes = {"Upsert": points, "UpdateBatch": {"operations": [{"upsert": points}]}}

    def write(node, method, request_id):
        path = f"/qdrant.Points/{method}"
        with Connection(grpc_port(node)) as connection:
            message = serialized(path, {"collection_name": "docs", **writes[method]})
            return connection.call(path, message, {"x-waggle-request-id": f"{method}-{request_id}"}).status

    def count():
        return cluster.nodes[0].client().ok("POST", f"{DOCS}/points/count", {})["result"]["count"]

    def write_and_delete(node, request_id):
        assert ([write(node, method, request_id) for method in writes], count()) == ([OK, OK], 1)
        node.client().ok("POST", f"{DOCS}/points/delete", {"points": [1]})

    def retries(request_id):
        statuses = {(method, write(node, method, request_id)) for node in cluster.nodes for method in writes}
        assert count() == 0
        return statuses

    replayed = {("Upsert", OK), ("UpdateBatch", OK)}
    write_and_delete(cluster.nodes[0], "old")
    for number, node in enumerate(cluster.nodes):
        assert node.stop() == 0
        node.program = "tools/waggled/waggled"
        client = node.start().client()
        cluster.wait_until(lambda client=client: client.get(DOCS).status == 200)
        write_and_delete(node, number)
        assert retries("old") == retries(number) == replayed

    cluster.wait_until(lambda: client.post("/cluster/upgrade/finalize").status == 200)
    cluster.wait_until(lambda: retries("old") == {("Upsert", FAILED_PRECONDITION), ("UpdateBatch", OK)})
    write_and_delete(cluster.nodes[0], "new")
    assert retries("new") == replayed
