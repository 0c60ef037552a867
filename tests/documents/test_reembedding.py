"""A collection is embedded anew beside searches and writes, and keeps all but its vectors."""

import itertools
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster_nodes import Cluster
from document_library import Library, SwitchedModel, prose
from embedding_server import embedding
from importing import Importer, jsonl
from model_server import providers_setting
from scripted_http import eventually
from spread_collections import groups_of

LARGE = {"embedding_provider": "large"}


class OtherModel(SwitchedModel):
    """Its vectors differ from those of `small`, in the same dimension."""

    def answer(self, path, body):
        status, answer = super().answer(path, body)
        for item in answer.get("data", []):
            item["embedding"].reverse()
        return status, answer


def large_vector(text):
    return embedding("passage: " + text)[::-1]


@pytest.fixture
def large():
    with OtherModel() as server:
        yield server


@pytest.fixture
def providers(model, large, tmp_path):
    other = large.embedder(name="large", model="text-large", chunk_size=800, document_prefix="passage: ")
    return lambda: providers_setting(tmp_path, model.embedder(chunk_size=400), other)


def stored(docs):
    found = []
    while page := docs.client.ok("GET", f"{docs.path}/vectors?limit=500&offset={len(found)}")["vectors"]:
        found += page
    return {one["id"]: one for one in found}


def upsert(docs, points):
    docs.client.ok("POST", f"{docs.path}/points", {"points": points})


def check_vectors(docs):
    """Of points without headings."""
    for id_, one in stored(docs).items():
        assert one["vector"] == large_vector(one["payload"]["content"]), id_


def names(client):
    return [one["name"] for one in client.ok("GET", "/collections")["collections"]]


def test_everything_but_the_vectors_stays(node, large):
    client = node.client()
    settings = {"description": "hives", "text_analysis": {"language": "german"}, "sharding": {"shard_count": 3}}
    docs = Library(client).create(named_vectors={"v": {"dimension": 2}}, dimension=64, **settings)
    client.ok("PUT", "/qdrant/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    alias = {"create_alias": {"collection_name": "docs", "alias_name": "current"}}
    client.ok("POST", "/qdrant/collections/aliases", {"actions": [alias]})
    own = {"id": 7, "vector": embedding("x"), "text": "own", "named_vectors": {"v": [1, 2]}}
    own["sparse"] = {"indices": [3], "values": [2]}
    upsert(docs, [own, {"id": "long", "text": prose(9)}, {"id": "brief", "text": "soon gone", "payload": {"n": 1}}])
    client.ok("PATCH", f"{docs.path}/vectors/brief/expiry", {"expires_at": int(time.time() + 3600) * 1000})
    docs.put("edited", prose(9, 1))
    docs.wait()
    client.ok("POST", "/qdrant/collections/docs/points/payload", {"points": ["edited#1"], "payload": {"n": 2}})

    def state():
        info = client.ok("GET", "/collections/current")
        kept = ("collection_id", "created_at", "description", "text_analysis", "named_vectors", "vector_count")
        points = {id_: {**one, "vector": 0, "data": 0, "version": 0} for id_, one in stored(docs).items()}
        scroll = client.ok("POST", "/qdrant/collections/docs/points/scroll", {"limit": 100})["result"]
        indexes = client.ok("GET", "/qdrant/collections/docs")["result"]["payload_schema"]
        return [info[name] for name in kept], info["sharding"]["shard_count"], points, scroll, list(indexes)

    before = state()
    docs.reembed("large")
    assert (state(), names(client), len(large.take())) == (before, ["docs"], len(before[2]))
    check_vectors(docs)
    node.restart()
    client = docs.client = node.client()
    assert state() == before
    assert client.ok("GET", docs.path)["provider_model"] == "text-large"
    upsert(docs, [{"id": "later", "text": "wax"}])
    check_vectors(docs)


@pytest.mark.parametrize("first", ["small", "bm25", "none"])
def test_documents_are_cut_as_if_they_were_put(node, model, first):
    docs, oracle = Library(node.client()), Library(node.client(), "oracle").create(**LARGE)
    docs.create(embedding_provider=first)
    for library in (docs, oracle):
        library.put("a.md", "# Hive\n\n" + prose(20) + "\n## Wax\n\n" + prose(9, 1), metadata={"n": 1}, source="s")
        library.put("b.txt", "Title\n=====\n\n# a comment\n\n" + prose(9, 2), syntax="plain", hash="own")
        library.put("c", prose(9, 3))
        library.wait()
        model.stop()  # the old model is not needed
        library.put("c", "Short.")
        library.put("d", prose(9, 4))
    oracle.wait()

    def texts_by_id():
        points = docs.client.ok("GET", f"{docs.path}/vectors?limit=1000")["vectors"]
        return {point["id"]: point["payload"]["content"] for point in points if "#" in point["id"]}

    cited = texts_by_id()
    assert "a.md#0" in cited
    docs.reembed("large")

    def state(library):
        return library.list(), [(hit["payload"], hit["vector"]) for hit in library.points()]

    assert state(docs) == state(oracle)
    assert all(cited.get(id_, text) == text for id_, text in texts_by_id().items())


def test_what_has_no_text_or_is_refused_changes_nothing(docs, large):
    client = docs.client
    upsert(docs, [{"id": "a", "text": "bees"}, {"id": "bare", "vector": embedding("x"), "payload": {"title": "wasps"}}])
    upsert(docs, [{"id": "point", "text": "poison"}])
    docs.put("document", "venom")
    docs.wait()
    before = stored(docs)

    def refusal(status=400, provider="large"):
        answer = client.post(f"{docs.path}/reembed", {"embedding_provider": provider})
        assert answer.status == status, answer
        assert stored(docs) == before
        return answer.json()["message"]

    large.refuses = lambda text: "poison" in text
    assert "'bare'" in refusal()
    client.ok("POST", f"{docs.path}/reindex", {"text_analysis": {"fields": {"title": 1, "content": 1}}})
    assert "'point'" in refusal()
    assert "docs-reembedding" in refusal(409, "small")
    assert "bm25" not in refusal(400, "bm25") and "missing" in refusal(400, "missing")
    client.ok("DELETE", "/collections/docs-reembedding")
    large.refuses = lambda text: "venom" in text
    assert "'document'" in refusal()
    large.refuses = lambda _: False
    snapshot = client.ok("POST", f"{docs.path}/snapshot")["id"]
    assert "snapshots" in refusal(409)
    client.ok("DELETE", f"{docs.path}/snapshots/{snapshot}")
    docs.reembed("large")
    assert stored(docs)["bare"]["vector"] == large_vector("wasps")


def test_joined_fields_are_embedded_as_they_are_now(node, tmp_path):
    importer = Importer(node, tmp_path)
    records = jsonl(*({"id": id_, "question": "Who dances?", "answer": "Bees"} for id_ in ("edited", "rewritten")))
    fields = ("--text-field", "question", "--text-field", "answer")
    importer.load("faq.jsonl", records, *fields, "--embedding-provider", "small")
    docs = Library(node.client(), importer.collection)
    # An upsert stores what it is given, so the content stays as it was joined.
    edited = stored(docs)["edited"]
    upsert(docs, [{"id": "edited", "vector": edited["vector"], "payload": edited["payload"] | {"answer": "Wasps"}}])
    rewritten = stored(docs)["rewritten"]["payload"] | {"content": "my own words"}
    docs.client.ok("PUT", f"{docs.path}/vectors/rewritten", {"payload": rewritten})
    docs.reembed("large")
    expected = {"edited": large_vector("Wasps\nWho dances?"), "rewritten": large_vector("my own words")}
    assert {id_: one["vector"] for id_, one in stored(docs).items()} == expected


def test_a_collection_with_the_needed_name_is_left_alone(docs):
    other = Library(docs.client, "docs-reembedding").create(**LARGE)
    upsert(other, [{"id": "mine", "text": "wax"}])
    assert docs.client.post(f"{docs.path}/reembed", LARGE).status == 409
    assert list(stored(other)) == ["mine"]


def test_word_hashes_can_be_dropped(node):
    docs = Library(node.client()).create(embedding_provider="bm25")
    upsert(docs, [{"id": n, "text": f"bee number{n}"} for n in range(50)])
    before = docs.client.ok("GET", docs.path)["size_bytes"]
    docs.reembed("none")
    info = docs.client.ok("GET", docs.path)
    assert (info["vector_source"], info["vector_count"], info["size_bytes"] < before / 4) == ("none", 50, True)
    assert docs.client.ok("POST", f"{docs.path}/query", {"text": "number7"})["results"][0]["id"] == "7"


def test_a_ttl_goes_on_and_renews_nothing(docs):
    docs.put("lasting", prose(9))
    docs.wait()
    docs.client.ok("POST", f"{docs.path}/ttl", {"ttl_secs": 1})
    docs.reembed("large")
    upsert(docs, [{"id": "brief", "text": "wax"}])
    eventually(lambda: "brief" not in stored(docs))
    assert docs.texts() == {"lasting": prose(9)}


def test_a_crash_embeds_and_meters_nothing_twice(start_world, large):
    world = start_world()
    docs, neighbour = (Library(world.client(who)).create() for who in ("acme", "birch"))
    upsert(docs, [{"id": n, "text": f"bee {n}"} for n in range(300)])
    upsert(neighbour, [{"id": 1, "text": "birch"}])
    before = stored(docs)
    large.stop(after=100)
    assert docs.client.post(f"{docs.path}/reembed", LARGE).status == 503
    assert (stored(docs), names(neighbour.client)) == (before, ["docs"])
    world.node.kill9()
    world.node.start()
    docs, neighbour = Library(world.client("acme")), Library(world.client("birch"))
    docs.client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [str(n) for n in range(10)]})
    large.resume()
    docs.reembed("large")
    check_vectors(docs)
    assert (len(stored(docs)), len(large.take())) == (290, 300)
    assert docs.client.ok("GET", "/hub/usage/statistics")["stats"]["embedded_texts"] == 600
    assert docs.client.ok("GET", "/hub/usage/quota")["quota"]["vectors"]["used"] == 290
    assert stored(neighbour)["1"]["vector"] == embedding("birch")


def test_a_repeated_last_step_starts_nothing(docs, large):
    docs.put("a", prose(9))
    body = dict(LARGE)
    while (step := docs.client.ok("POST", f"{docs.path}/reembed", body))["state"] == "running":
        body["cursor"] = step["cursor"]
    large.take()
    again = docs.client.ok("POST", f"{docs.path}/reembed", body)
    assert (again["state"], large.take(), names(docs.client)) == ("completed", [], ["docs"])


def test_no_version_comes_back(docs):
    seen = []
    for provider in ("large", "small"):
        for text in ("one", "two"):
            upsert(docs, [{"id": "a", "text": text}])
            seen.append(stored(docs)["a"]["version"])
        docs.reembed(provider)
        stale = [docs.client.put(f"{docs.path}/vectors/a", {"text": "stale", "if_version": n}).status for n in seen]
        assert stale == [412] * len(seen)


def test_deleting_the_replacement_cancels(docs):
    docs.put("a", prose(9))
    step = docs.client.ok("POST", f"{docs.path}/reembed", LARGE)
    docs.client.ok("DELETE", f"/collections/{step['replacement']}")
    cancelled = docs.client.post(f"{docs.path}/reembed", {**LARGE, "cursor": step["cursor"]})
    assert (cancelled.status, names(docs.client)) == (409, ["docs"])


def test_a_step_reports_the_backlog(docs, large):
    docs.put("a", prose(9))
    large.stop()
    step = docs.client.post(f"{docs.path}/reembed", LARGE, headers={"X-Request-Timeout-Ms": "4000"}).json()
    assert (step["state"], step["replacement"], step["chunks_to_embed"] > 0) == ("running", "docs-reembedding", True)


def test_a_write_that_the_old_model_has_embedded_is_not_stored(node, docs, model):
    model.held = True
    with ThreadPoolExecutor(1) as pool:
        write = pool.submit(node.client().post, f"{docs.path}/points", {"points": [{"id": "late", "text": "wax"}]})
        eventually(lambda: model.calls)
        docs.reembed("large")
        model.go.release()
    assert (write.result().status, stored(docs)) == (503, {})


@pytest.mark.parametrize("nodes", [1, pytest.param(3, marks=pytest.mark.full)])
def test_searches_and_writes_go_on(start_world, nodes):
    """With three nodes it is distributed, and its writer pauses."""
    world = start_world(nodes, **({"cluster.groups": 3} if nodes > 1 else {}))
    docs = Library(world.client("acme")).create(sharding={"shard_count": 3})
    if nodes > 1:
        Cluster.wait_until(lambda: groups_of(docs.client))
    texts = {str(n): f"bee {n}" for n in range(600)} | {"target": "lavender fields"}
    upsert(docs, [{"id": id_, "text": text} for id_, text in texts.items()])

    def search(client):
        while not run.done():
            body = {"text": "lavender fields", "mode": "keyword", "limit": 1}
            assert [hit["id"] for hit in client.ok("POST", f"{docs.path}/query", body)["results"]] == ["target"]
            time.sleep(0.005)

    with ThreadPoolExecutor(2) as pool:
        run = pool.submit(Library(world.client("acme")).reembed, "large")
        searches = pool.submit(search, world.client("acme"))
        for n in itertools.takewhile(lambda n: not run.done() and (nodes == 1 or n < 60), itertools.count()):
            id_ = str(n * 7 % 900)
            if n % 3 == 0 and id_ in texts:
                answer, text = docs.client.delete(f"{docs.path}/vectors/{id_}"), None
            else:
                text = f"wasp {n}"
                answer = docs.client.post(f"{docs.path}/points", {"points": [{"id": id_, "text": text}]})
            assert answer.status in ((200, 503) if nodes == 1 else (200, 404, 503)), answer
            if answer.status == 200:
                texts[id_] = text
                texts = {id_: text for id_, text in texts.items() if text}
        run.result()
        searches.result()
    assert {id_: one["payload"]["content"] for id_, one in stored(docs).items()} == texts
    check_vectors(docs)
    assert nodes == 1 or groups_of(docs.client)
