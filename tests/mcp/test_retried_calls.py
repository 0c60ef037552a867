"""Generated ids derive from a write's stored fingerprint. If they change, a retry across an upgrade writes twice."""

CALLS = [
    ("insert_text", {"metadata": {"x": 1.50}, "text": "bée", "name": "texts"}),
    ("insert_texts", {"chunk_size": 512, "collection": "texts", "texts": ["wasp", {"text": "ant"}]}),
    ("insert_vectors", {"vectors": [{"vector": [0.10000000001, 1e-7]}], "collection": "vectors"}),
]
RELEASED_IDS = [
    "a46d14f1-a040-4f67-a0dc-1a7e804f459e",
    "317530c3-6dd2-414e-adee-c6233b2697d7",
    "7c334178-2c06-4103-93a9-a1626756490b",
]


def test_a_retry_has_the_released_fingerprint(mcp):
    for _ in range(2):
        ids = []
        for tool, arguments in CALLS:
            answer = mcp.send("tools/call", {"name": tool, "arguments": arguments}, **{"X-Waggle-Request-Id": "once"})
            done = answer.json()["result"]["structuredContent"]
            first = done.get("results", [done])[0]
            ids.append(first.get("id") or first["vector_ids"][0])
        assert ids == RELEASED_IDS
    assert mcp.use("get_database_stats")["total_vectors"] == 4
