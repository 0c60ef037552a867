"""A collection over several groups answers as one that is at home does: the same requests go to both, through one node after the other."""
import itertools
import json
import random
import time

import pytest

from qdrant_routes import Qdrant
from spread_collections import groups_of, make_spread, metric, points_of
from test_placement import on_two_of_three
from test_tenants_together import FAST
from mock_hub import bearer

WORDS = "amber birch cedar delta ember fjord grove heath inlet juniper kestrel larch".split()
# What a place or a moment decides. A shard numbers its own versions.
OWN = {"version", "duration_ms", "time", "operation_id", "timestamp", "processing_time_ms", "trace", "correlation_id", "next_cursor", "request_id"}
RED = {"must": [{"key": "colour", "match": {"value": "red"}}]}
NEAR = [0.3, -0.2, 0.9, 0.1]


def plain(value):
    if isinstance(value, dict):
        return {key: plain(one) for key, one in value.items() if key not in OWN}
    return [plain(one) for one in value] if isinstance(value, list) else value


class Twins:
    """`@` in a request stands for the collection."""

    def __init__(self, world):
        self.clients = itertools.cycle([node.client(headers=bearer(world.keys["acme"])) for node in world.cluster.nodes])

    def __call__(self, method, path, body=None, status=200, **headers):
        client, answers = next(self.clients), []
        for name in ("at_home", "far_off"):
            text = None if body is None else json.dumps(body).replace("@", name)
            answer = client.request(method, path.replace("@", name), text, {key: value + name for key, value in headers.items()})
            assert answer.status == status, (name, path, answer)
            answers.append(plain(json.loads(answer.text.replace(name, "@"))))
            if "matched" in answers[-1]:  # with a request id, which a node that passes it on adds, they are listed by shard
                answers[-1]["results"].sort(key=lambda item: item["id"])
        assert answers[0] == answers[1], (path, body)
        return answers[0]


@pytest.fixture
def twins(company):
    """No node has all shards."""
    world = on_two_of_three(company, **FAST)
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "at_home", "dimension": 4})
    assert len(set(make_spread(world.cluster, client, "far_off", 5, dimension=4))) == 3 and not groups_of(client, "at_home")
    both, rng = Twins(world), random.Random(1)
    both("POST", "/collections/@/points", {"points": [
        {"id": n if n % 2 else f"p{n}", "vector": [rng.uniform(-1, 1) for _ in range(4)],
         "sparse": {"indices": sorted(rng.sample(range(30), 3)), "values": [rng.random() for _ in range(3)]},
         "payload": {"n": n, "colour": rng.choice(["red", "green", "blue"]), "file_path": f"f{n % 7}", "content": " ".join(rng.choices(WORDS, k=rng.randint(2, 40)))}}
        for n in range(1, 400)]})
    both.world, both.client = world, client
    return both


def test_reads(twins):
    for more in ({}, {"filter": RED}, {"threshold": 0.9}, {"include_vectors": True, "limit": 70}, {"params": {"exact": True}}):
        assert twins("POST", "/collections/@/search", {"vector": NEAR, **more})["results"]
    for query in ("cedar", "amber fjord kestrel", '"birch cedar"', "jun* grove"):
        for more in ({}, {"filter": RED, "limit": 30, "include_vectors": True}):
            assert twins("POST", "/collections/@/search/text", {"query": query, **more})["results"], query
            assert twins("POST", "/collections/@/hybrid_search", {"query": query, "vector": NEAR, **more})["results"]
    assert not twins("POST", "/collections/@/search/text", {"query": "nowhere"})["results"]
    assert twins("POST", "/collections/@/hybrid_search", {"vector": NEAR, "query_sparse": {"indices": [3, 9], "values": [1, 2]}, "algorithm": "weighted"})["results"]
    assert twins("POST", "/collections/@/search/file", {"file_path": "f3"})["results"]
    assert twins("POST", "/collections/@/explain", {"vector": NEAR, "filter": RED})["results"]
    assert twins("POST", "/batch_search", {"collection": "@", "queries": [{"vector": NEAR}, {"vector": [1, 0, 0, 0]}, {"query": "larch"}, {"vector": [1]}]})["succeeded"] == 3
    assert twins("POST", "/multi_collection_search", {"collections": ["@"], "query": "heath"})["results"]
    assert twins("POST", "/intelligent_search", {"collections": ["@"], "query": "heath inlet"})["results"]
    twins("GET", "/collections/@/vectors/p10")
    twins("GET", "/collections/@/vectors/nobody", status=404)
    twins("POST", "/collections/@/search", {"vector": [1]}, status=400)
    for query in ("limit=7", "limit=50&offset=380", "limit=9&offset=3&filter=" + json.dumps(RED, separators=(",", ":")).replace('"', "%22")):
        assert twins("GET", "/collections/@/vectors?" + query)["vectors"]
    assert points_of(twins.client, "far_off") == points_of(twins.client, "at_home")
    assert metric(twins.world.cluster, 'waggle_shard_calls_total{result="remote"}') > 0


def test_qdrants_reads(twins):
    def ask(path, body):
        found = twins("POST", "/qdrant/collections/@/" + path, body)["result"]
        assert found and (not isinstance(found, dict) or all(found.get(key, True) for key in ("points", "hits", "groups", "count"))), (path, body)
        return found
    whole = {"with_payload": True, "with_vector": True}
    ask("points", {"ids": [5, "p8", 100000, 3], **whole})
    ask("points/count", {"filter": RED})
    ask("facet", {"key": "colour", "filter": {"must": [{"key": "n", "range": {"lt": 90}}]}})
    ask("points/scroll", {"limit": 9, "offset": ask("points/scroll", {"limit": 195, **whole})["next_page_offset"], "filter": RED})
    ask("points/scroll", {"limit": 9, "order_by": {"key": "n", "direction": "desc", "start_from": 300}})
    ask("points/search", {"vector": NEAR, "limit": 5, "offset": 2, **whole})
    ask("points/search/groups", {"vector": NEAR, "limit": 3, "group_by": "colour", "group_size": 2, **whole})
    for strategy in ("average_vector", "best_score", "sum_scores"):
        ask("points/recommend", {"positive": [5, "p8"], "negative": [7], "limit": 6, "strategy": strategy, "filter": RED})
    pair = {"positive": 5, "negative": "p8"}
    feedback = {"target": NEAR, "feedback": [{"example": 5, "score": 1}, {"example": 7, "score": 0.2}], "strategy": {"naive": {"a": 1, "b": 2, "c": 3}}}
    for query in ({"discover": {"target": NEAR, "context": pair}}, {"context": pair}, {"relevance_feedback": feedback}, {"nearest": NEAR, "mmr": {"candidates_limit": 40}}):
        ask("points/query", {"query": query, "limit": 6, "filter": RED})
    assert ask("points/search/matrix/pairs", {"sample": 50, "filter": {"must": [{"key": "n", "range": {"lt": 20}}]}})["pairs"]
    joined = ask("points/query/groups", {"query": NEAR, "group_by": "n", "limit": 20, "with_lookup": "@"})["groups"]
    assert {"lookup" in group for group in joined} == {True, False}
    near = {"query": NEAR, "limit": 30}
    ask("points/query", {"prefetch": near, "query": [1, 0, 0, 0], "limit": 5})
    ask("points/query", {"prefetch": [near, {"query": 9, "limit": 20}], "query": {"fusion": "rrf"}, "limit": 8, **whole})
    ask("points/query", {"prefetch": {"query": {"order_by": "n"}, "limit": 40}, "query": NEAR, "limit": 4})
    ask("points/query", {"filter": RED, "limit": 4})
    assert len(twins.client.ok("POST", "/qdrant/collections/far_off/points/query", {"query": {"sample": "random"}, "limit": 12})["result"]["points"]) == 12
    twins("PUT", "/qdrant/collections/@/index", {"field_name": "colour", "field_schema": "keyword"})
    told = twins.client.ok("GET", "/qdrant/collections/far_off")["result"]
    assert (told["points_count"], told["payload_schema"]["colour"]["points"]) == (399, 399)
    # The spellings of a UUID hash to different shards.
    uuid = "a50e8400-e29b-41d4-a716-4466554400ff"
    twins("POST", "/collections/@/points", {"points": [{"id": one, "vector": NEAR} for one in (uuid.upper(), uuid.replace("-", ""))]})
    twins("PUT", "/qdrant/collections/@/points", {"points": [{"id": uuid, "vector": NEAR, "payload": {"n": [-1, -2]}}]})
    assert len(ask("points", {"ids": [uuid, uuid.upper()]})) == 1 and ask("points/count", {}) == {"count": 400}
    assert [one["order_value"] for one in ask("points/scroll", {"order_by": "n", "limit": 3})["points"]] == [-2, -1, 1]
    ask("points/query", {"query": uuid, "limit": 4, "offset": 4})
    twins("POST", "/qdrant/collections/@/points/delete", {"points": [uuid]})
    assert ask("points/count", {}) == {"count": 399}


def test_remote_shards_use_the_qdrant_dialect_and_snapshots_restore_it(twins):
    def count(text):
        return twins("POST", "/qdrant/collections/@/points/count", {"filter": {"must": [{"key": "colour", "match": {"text": text}}]}})["result"]["count"]

    green = count("green")
    assert green > 0 and (count("ree"), count("GR")) == (green, 0)
    twins("PUT", "/qdrant/collections/@/index", {"field_name": "colour", "field_schema": {"type": "text", "tokenizer": "prefix"}})
    assert (count("ree"), count("GR")) == (0, green)
    snapshots = {name: twins.client.ok("POST", f"/collections/{name}/snapshot")["id"] for name in ("at_home", "far_off")}
    twins("DELETE", "/qdrant/collections/@/index/colour")
    assert count("GR") == 0
    for name, snapshot in snapshots.items():
        twins.client.ok("POST", f"/collections/{name}/snapshots/{snapshot}/restore")
    assert count("GR") == green


def test_writes(twins):
    client = twins.client
    snapshots = {name: client.ok("POST", f"/collections/{name}/snapshot") for name in ("at_home", "far_off")}
    assert snapshots["far_off"]["points"] == 399
    before = points_of(client, "far_off")
    again = {"points": [{"id": n, "vector": [n, 1, 2, 3]} for n in range(395, 420)]}
    for _ in range(2):
        twins("POST", "/collections/@/points", again, **{"X-Waggle-Request-Id": "once"})
    twins("POST", "/collections/@/points", {"points": [{"id": "other", "vector": NEAR}]}, status=409, **{"X-Waggle-Request-Id": "once"})
    twins("POST", "/insert", {"collection": "@", "id": "long", "text": " ".join(WORDS * 400), "auto_chunk": True})
    twins("PUT", "/collections/@/vectors/p10", {"payload": {"colour": "red", "n": -1}})
    twins("PUT", "/collections/@/vectors/p10", {"vector": NEAR, "if_version": 1 << 50}, status=412)
    twins("POST", "/batch_update", {"collection": "@", "updates": [{"id": id, "text": "new words"} for id in ("p12", "nobody", 13, "p14")]})
    twins("POST", "/batch_delete", {"collection": "@", "ids": ["p20", "nobody", 21, "p22"]})
    twins("DELETE", "/collections/@/vectors/p30")
    twins("DELETE", "/collections/@/vectors/p30", status=404)
    assert twins("POST", "/collections/@/vectors/bulk_update_metadata", {"filter": RED, "patch": {"seen": True}})["updated"] > 50
    assert twins("POST", "/collections/@/vectors/delete_by_filter", {"filter": {"must": [{"key": "n", "range": {"gt": 350}}]}})["deleted"] > 40
    twins("POST", "/qdrant/collections/@/points/payload", {"payload": {"tag": 1}, "filter": RED})
    twins("POST", "/qdrant/collections/@/points/delete", {"points": [1, 3, "p4"]})
    for name in ("at_home", "far_off"):
        client.ok("POST", "/collections", {"name": name + "2", "dimension": 4})
    assert twins("POST", "/collections/@/vectors/move", {"destination": "@2", "ids": ["p40", "nobody", 41, "p42"]})["moved"] == 3
    assert twins("POST", "/collections/@2/vectors/copy", {"destination": "@", "ids": ["p40", 41]})["copied"] == 2
    for name in ("", "2"):
        assert points_of(client, "far_off" + name) == points_of(client, "at_home" + name) != before
    listed = {c["name"]: c for c in client.ok("GET", "/collections")["collections"]}
    for told in (listed["far_off"], client.ok("GET", "/collections/far_off")):
        assert all(told[key] == listed["at_home"][key] for key in ("vector_count", "document_count")) and told["size"]["payload"] == listed["at_home"]["size"]["payload"]
    assert client.post("/collections/far_off/snapshots/none/restore").code == "SNAPSHOT_NOT_FOUND"
    for name, made in snapshots.items():
        client.ok("POST", f"/collections/{name}/snapshots/{made['id']}/restore")
    assert points_of(client, "far_off") == before
    assert twins("DELETE", "/collections/@")["vectors_deleted"] == 399
    client.ok("POST", f"/collections/far_off/snapshots/{snapshots['far_off']['id']}/restore")
    assert points_of(client, "far_off") == before
    client.ok("DELETE", "/collections/far_off")
    for name, made in snapshots.items():
        client.ok("DELETE", f"/collections/{name}/snapshots/{made['id']}")
    for name in ("at_home2", "far_off2"):
        client.ok("DELETE", f"/collections/{name}")
    used = client.ok("GET", "/cluster/usage")
    assert (used["vectors"], used["storage"]["used_bytes"]) == (0, 0), used


def test_settings_reach_the_shards(twins):
    client, cluster = twins.client, twins.world.cluster
    client.ok("POST", "/collections/far_off/rename", {"new_name": "renamed"})
    client.seal("renamed")
    assert client.ok("POST", "/collections/renamed/reencode", {"target_encoding": "sq8"})["state"] == "running"
    cluster.wait_until(lambda: client.ok("POST", "/collections/renamed/reencode", {"target_encoding": "sq8"})["state"] == "completed")
    assert points_of(client, "renamed") == points_of(client, "at_home")
    assert len(client.ok("POST", "/collections/renamed/search", {"vector": NEAR, "include_vectors": True})["results"][0]["vector"]) == 4
    client.ok("POST", "/collections/renamed/ttl", {"ttl_secs": 2})
    client.ok("POST", "/collections/renamed/points", {"points": [{"id": f"brief{n}", "vector": NEAR} for n in range(20)]})
    assert client.ok("GET", "/cluster/usage")["vectors"] == 2 * 399 + 20
    time.sleep(2)
    assert client.ok("GET", "/collections/renamed")["vector_count"] == 399 and client.get("/collections/renamed/vectors/brief1").status == 404
    cluster.wait_until(lambda: client.ok("GET", "/cluster/usage")["vectors"] == 2 * 399)


def test_declared_indexes_reach_the_shards(twins):
    """Nobody filters, so only a declaration makes the indexes grow."""
    client, cluster, rows = twins.client, twins.world.cluster, 1000
    qdrant = Qdrant(client)

    def index_bytes():
        assert client.ok("POST", "/collections/far_off/search", {"vector": NEAR})["results"]
        client.seal("far_off")
        return client.ok("GET", "/collections/far_off")["size"]["index_bytes"]

    client.ok("POST", "/collections/far_off/points", {"points": [{"id": 1000 + n, "vector": NEAR, "payload": {"serial": f"bee-{n:020}"}} for n in range(rows)]})
    without = index_bytes()
    qdrant.ok("PUT", "/collections/far_off/index", {"field_name": "serial", "field_schema": "keyword"})
    cluster.wait_until(lambda: index_bytes() > without + 24 * rows)
    qdrant.ok("DELETE", "/collections/far_off/index/serial")
    cluster.wait_until(lambda: index_bytes() == without)


def test_a_write_that_no_log_would_take_is_refused(company):
    """All chunks of a text go to one shard: 300 MB."""
    world = on_two_of_three(company, **FAST)
    client = world.client("acme")
    make_spread(world.cluster, client, "far_off", 5, dimension=65_536, embedding_provider="bm25")
    text = {"collection": "far_off", "id": "t", "text": "bee " * 6400, "chunk_size": 64, "chunk_overlap": 0, "metadata": {"m": "a" * 500_000}}
    assert client.post("/insert", text).code == "PAYLOAD_TOO_LARGE"
    client.ok("POST", "/insert", {**text, "text": "bee"})
    assert client.ok("GET", "/collections/far_off")["vector_count"] == 1
