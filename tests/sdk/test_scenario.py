"""The scenario that every SDK runs: a tenant works on three nodes, and its leader is killed during a write."""

import itertools
from urllib.parse import quote

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from mock_hub import MockHub, bearer
from scripted_http import ScriptedServer, response

NAME = "bees & 100% hönig+"
PATH = f"/collections/{quote(NAME, safe='')}"
ODD_IDS = [".", "..", "a/b", "../x?y#z", "50%2F é+", 2**53 + 1, 2**64 - 1]
EVENTS = 120
BATCH_SIZE = 20


@pytest.fixture
def world(make_node):
    with MockHub() as hub:
        environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        settings = hub.settings(**{"hub.paths.get_quota": "", "cluster.groups": 2})
        operator = {"x-hivehub-service": INBOUND_SECRET}
        cluster = Cluster(lambda settings: make_node(settings, environment), 3, settings, headers=operator)
        world = World(hub, cluster.nodes[0])
        world.cluster = cluster
        yield world


def url_of(node):
    return f"http://127.0.0.1:{node.port}"


def where(key, value):
    return {"must": [{"key": key, "match": {"value": value}}]}


def ids_of(result):
    return [hit["id"] for hit in result["hits"]]


def stored(client, path):
    page = client.ok("GET", f"{path}/vectors?limit=1000")
    return {point["id"]: point for point in page["vectors"]}


def write_points(sdk, plain):
    named = {"imageSmall": {"dimension": 2, "metric": "dot"}, "key_words": {"type": "sparse"}}
    named["tokens"] = {"type": "multi", "dimension": 2}
    created = sdk.ok("create_collection", name=NAME, dimension=2, named_vectors=named, hnsw={"ef_search": 77})
    assert created["named_vectors"].keys() == named.keys()
    assert plain.ok("GET", PATH)["hnsw"]["ef_search"] == 77
    assert sdk.fails("Conflict", "create_collection", name=NAME)["code"] == "COLLECTION_ALREADY_EXISTS"

    points = [
        {"id": id, "vector": [1, n], "payload": {"isOdd": n % 2 == 1, "big_number": 2**63 - 1 - n}}
        for n, id in enumerate(ODD_IDS)
    ]
    assert sdk.ok("upsert", collection=NAME, points=points, batch_size=3)["ids"] == [str(id) for id in ODD_IDS]
    on_node = stored(plain, PATH)
    for point in points:
        for found in (on_node[str(point["id"])], sdk.ok("get", collection=NAME, id=point["id"])):
            assert (found["id"], found["vector"]) == (str(point["id"]), point["vector"])
            assert found["payload"] == point["payload"]

    vectors = {"imageSmall": [0.5, 2], "key_words": {"indices": [7, 90], "values": [0.5, 2]}}
    vectors["tokens"] = [[1, 0], [0, 1]]
    mixed = [{"id": "bad", "vector": [1]}, {"id": "named", "named_vectors": vectors}, {"id": " ", "vector": [1, 1]}]
    error = sdk.fails("Batch", "upsert", collection=NAME, points=mixed, batch_size=2)
    assert [(f["index"], f["code"]) for f in error["failures"]] == [(0, "DIMENSION_MISMATCH"), (2, "VALIDATION_ERROR")]
    assert error["partial"]["ids"] == [None, "named", None]
    found = sdk.ok("get", collection=NAME, id="named")
    assert found["vector"] is None
    assert found["named_vectors"] == vectors == stored(plain, PATH)["named"]["named_vectors"]

    change = {"collection": NAME, "id": "named", "payload": {"seen": 1}, "if_version": found["version"]}
    assert sdk.ok("update", **change)["payload"] == {"seen": 1}
    assert sdk.fails("Conflict", "update", **change)["code"] == "PRECONDITION_FAILED"


def write_texts(sdk, plain):
    long = " ".join(f"hive{n}" for n in range(60))
    texts = [
        {"id": "dance", "text": "Bees dance to share directions.", "payload": {"lang": "en"}},
        {"id": "long", "text": long},
    ]
    written = sdk.ok("upsert_points", collection="notes", points=texts, chunk_size=128, chunk_overlap=0)
    assert written["ids"] == ["dance", "long"]
    whole = sdk.ok("get", collection="notes", id="long")
    assert whole["payload"]["content"] == long and len(whole["chunk_ids"]) > 1
    assert stored(plain, "/collections/notes").keys() == {"dance", *whole["chunk_ids"]}


def write_the_graph(sdk):
    query = "CREATE (:Bee {name: $name})-[:VISITS]->(:Flower)"
    assert sdk.ok("cypher", query=query, params={"name": NAME})["counters"]["relationships_created"] == 1


def read_the_graph(sdk, world):
    query = "MATCH (b)-[:VISITS]->(f) RETURN b.name, labels(f)"
    reader = {"api_key": world.hub.key(world.users["acme"], "READ_ONLY")["key"]}
    assert sdk.ok("cypher", reader, query=query)["rows"] == [[NAME, ["Flower"]]]
    sdk.fails("PermissionDenied", "cypher", reader, query="CREATE ()")
    assert sdk.ok("cypher", {"api_key": world.keys["birch"]["key"]}, query=query)["rows"] == []


def write_while_the_leader_dies(sdk, world):
    """The leader commits the third batch and is killed before the SDK has the response."""
    cluster, key = world.cluster, world.keys["acme"]
    sdk.ok("create_collection", name="events", dimension=2)
    inserted_before = world.client("acme").ok("GET", "/hub/usage/statistics")["stats"]["vectors_inserted"]
    committed = {}

    def relay(request):
        headers = {name: value for name, value in request.headers.items() if name.lower() != "accept-encoding"}
        answer = None
        # Leaderships are balanced, so one can move at any time.
        while not answer or answer.status == 503:
            leader = cluster.leader_of(world.users["acme"])
            answer = leader.client().request(request.method, request.path, request.content, headers)
        if committed or request.body["points"][0]["payload"]["n"] < 2 * BATCH_SIZE:
            return response(answer.body, answer.status)
        committed.update(stored(leader.client(headers=bearer(key)), "/collections/events"))
        leader.kill9()
        raise ConnectionAbortedError

    with ScriptedServer(relay) as front:
        sdk.connect(front.url, *map(url_of, cluster.nodes), api_key=key["key"], retries=60)
        # Without ids, a batch that was applied twice would leave duplicates.
        points = [{"vector": [1, n], "payload": {"n": n}} for n in range(EVENTS)]
        ids = sdk.ok("upsert", collection="events", points=points, batch_size=BATCH_SIZE)["ids"]
    (dead,) = (node for node in cluster.nodes if not node.running)
    assert len(committed) == 3 * BATCH_SIZE
    cluster.leader()  # The dead node may have led group 0 too.
    for node in cluster.alive():
        plain = node.client(headers=bearer(key))
        cluster.wait_until(lambda plain=plain: plain.get("/collections/events").status == 200)
        events = stored(plain, "/collections/events")
        assert {id: point["payload"]["n"] for id, point in events.items()} == {id: n for n, id in enumerate(ids)}
        assert all(events[id]["version"] == point["version"] for id, point in committed.items())
    assert plain.ok("GET", "/hub/usage/statistics")["stats"]["vectors_inserted"] == inserted_before + EVENTS
    # A new client whose first endpoint is the dead node.
    sdk.connect(url_of(dead), *map(url_of, cluster.alive()), api_key=key["key"], retries=60)
    return plain


def search(sdk):
    odd = sdk.ok("query", collection=NAME, vector=[1, 0], filter=where("isOdd", True), limit=2, with_vector=True)
    assert [(hit["id"], hit["vector"]) for hit in odd["hits"]] == [("..", [1, 1]), ("../x?y#z", [1, 3])]
    assert ids_of(sdk.ok("query", collection=NAME, vector=[1, 0], limit=1, offset=2)) == ["a/b"]
    by_id = {"must": [{"has_id": [2**64 - 1]}]}
    assert ids_of(sdk.ok("query", collection=NAME, vector=[1, 0], filter=by_id)) == [str(2**64 - 1)]
    words = {"indices": [90], "values": [3]}
    for using, vector, score in [("imageSmall", [2, 1], 3), ("key_words", words, 6), ("tokens", [[1, 0], [0, 1]], 2)]:
        (hit,) = sdk.ok("query", collection=NAME, vector=vector, using=using)["hits"]
        assert (hit["id"], hit["score"]) == ("named", pytest.approx(score))

    assert ids_of(sdk.ok("query", collection="notes", text="dancing bees")) == ["dance"]
    english = sdk.ok("query", collection="notes", text="hive7 bees", filter=where("lang", "en"))
    assert ids_of(english) == ["dance"]
    hybrid = {"vector": [1, 0], "sparse": words, "sparse_using": "key_words", "limit": 2}
    assert set(ids_of(sdk.ok("query", collection=NAME, **hybrid))) == {".", "named"}

    # More queries than the node takes in one request.
    queries = [{"vector": [1, n % 3], "limit": 1} for n in range(102)]
    assert list(map(ids_of, sdk.ok("search_batch", collection=NAME, queries=queries))) == [["."], [".."], ["a/b"]] * 34
    error = sdk.fails("Batch", "search_batch", collection=NAME, queries=[*queries, {"vector": [1]}])
    assert [(failure["index"], failure["code"]) for failure in error["failures"]] == [(102, "DIMENSION_MISMATCH")]
    assert ids_of(error["results"][101]) == ["a/b"] and error["results"][102] is None


def page(sdk, plain):
    events = stored(plain, "/collections/events")
    scrolled = sdk.ok("scroll", collection="events", page_size=50, include_vectors=True)
    assert [(point["id"], point["vector"]) for point in scrolled] == [(id, p["vector"]) for id, p in events.items()]
    early = sdk.ok("scroll", collection="events", page_size=4, filter={"must": [{"key": "n", "range": {"lt": 10}}]})
    assert sorted(point["payload"]["n"] for point in early) == list(range(10))
    first = sdk.ok("page", collection="events", limit=EVENTS - 1)
    last = sdk.ok("page", collection="events", cursor=first["next_cursor"])
    assert [point["id"] for point in last["points"]] == list(events)[-1:] and last["next_cursor"] is None


def delete(sdk, plain):
    result = sdk.ok("delete", collection=NAME, ids=["..", "absent", 2**64 - 1])
    assert (result["ids"], result["missing"]) == (["..", None, str(2**64 - 1)], ["absent"])
    assert sdk.fails("NotFound", "get", collection=NAME, id="..")["code"] == "VECTOR_NOT_FOUND"
    assert sdk.ok("delete_by_filter", collection=NAME, filter=where("isOdd", True)) == 2
    answer = sdk.ok("request", method="DELETE", segments=["collections", NAME, "vectors", "a/b"])
    assert answer["status"] == 200 and answer["body"]["success"]
    assert stored(plain, PATH).keys() == {".", "50%2F é+", "named"}
    sdk.ok("delete", collection="notes", ids=["long"])
    assert stored(plain, "/collections/notes").keys() == {"dance"}
    sdk.ok("delete_collection", name="notes")
    assert plain.get("/collections/notes").status == 404


def stay_within_the_tenant(sdk, world, plain):
    assert [collection["name"] for collection in sdk.ok("list_collections")] == [NAME, "events"]
    assert sdk.ok("get_collection", name="events")["vector_count"] == EVENTS
    assert sdk.ok("usage")["total_vectors"] == sdk.ok("quota")["vectors"]["used"] == EVENTS + 3
    other = {"api_key": world.keys["birch"]["key"]}
    assert sdk.fails("NotFound", "get_collection", other, name="events")["code"] == "COLLECTION_NOT_FOUND"
    reader = {"api_key": world.hub.key(world.users["acme"], "READ_ONLY")["key"]}
    sdk.fails("PermissionDenied", "delete_collection", reader, name="events")
    sdk.fails("Authentication", "usage", {"api_key": "not-a-key"})

    operator = world.cluster.any()
    operator.ok("PUT", f"/hub/tenant/{world.users['acme']}/quota", {"limits": {"vector_count": EVENTS + 4}})
    world.cluster.wait_until(lambda: plain.ok("GET", "/hub/usage/quota")["quota"]["vectors"]["remaining"] == 1)
    points = [{"id": id, "vector": [1, 1]} for id in ("fits", "too many")]
    error = sdk.fails("QuotaExceeded", "upsert", collection="events", points=points, batch_size=1)
    assert error["partial"]["ids"] == ["fits", None] and not error["outcome_unknown"]
    assert len(stored(plain, "/collections/events")) == EVENTS + 1


def read_without_a_majority(sdk, world):
    query, replica = {"collection": NAME, "vector": [1, 0], "limit": 1}, {"consistency": "eventual"}
    for node, other in itertools.islice(itertools.cycle(itertools.permutations(world.cluster.alive())), 100):
        sdk.connect(url_of(node), api_key=world.keys["acme"]["key"], retries=60)
        if sdk.ok("query", replica, **query)["staleness_ms"] is not None:
            other.kill9()
            break
    assert len(world.cluster.alive()) == 1, "no replica reported its staleness"
    world.cluster.wait_until(lambda: "error" in sdk.step("query", {"retries": 0, "timeout": 0.3}, **query))
    assert ids_of(sdk.ok("query", replica, **query)) == ["."]


def test_scenario(sdk, world):
    sdk.connect(*map(url_of, world.cluster.nodes), api_key=world.keys["acme"]["key"], retries=60)
    write_points(sdk, world.client("acme"))
    write_texts(sdk, world.client("acme"))
    write_the_graph(sdk)
    plain = write_while_the_leader_dies(sdk, world)
    read_the_graph(sdk, world)
    search(sdk)
    page(sdk, plain)
    delete(sdk, plain)
    stay_within_the_tenant(sdk, world, plain)
    read_without_a_majority(sdk, world)
