"""MCP of a cluster: any node serves any call, and knows every session."""
import json
import time

from embedding_server import DIMENSION, EmbeddingServer
from mcp_client import Mcp


def test_any_node_serves_any_call(make_cluster):
    cluster = make_cluster()
    one, two, three = (Mcp(node.client()) for node in cluster.nodes)
    two.use("create_collection", name="docs", dimension=2)
    three.use("insert_vectors", collection="docs", vectors=[{"id": "v", "vector": [1, 0]}])
    for mcp in (one, two, three):
        assert mcp.use("search", collection="docs", vector=[1, 0])["results"][0]["id"] == "v"
    sessions = [Mcp(node.client(), "2025-11-25") for node in cluster.nodes]
    sessions[0].open()
    for mcp in sessions[1:]:
        mcp.session = sessions[0].session
        assert mcp.call("ping") == {}


def test_streams_pass_through_any_node(make_cluster, tmp_path):
    file = tmp_path / "providers.json"
    with EmbeddingServer() as endpoint:
        file.write_text(json.dumps([{"name": "small", "url": endpoint.url, "model": "text-small", "dimension": DIMENSION, "batch_max": 1, "concurrency": 1}]))
        cluster = make_cluster(**{"embedding.providers_file": str(file)})
        cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "embedding_provider": "small"})
        endpoint.mode = "slow 0.1"
        texts = {"name": "batch_insert_texts", "arguments": {"collection_name": "docs", "texts": ["text"] * 50}, "_meta": {"progressToken": 1}}
        for node in cluster.nodes:
            mcp = Mcp(node.client())
            news = mcp.stream("subscriptions/listen", {"notifications": {"toolsListChanged": True}})
            assert news.next()["method"] == "notifications/subscriptions/acknowledged"
            calls = len(endpoint.calls)
            stream = mcp.stream("tools/call", texts)
            assert stream.next()["params"]["progress"] == 0
            assert stream.next()["params"]["progress"] == 1 and len(endpoint.calls) < calls + 10, "each comes when it is told"
            stream.close()
            calls = len(endpoint.calls)
            time.sleep(1)
            assert len(endpoint.calls) <= calls + 2, "who leaves one node has left the other"
            news.close()
        session = Mcp(cluster.nodes[1].client(), "2025-11-25")
        session.open()
        streams = [Mcp(node.client(), "2025-11-25") for node in cluster.nodes]
        for mcp in streams:
            mcp.session = session.session
            assert mcp.listen().status == 200
        last = Mcp(cluster.nodes[2].client()).stream("subscriptions/listen", {"notifications": {}})
        last.next()
        assert cluster.nodes[2].stop() == 0
        assert all("result" in message for message in last), "it ends, and is not cut off"
