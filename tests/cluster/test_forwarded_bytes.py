"""A node bounds the bodies that it forwards, for each tenant."""

import concurrent.futures
import json

from embedding_server import DIMENSION, EmbeddingServer
from mock_hub import bearer
from spread_collections import metric
from test_tenants_together import FAST


def embed_body(mib, **more):
    return json.dumps({"text": "bee", "model": "bm25", **more}).ljust(mib << 20)


def test_forwarded_bodies_have_a_share(company, tmp_path):
    """The pool has 32 MiB, of which one tenant may hold 21. A body counts twice."""
    with concurrent.futures.ThreadPoolExecutor(1) as threads, EmbeddingServer() as endpoint:
        provider = {"name": "slow", "url": endpoint.url, "model": "m", "dimension": DIMENSION, "timeout_ms": 30000}
        providers = tmp_path / "providers.json"
        providers.write_text(json.dumps([provider]))
        settings = {
            "cluster.groups": "1",
            "tenancy.memory_budget_mb": "256",
            "embedding.providers_file": str(providers),
        }
        world = company(**FAST, **settings, **{"cluster.election_timeout_ms": "3000"})
        cluster = world.cluster
        leader = cluster.leader()
        follower = next(node for node in cluster.nodes if node is not leader)
        holder, acme, birch = (follower.client(headers=bearer(world.keys[name])) for name in ("acme", "acme", "birch"))

        endpoint.mode = "slow 60"
        held = threads.submit(holder.post, "/embed", embed_body(10, model="slow"))
        cluster.wait_until(lambda: endpoint.calls or held.done())
        assert not held.done(), held.result()
        refusal = acme.post("/embed", embed_body(1), headers={"X-Request-Timeout-Ms": "2000"})
        assert (refusal.status, refusal.code) == (429, "CONCURRENCY_LIMIT")
        assert metric(cluster, 'waggle_http_memory_refusals_total{stage="forwarding"}') == 1
        acme.ok("POST", "/embed", embed_body(0))
        birch.ok("POST", "/embed", embed_body(1))

        endpoint.released.set()
        assert held.result().status == 200
        acme.ok("POST", "/embed", embed_body(1))
        cluster.wait_until(lambda: metric(cluster, 'waggle_memory_used_bytes{use="requests"}') == 0)
