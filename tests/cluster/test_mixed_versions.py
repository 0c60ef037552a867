"""A node and a cluster of an earlier build go on with this one. `./waggle upgrade REVISION` builds that one and runs this; the check doesn't."""
import pathlib
import time

import pytest

import shared_vectors
from cluster_nodes import Cluster
from disk_usage import stored_bytes
from earlier_release import BEFORE, is_first_release, needs_earlier_release
from mock_hub import bearer
from node import NodeFailed
from spread_collections import groups_of, make_spread, metric, points_of
from test_placement import SHARDS, Writers
from test_shards import spread
from test_tenant_moves import assert_alike
from tools.dev.version import project_version

pytestmark = needs_earlier_release


@pytest.fixture
def from_first_release():
    """For tests of what waits for a node of 0.1.0."""
    if not is_first_release():
        pytest.skip("the earlier build has this feature already")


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
    # This build stages the retry, and must discard it for the earlier build's outcome.
    assert client.ok(*delete)["results"] == deleted
    client.ok("DELETE", f"{docs}/snapshots/{snapshot}")
    assert client.ok("GET", f"{docs}/snapshots")["total"] == 0
    assert points_of(client) == before
    assert client.ok("POST", f"/qdrant{docs}/points/count", most)["result"]["count"] == 11_500


def test_filters_and_snapshots_of_a_distributed_collection_during_an_upgrade(from_first_release, company):
    world = company(program=pathlib.Path(BEFORE), **{"cluster.groups": SHARDS})
    cluster, points = world.cluster, "/qdrant/collections/docs/points"
    make_spread(cluster, world.client("acme"), "docs", 5, dimension=2)
    world.client("acme").ok("PUT", points, {"points": [{"id": n, "vector": [n, 1], "payload": {"t": "Clover"}} for n in range(50)]})

    def count(node):
        answer = node.client(headers=bearer(world.keys["acme"])).post(points + "/count", {"filter": {"must": [{"key": "t", "match": {"text": "love"}}]}})
        assert answer.status in (200, 503), answer
        return answer.json()["result"]["count"] if answer.status == 200 else None

    for node in cluster.nodes:
        # While one node is old, no shard matches substrings and every node can apply a snapshot.
        cluster.wait_until(lambda: all(count(one) == 0 for one in cluster.nodes))
        cluster.wait_until(lambda: world.client("acme").post("/collections/docs/snapshot").status == 200)
        replace(node)
    finalize(cluster.any())
    cluster.wait_until(lambda: all(count(one) == 50 for one in cluster.nodes))


def test_added_groups_and_resharding_wait_for_the_last_old_node(from_first_release, company):
    world = company(program=pathlib.Path(BEFORE), **{"cluster.groups": 3, "limits.shard_split_points": 1000, "quotas.defaults.vector_count": 10000,
                                                     **{f"rate_limiting.default_requests_per_{t}": "1000000" for t in ("minute", "hour", "day")}})
    cluster = world.cluster
    cluster.rebalance()  # an old node is `active` before it votes in every group
    make_spread(cluster, world.client("acme"), shards=2)
    for first in range(0, 2100, 700):
        world.client("acme").ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]} for n in range(first, first + 700)]})
    for node in cluster.nodes[:2]:
        replace(node)
    # New nodes lead every group, so only the protocol version holds them back.
    operator, client = cluster.any(), world.client("acme")
    cluster.wait_until(lambda: operator.post("/cluster/nodes/3/drain").json().get("status") == "removable")
    cluster.wait_until(lambda: "Node 3 has an older version" in operator.post("/cluster/groups", {"total": 4}).text)
    time.sleep(3)  # a split would begin within a second
    assert len(groups_of(client)) == 2 and "3" not in cluster.shards()
    assert metric(cluster, 'waggle_collections_spread_total{result="failed"}') == 0

    replace(cluster.nodes[2])
    finalize(operator)
    cluster.wait_until(lambda: operator.post("/cluster/nodes/3/undrain").status == 200)
    cluster.wait_until(lambda: len(groups_of(client)) == 4, 120)
    operator.ok("POST", "/cluster/groups", {"total": 4})
    cluster.wait_until(lambda: "3" in cluster.shards())
    assert len(points_of(client)) == 2100


def test_named_vectors_wait_for_the_last_old_node(from_first_release, company):
    world = company(program=pathlib.Path(BEFORE))
    cluster = world.cluster
    cluster.rebalance()
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for node in cluster.nodes[:2]:
        replace(node)
    operator, client = cluster.any(), world.client("acme")
    cluster.wait_until(lambda: operator.post("/cluster/nodes/3/drain").json().get("status") == "removable")
    asked = [("PUT", "/qdrant/collections/words", {"sparse_vectors": {"s": {}}}),
             ("PUT", "/qdrant/collections/docs/points", {"points": [{"id": 1, "vector": [1, 2]}], "update_mode": "insert_only"}),
             ("PUT", "/qdrant/collections/docs/points", {"points": [{"id": 2, "vector": {}}]}),
             ("PUT", "/qdrant/collections/docs/vectors/s", {"sparse": {}})]
    assert [client.request(*one).code for one in asked] == ["CONFLICT"] * len(asked)
    replace(cluster.nodes[2])
    finalize(operator)
    for one in asked:
        cluster.wait_until(lambda one=one: client.request(*one).status == 200)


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


def test_either_release_joins_until_the_upgrade_is_finalized(make_cluster):
    old = {"program": pathlib.Path(BEFORE)}
    cluster = make_cluster(2, each=[old, {}, old, old], **{"cluster.groups": 1})
    operator = cluster.nodes[1].client()
    cluster.wait_until(lambda: operator.ok("POST", "/cluster/upgrade/hold")["rollback_to"] == ("0.1.0" if is_first_release() else "0.2.0"))
    replace(cluster.nodes[0])
    cluster.wait_until(lambda: operator.ok("GET", "/cluster/upgrade")["state"] == "pending")
    third = cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    replace(third)
    finalize(operator)
    with pytest.raises(NodeFailed, match="newer version"):
        cluster.add(cluster.token())
