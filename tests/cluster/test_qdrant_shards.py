"""Documents, shards and snapshot checksums of a distributed collection, through a follower."""

import hashlib

from qdrant_routes import Qdrant
from spread_collections import groups_of

DOCS = "/collections/docs"


def test_a_distributed_collection(make_cluster):
    cluster = make_cluster(**{"cluster.groups": 3})
    api = Qdrant(next(node for node in cluster.nodes if cluster.role(node) == "follower").client())
    api.collection(shard_number=2, sparse_vectors={"words": {"modifier": "idf"}})
    cluster.wait_until(lambda: groups_of(api.client))
    api.upsert(*((n, {"words": {"text": f"bee {n}", "model": "Qdrant/bm25"}}) for n in range(20)))
    assert api.ids("query", {"query": {"text": "17 bees", "model": "Qdrant/bm25"}, "using": "words"})[0] == 17

    def replicas():
        shown = api.ok("GET", f"{DOCS}/cluster")
        listed = shown["local_shards"] + shown["remote_shards"]
        return sorted((one["shard_id"], one.get("peer_id", shown["peer_id"]), one["state"]) for one in listed)

    peers = sorted(int(peer) for peer in api.ok("GET", "/cluster")["peers"])
    cluster.wait_until(lambda: replicas() == [(shard, peer, "Active") for shard in (0, 1) for peer in peers])
    assert sum(one["points_count"] for one in api.ok("GET", f"{DOCS}/cluster")["local_shards"]) == 20
    made = api.ok("POST", f"{DOCS}/snapshots")
    assert made["checksum"] == hashlib.sha256(api.request("GET", f"{DOCS}/snapshots/{made['name']}").body).hexdigest()
