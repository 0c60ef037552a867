"""Damaged segments of a distributed collection, and `wagglectl scrub` across nodes."""

import json
import os

from operator_commands import wagglectl
from scrubbing import DOCS, change_year, count, put, segments, where
from spread_collections import make_spread


def test_remote_shards_verify_and_every_node_is_scrubbed(make_cluster):
    cluster = make_cluster(**{"cluster.groups": "3"})
    first, _, last = cluster.nodes
    client = first.client()
    make_spread(cluster, client, shards=3, dimension=16)
    put(client, range(300))
    assert [path for node in cluster.nodes for path in change_year(node, 7)]
    assert client.ok("POST", f"{DOCS}/vectors/delete_by_filter", where("year", 2024))["deleted"] == 0

    client.seal("docs")
    for node in cluster.nodes:
        for path in segments(node):
            os.truncate(path, 0)
    assert count(client, "year", 2025) == 300
    # A count may be answered from memory. A search reads every shard's file, which is then written again.
    found = client.ok("POST", f"{DOCS}/search", {"vector": [1] * 16, "limit": 300})["results"]
    assert [hit["payload"]["year"] for hit in found] == [2025] * 300

    client.seal("docs")
    damaged = {str(path) for node in cluster.nodes for n in range(20) for path in change_year(node, n)}
    done = wagglectl(first, "", "--output", "json", "scrub")
    assert done.returncode == 0, done
    nodes = json.loads(done.stdout)["nodes"]
    assert len(nodes) == 3
    assert damaged and damaged <= {found["file"] for node in nodes for found in node["scrub"]["findings"]}
    assert count(client, "year", 2025) == 300

    assert client.post("/cluster/scrub?node=99").status == 404
    last.stop()
    done = wagglectl(first, "", "scrub", "--no-wait")
    assert (done.returncode, done.stdout.count("started")) == (1, 2), done
