"""A collection's parsed schema counts against the memory budget."""

import re

from scripted_http import eventually


def test_a_schema_is_charged_until_its_collection_is_deleted(make_node):
    client = make_node().start().client()

    def charged():
        return float(re.search(r'^waggle_memory_used_bytes{use="indexes"} (\S+)', client.get("/metrics").text, re.M)[1])

    words = [f"w{n:059}" for n in range(1000)]
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "text_analysis": {"stop_words": words}})
    client.ok("POST", "/collections/docs/search", {"vector": [1, 1]})
    assert charged() >= sum(map(len, words))
    client.ok("DELETE", "/collections/docs")
    eventually(lambda: charged() == 0)
