"""Answers that come as events while a tool works, and streams that wait for news."""
import json
import os
import time

import pytest

from embedding_server import DIMENSION, EmbeddingServer
from mcp_client import STATELESS, Events, Mcp

BOTH = pytest.mark.parametrize("revision", [STATELESS, "2025-11-25"])


def eventually(check, seconds=20):
    until = time.monotonic() + seconds
    while not check():
        assert time.monotonic() < until, "it did not happen"
        time.sleep(0.02)


class Slow:
    """A node where each inserted text takes `mode` to embed, and an MCP client of it."""

    def __init__(self, make_node, tmp_path, endpoint, revision):
        file = tmp_path / "providers.json"
        file.write_text(json.dumps([{"name": "small", "url": endpoint.url, "model": "text-small", "dimension": DIMENSION, "timeout_ms": 10000, "batch_max": 1, "concurrency": 1}]))
        self.endpoint = endpoint
        self.node = make_node({"embedding.providers_file": str(file)}).start()
        self.client = self.node.client()
        self.client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "embedding_provider": "small"})
        self.mcp = Mcp(self.client, revision)
        if revision != STATELESS:
            self.mcp.open()

    def insert(self, texts, **meta):
        return self.mcp.stream("tools/call", {"name": "batch_insert_texts", "_meta": meta,
                                              "arguments": {"collection_name": "docs", "texts": [f"text {n}" for n in range(texts)]}})

    def count(self):
        return self.client.ok("GET", "/collections/docs")["vector_count"]


@pytest.fixture
def slow(make_node, tmp_path):
    with EmbeddingServer() as endpoint:
        yield lambda revision: Slow(make_node, tmp_path, endpoint, revision)


@BOTH
def test_a_tool_says_how_far_it_is(slow, revision):
    at = slow(revision)
    at.endpoint.mode = "slow 0.05"
    stream = at.insert(6, progressToken="mine")
    assert stream.headers["Content-Type"] == "text/event-stream" and stream.headers["X-Accel-Buffering"] == "no"
    *progress, last = stream
    assert all(p["method"] == "notifications/progress" and p["params"]["progressToken"] == "mine" for p in progress)
    assert [p["params"]["progress"] for p in progress] == list(range(6)) and progress[0]["params"]["total"] == 6
    assert last["result"]["isError"] is False and at.count() == 6
    assert (stream.last_id is None) == (revision == STATELESS)
    whole = at.insert(1)
    assert whole.headers["Content-Type"] == "application/json" and json.loads(whole.answer.read())["result"]["isError"] is False


@BOTH
def test_what_takes_long_becomes_a_stream(slow, revision):
    at = slow(revision)
    at.endpoint.mode = "slow 0.4"
    began = time.monotonic()
    stream = at.insert(4)
    assert stream.headers["Content-Type"] == "text/event-stream" and time.monotonic() - began < 1.5
    assert [message["result"]["isError"] for message in stream] == [False]


def test_a_lost_connection_loses_nothing(slow):
    at = slow("2025-11-25")
    at.endpoint.mode = "slow 0.2"
    stream = at.insert(8, progressToken=7)
    first = stream.next()
    stream.close()
    rest = at.mcp.listen(**{"Last-Event-ID": stream.last_id})
    assert rest.status == 200
    *progress, last = rest
    assert [p["params"]["progress"] for p in (first, *progress)] == list(range(8))
    assert last["result"]["isError"] is False and at.count() == 8
    again = list(at.mcp.listen(**{"Last-Event-ID": stream.last_id}))
    assert again == [*progress, last]
    assert list(at.mcp.listen(**{"Last-Event-ID": rest.last_id})) == []
    stranger = Mcp(at.client, "2025-11-25")
    stranger.open()
    for listener, id in ((stranger, stream.last_id), (at.mcp, "9-9"), (at.mcp, "x")):
        refused = listener.listen(**{"Last-Event-ID": id})
        assert refused.status == 400 and json.loads(refused.answer.read())["error"]["code"] == -32600


def test_a_cancelled_call_stops(slow):
    at = slow("2025-11-25")
    at.endpoint.mode = "slow 0.1"
    stream = at.insert(100, progressToken="t")
    stream.next()
    cancelled = {"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": next(at.mcp.ids) - 1}}
    headers = at.mcp.headers("notifications/cancelled", {})
    other = Mcp(at.client, "2025-11-25")
    other.open()
    assert at.client.post("/mcp", cancelled, headers={**headers, "Mcp-Session-Id": other.session}).status == 202
    assert stream.next()["method"] == "notifications/progress", "nobody else can stop it"
    assert at.client.post("/mcp", cancelled, headers=headers).status == 202
    assert all("result" not in message and "error" not in message for message in stream)
    assert len(at.endpoint.calls) < 50 and at.count() == 0


def test_closing_the_stream_stops_a_stateless_call(slow):
    at = slow(STATELESS)
    at.endpoint.mode = "slow 0.1"
    stream = at.insert(100, progressToken="t")
    stream.next()
    stream.close()
    calls = len(at.endpoint.calls)
    time.sleep(1)
    assert len(at.endpoint.calls) <= calls + 2 and at.count() == 0


def test_a_subscription(node):
    mcp = Mcp(node.client())
    stream = mcp.stream("subscriptions/listen", {"notifications": {"toolsListChanged": True, "promptsListChanged": True}})
    acknowledged = stream.next()
    about = {"io.modelcontextprotocol/subscriptionId": 1}
    assert acknowledged == {"jsonrpc": "2.0", "method": "notifications/subscriptions/acknowledged",
                            "params": {"_meta": about, "notifications": {"toolsListChanged": True}}}
    began = time.monotonic()
    assert node.stop() == 0 and time.monotonic() - began < 10, "a stream keeps no node from stopping"
    last = stream.next()
    assert last["id"] == 1 and last["result"]["resultType"] == "complete"
    assert last["result"]["_meta"].items() >= about.items() and stream.next() is None


def test_who_can_listen(make_node):
    node = make_node({"limits.max_streams_per_tenant": "2"}).start()
    client = node.client()
    mcp = Mcp(client, "2025-11-25")
    assert mcp.open()["capabilities"]["tools"] == {"listChanged": True}
    assert Mcp(client).call("server/discover")["capabilities"]["tools"] == {"listChanged": True}
    assert client.get("/mcp").status == 405, "without a session there is nothing to hear"
    assert mcp.listen(**{"MCP-Protocol-Version": STATELESS}).status == 405
    assert mcp.listen(Accept="application/json").status == 406
    assert Events(client, "GET", {"Mcp-Session-Id": "A" * 22}).status == 404
    assert client.request("HEAD", "/mcp", headers={"Mcp-Session-Id": mcp.session}).headers["Content-Type"] == "text/event-stream"
    first = mcp.listen()
    # A second stream of the same session would end the first, and free its place.
    other = Mcp(client, "2025-11-25")
    other.open()
    beside = other.listen()
    refused = mcp.listen()
    assert refused.status == 429 and json.loads(refused.answer.read())["error"]["code"] == -32008
    assert client.delete("/mcp", headers={"Mcp-Session-Id": other.session}).status == 204 and beside.next() is None
    eventually(lambda: "waggle_streams_open 1" in client.get("/metrics").text)
    second = mcp.listen()
    assert first.next() is None, "the newest stream is the one that hears"
    eventually(lambda: "waggle_streams_open 1" in client.get("/metrics").text)
    assert client.delete("/mcp", headers={"Mcp-Session-Id": mcp.session}).status == 204
    assert second.next() is None, "a stream ends with its session"


def test_a_client_that_takes_no_events_is_promised_none(node):
    asked = {"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2025-11-25", "capabilities": {}}}
    answer = node.client().post("/mcp", asked, headers={"Accept": "application/json"}).json()
    assert answer["result"]["capabilities"]["tools"] == {"listChanged": False}
    mcp = Mcp(node.client())
    assert mcp.send("subscriptions/listen", {"notifications": {}}, Accept="application/json").status == 406


def test_the_stream_that_was_asked_for_last_hears_whichever_thread_is_faster(make_node):
    node = make_node({"limits.max_streams_per_tenant": "1000"}).start()
    # On one core, a thread that has sent the head of an answer gives way to the client that waits for it.
    tasks = [int(task) for task in os.listdir(f"/proc/{node.process.pid}/task")]
    cores, pairs = os.sched_getaffinity(0), []
    try:
        for task in (0, *tasks):
            os.sched_setaffinity(task, {min(cores)})
        for task in tasks:
            os.sched_setscheduler(task, os.SCHED_IDLE, os.sched_param(0))
        for _ in range(80):
            mcp = Mcp(node.client(), "2025-11-25")
            mcp.open()
            pairs.append((mcp.listen(), mcp.listen()))
    finally:
        os.sched_setaffinity(0, cores)
    assert all(older.status == newer.status == 200 and older.next() is None for older, newer in pairs)
