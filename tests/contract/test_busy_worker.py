"""Searches that are ready at the same time are read, done and answered side by side (ADR 0044)."""
import http.client
import json
import re

CONNECTIONS = 50


def gathered(client):
    return int(re.search(r"^waggle_jobs_gathered_total (\d+)", client.get("/metrics").text, re.M).group(1))


def test_each_gets_its_own_answer_and_one_that_is_alone_waits_for_nobody(make_node):
    node = make_node(settings={"server.threads": 1}).start()
    client = node.client()
    client.ok("POST", "/collections", {"name": "c", "dimension": 2, "metric": "euclidean"})
    client.ok("POST", "/collections/c/points", {"points": [{"id": str(n), "vector": [n, 1]} for n in range(CONNECTIONS)]})
    connections = [http.client.HTTPConnection("127.0.0.1", node.port, timeout=30) for _ in range(CONNECTIONS)]

    def ask(n):
        connections[n].request("POST", "/collections/c/search", json.dumps({"vector": [n, 1], "limit": 1}), {"Content-Type": "application/json"})

    def nearest(n):
        return json.load(connections[n].getresponse())["results"][0]["id"]
    for n in range(CONNECTIONS):
        ask(n)
        assert nearest(n) == str(n)
    assert gathered(client) == 0
    node.freeze()
    try:
        for n in range(CONNECTIONS):
            ask(n)
    finally:
        node.thaw()
    assert [nearest(n) for n in range(CONNECTIONS)] == [str(n) for n in range(CONNECTIONS)]
    assert gathered(client) >= CONNECTIONS / 2
