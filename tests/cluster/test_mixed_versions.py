"""A node and a cluster of an earlier build go on with this one. `./waggle upgrade REVISION` builds that one and runs this; the check doesn't."""
import pathlib
import time

import pytest

import shared_vectors
from cluster_nodes import Cluster
from disk_usage import stored_bytes
from earlier_release import BEFORE, PREVIOUS_RELEASE, needs_earlier_release, needs_previous_release
from node import NodeFailed
from spread_collections import points_of
from test_placement import SHARDS, Writers
from test_shards import spread
from test_tenant_moves import assert_alike
from tools.dev.version import project_version

pytestmark = needs_earlier_release


def replace(node, **more):
    """As docs/operations/cluster.md says, on the node's machine."""
    assert node.stop() == 0
    node.program = "tools/waggled/waggled"
    node.settings |= more
    node.start()


def finalize(operator):
    Cluster.wait_until(lambda: operator.post("/cluster/upgrade/finalize").status == 200)


def test_a_nodes_data_open(make_node):
    node = make_node(program=pathlib.Path(BEFORE))
    client = node.start().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean", "description": "of before"})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1], "payload": {"n": n, "text": f"word{n}"}} for n in range(3000)]})
    client.ok("POST", "/collections/docs/snapshot")
    client.ok("DELETE", "/collections/docs/vectors/7")

    def seen():
        client = node.client()
        vectors = client.ok("GET", "/collections/docs/vectors?limit=1000")
        found = client.ok("POST", "/collections/docs/search", {"vector": [1500, 1], "limit": 20, "filter": {"must": [{"key": "n", "range": {"gte": 5}}]}})
        described = client.ok("GET", "/collections/docs")
        return vectors["vectors"], vectors["total"], [(r["id"], r["score"], r["payload"]) for r in found["results"]], {
            key: described[key] for key in ("name", "dimension", "metric", "description", "vector_count", "created_at")}
    before = seen()
    replace(node)
    assert seen() == before
    snapshot = node.client().ok("GET", "/collections/docs/snapshots")["snapshots"][0]["id"]
    node.client().ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert node.client().ok("GET", "/collections/docs")["vector_count"] == 3000


@pytest.mark.parametrize("distance", ["euclidean", "cosine"])
@pytest.mark.parametrize("quantization", ["none", "sq8", "binary"])
def test_vectors_of_the_earlier_build_are_stored_once_without_a_request(make_node, distance, quantization):
    node, docs = make_node(program=pathlib.Path(BEFORE)), "/collections/docs"
    client = node.start().client()
    index = {"metric": distance, "quantization": {"type": quantization}, "hnsw": {"m": 4, "ef_construction": 16}}
    client.ok("POST", "/collections", {"name": "docs", "dimension": shared_vectors.DIMENSION, **index})

    def write(rows):
        points = [{"id": n, "vector": row.tolist(), "payload": {"n": n}} for n, row in rows.items()]
        for first in range(0, len(points), 300):
            client.ok("POST", f"{docs}/points", {"points": points[first : first + 300]})

    write(shared_vectors.random_rows())
    client.seal("docs")
    write(shared_vectors.random_rows(2, 20))  # the segment file keeps their old vectors
    client.ok("DELETE", f"{docs}/vectors/77")
    before = points_of(client)
    assert len(before) == shared_vectors.ROWS - 1
    replace(node)
    finalize(node.client())
    Cluster.wait_until(lambda: stored_bytes(node) < 1.4 * shared_vectors.RAW_BYTES, 120)
    node.kill9()
    assert points_of(node.start().client()) == before


def test_a_large_snapshot_of_the_earlier_build_is_restored_in_steps_and_deleted(make_node):
    node, docs = make_node(program=pathlib.Path(BEFORE)), "/collections/docs"
    client = node.start().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": {"shard_count": 2}})
    for first in range(0, 12_000, 2000):
        client.ok("POST", f"{docs}/points", {"points": [{"id": n, "vector": [n, 1], "payload": {"n": n}} for n in range(first, first + 2000)]})
    before, snapshot = points_of(client), client.ok("POST", f"{docs}/snapshot")["id"]
    most = {"filter": {"must": [{"key": "n", "range": {"gte": 500}}]}}
    delete = ("POST", f"{docs}/vectors/delete_by_filter", most, {"X-Waggle-Request-Id": "once"})
    deleted = client.ok(*delete)["results"]
    client.ok("POST", f"{docs}/points", {"points": [{"id": n, "vector": [1, 2]} for n in (7, "late")]})
    replace(node)
    client = node.client()
    finalize(client)
    client.ok("POST", f"{docs}/snapshots/{snapshot}/restore")
    # The retry gets the earlier build's outcome.
    assert client.ok(*delete)["results"] == deleted
    client.ok("DELETE", f"{docs}/snapshots/{snapshot}")
    assert client.ok("GET", f"{docs}/snapshots")["total"] == 0
    assert points_of(client) == before
    assert client.ok("POST", f"/qdrant{docs}/points/count", most)["result"]["count"] == 11_500


@needs_previous_release
def test_a_cluster_is_upgraded_and_nobody_notices(company):
    world = company(program=pathlib.Path(BEFORE), **{"cluster.groups": SHARDS,
                                                     **{f"rate_limiting.default_requests_per_{t}": "1000000" for t in ("minute", "hour", "day")}})
    cluster = world.cluster
    spread(world, 4)
    for name in world.keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for number, node in enumerate(cluster.nodes, 1):
        others = [n for n in cluster.nodes if n is not node]
        operator = others[0].client(headers=cluster.headers)
        writers = Writers(world, others)
        writers.acked = {name: world.client(name).ok("GET", "/collections/docs")["vector_count"] for name in world.keys}
        with writers:
            cluster.wait_until(lambda: operator.ok("POST", f"/cluster/nodes/{number}/drain")["status"] == "removable")
            replace(node, **{"cluster.compare_after_seconds": "2"})
            cluster.wait_until(lambda: node.client(headers=cluster.headers).get("/readyz").status == 200)
            # An earlier build says 409 when the node writes its new version down in the same moment.
            cluster.wait_until(lambda: operator.post(f"/cluster/nodes/{number}/undrain").status == 200)
            time.sleep(1)
        assert not writers.failed, (number, writers.failed[:3])
        cluster.wait_until(lambda: len(cluster.voters()) == 3)
        writers.nodes = cluster.nodes
        writers.check()
    cluster.wait_until(lambda: {n["metadata"]["version"] for n in cluster.any().ok("GET", "/cluster/nodes")["nodes"]} == {project_version()})
    # What the two builds made of the same writes is the same.
    lines = []
    cluster.wait_until(lambda: all(line["compared_at"] for line in lines) and lines or lines.clear() or lines.extend(
        cluster.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]))
    assert not any(line["differs"] for line in lines), lines


@needs_previous_release
def test_request_ids_hold_through_an_upgrade(company):
    world = company(program=pathlib.Path(BEFORE), **{"cluster.compare_after_seconds": "2"})
    for step, node in enumerate([None, *world.cluster.nodes]):
        if node:
            replace(node)
        if node is world.cluster.nodes[-1]:
            finalize(world.cluster.any())
        for n in range(step + 1):  # without its id, a repeated creation is a conflict
            create = ("/collections", {"name": f"c{n}", "dimension": 2})
            world.cluster.wait_until(lambda: world.client("acme").post(*create, headers={"X-Waggle-Request-Id": f"c{n}"}).status < 300)
        assert_alike(world.cluster)


@needs_previous_release
def test_either_release_joins_until_the_upgrade_is_finalized(make_cluster):
    old = {"program": pathlib.Path(BEFORE)}
    cluster = make_cluster(2, each=[old, {}, old, old], **{"cluster.groups": 1})
    operator = cluster.nodes[1].client()
    cluster.wait_until(lambda: operator.ok("POST", "/cluster/upgrade/hold")["rollback_to"] == PREVIOUS_RELEASE)
    replace(cluster.nodes[0])
    cluster.wait_until(lambda: operator.ok("GET", "/cluster/upgrade")["state"] == "pending")
    third = cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    replace(third)
    finalize(operator)
    with pytest.raises(NodeFailed, match="newer version"):
        cluster.add(cluster.token())
