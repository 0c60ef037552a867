"""Staged writes on three nodes: through a failover, and in a distributed collection."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from client import Disconnected
from spread_collections import make_spread, metric, points_of

POINTS = "/collections/docs/points"
STAGING = {"durability.stage_writes": "always"}


def batch(mark):
    return {"points": [{"id": n, "vector": [n, 1], "payload": {"mark": mark}} for n in range(4000)]}


def test_a_retry_after_a_failover_writes_once(make_cluster):
    cluster = make_cluster(**STAGING, **{"cluster.groups": 1})
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    began = time.monotonic()
    cluster.any().ok("POST", POINTS, batch(0))
    seconds = time.monotonic() - began

    def write(client, mark):
        with contextlib.suppress(Disconnected):
            return client.post(POINTS, batch(mark), headers={"X-Waggle-Request-Id": f"write-{mark}"}).status == 200

    for mark in (1, 2):
        leader = cluster.leader()
        with ThreadPoolExecutor() as pool:
            pool.submit(write, leader.client(), mark)
            time.sleep(seconds * (0.2 + 0.3 * mark))
            leader.kill9()
        page = cluster.leader().client().ok("GET", "/collections/docs/vectors?limit=1000")["vectors"]
        assert len({point["payload"]["mark"] for point in page}) == 1
        cluster.wait_until(lambda mark=mark: write(cluster.any(), mark))
        leader.start()
        stored = cluster.all_agree("docs").values()
        assert {payload["mark"] for _, payload, _ in stored} == {mark}
        assert max(version for _, _, version in stored) == 4000 * (mark + 1)


def test_a_write_that_outlasts_its_deadline_goes_on(make_cluster):
    cluster = make_cluster(**STAGING, **{"cluster.groups": 1})
    client = cluster.leader().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    followers = [node for node in cluster.nodes if node is not cluster.leader()]
    once = {"X-Waggle-Request-Id": "once"}
    for attempt in range(30):
        answer = client.post(POINTS, batch(1), headers={**once, "X-Request-Timeout-Ms": str(int(5 * 1.3**attempt))})
        if metric(cluster, "waggle_staged_writes_total") > 0:
            break
    assert answer.status == 504, answer
    cluster.wait_until(lambda: len(points_of(followers[0].client())) == 4000)
    assert client.ok("POST", POINTS, batch(1), once)["inserted"] == 4000
    assert max(version for _, _, version in cluster.all_agree("docs").values()) == 4000


def test_a_distributed_collection(company):
    world = company(**STAGING, **{"cluster.groups": 4, "quotas.defaults.vector_count": 100_000})
    client = world.client("acme")
    make_spread(world.cluster, client, shards=2)
    for mark in (1, 2):
        client.ok("POST", POINTS, batch(mark))
        assert [payload["mark"] for _, payload in points_of(client).values()] == 4000 * [mark]
    assert metric(world.cluster, "waggle_staged_writes_total") >= 4
    assert client.ok("GET", "/cluster/usage")["vectors"] == 4000
