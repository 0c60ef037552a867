"""A write that is under way while its group changes leader gets the answer that it would have got anyway."""

import threading
from concurrent.futures import ThreadPoolExecutor

from spread_collections import make_spread
from test_tenants_together import FAST


def transfer_leadership(cluster, tenant, node):
    operator = cluster.any()
    job = operator.post(f"/cluster/tenants/{tenant}/move", {"to": node, "with_shard": True}).json()["job_id"]
    cluster.wait_until(lambda: operator.ok("GET", f"/cluster/migrations/{job}")["state"] == "completed")


def test_a_quota_refusal_keeps_its_details(company):
    world = company(**FAST, **{"cluster.groups": 3, "quotas.defaults.vector_count": 5})
    cluster, done = world.cluster, threading.Event()
    cluster.rebalance()
    make_spread(cluster, world.client("acme"), shards=2)
    points = [{"id": n, "vector": [n, 1]} for n in range(6)]
    world.client("acme").ok("POST", "/collections/docs/points", {"points": points[:5]})

    def refusals():
        client, limits = world.client("acme"), set()
        while not done.is_set():
            answer = client.post("/collections/docs/points", {"points": points[5:]})
            assert answer.status == 503 or answer.code == "QUOTA_EXCEEDED", answer
            if answer.status == 429:
                limits.add(answer.json()["details"].get("limit"))
        return limits

    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(refusals) for _ in range(4)]
        try:
            for node in "123" * 3:
                transfer_leadership(cluster, world.users["acme"], node)
        finally:
            done.set()
    assert [writer.result() for writer in writers] == [{5}] * 4
