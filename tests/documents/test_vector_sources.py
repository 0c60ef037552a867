"""Vectors of different sources never meet, words alone need none, and a collection names its text fields."""

import math

import pytest

from backup_steps import back_up, restore_over
from document_library import Library, prose
from embedding_server import embedding
from model_server import providers_setting
from scripted_http import eventually

# As releases before 0.4.0 created a collection by default.
AUTOMATIC = {"embedding_provider": "bm25", "vector_source": "automatic"}
OWN = [
    {"id": "a", "vector": [1, 0, 0, 0], "payload": {"content": "refund policy"}},
    {"id": "b", "vector": [0, 1, 0, 0], "payload": {"content": "office hours"}},
    {"id": "c", "vector": [0, 0, 1, 0], "payload": {"content": "shipping costs"}},
]


def create(client, name, points=(), **settings):
    made = client.ok("POST", "/collections", {"name": name, **settings})
    if points:
        client.ok("POST", f"/collections/{name}/points", {"points": points})
    return made


def ids(client, name, route="query", **body):
    return [hit["id"] for hit in client.ok("POST", f"/collections/{name}/{route}", body)["results"]]


def vector_of(client, name, id_):
    return client.ok("GET", f"/collections/{name}/vectors/{id_}").get("vector") or None


@pytest.mark.parametrize("settings", [AUTOMATIC, {}, {"embedding_provider": "none"}])
def test_word_hashes_stay_away_from_own_vectors(node, settings):
    client = node.client()
    create(client, "own", OWN, dimension=4, **settings)
    client.ok("PUT", "/collections/own/vectors/a", {"text": "refund policy for boots"})
    assert (vector_of(client, "own", "a"), ids(client, "own", text="boots")) == ([1, 0, 0, 0], ["a"])
    assert ids(client, "own", "hybrid_search", query="refund", alpha=0.9) == ["a"]

    for n in range(10):  # they come before the client's points, and more than are sampled
        client.ok("POST", "/insert", {"collection": "own", "id": f"0{n}", "text": f"sandals number{n}"})
    assert ids(client, "own", text="number9") == ["09"]
    assert sorted(ids(client, "own", vector=[1, 1, 1, 1], limit=50)) == ["a", "b", "c"]
    searches = [{"query": [1, 1, 1, 1], "limit": 50, "filter": {"must_not": [{"has_id": ["c"]}]}}] * 2
    batch = client.ok("POST", "/qdrant/collections/own/points/query/batch", {"searches": searches})["result"]
    assert [sorted(hit["id"] for hit in one["points"]) for one in batch] == [["a", "b"]] * 2
    assert client.ok("GET", "/collections/own")["vector_source"] == "client"
    text_alone = client.post("/collections/own/points", {"points": [{"text": "slippers"}]})
    assert text_alone.status == (400 if settings == AUTOMATIC else 200)


def test_the_mark_of_word_hashes_follows_the_vector(node):
    client = node.client()
    create(client, "own", OWN[:1], dimension=4, **AUTOMATIC)
    for id_ in ("updated", "upserted", "edited"):
        client.ok("POST", "/insert", {"collection": "own", "id": id_, "text": "sandals"})
    client.ok("PUT", "/collections/own/vectors/updated", {"vector": [1, 2, 3, 4]})
    payload = client.ok("GET", "/collections/own/vectors/upserted")["payload"]
    point = {"id": "upserted", "vector": [1, 2, 3, 4], "payload": payload}
    client.ok("POST", "/collections/own/points", {"points": [point]})
    client.ok("PUT", "/collections/own/vectors/edited", {"metadata": {"n": 1}})
    assert sorted(ids(client, "own", vector=[1, 1, 1, 1])) == ["a", "updated", "upserted"]


def test_the_mark_follows_the_vector_on_qdrants_routes(node):
    client, path = node.client(), "/qdrant/collections/own/points"
    create(client, "own", OWN[:1], dimension=4, **AUTOMATIC)
    for id_ in ("updated", "overwritten", "cleared"):
        client.ok("POST", "/insert", {"collection": "own", "id": id_, "text": "sandals"})
    client.ok("PUT", f"{path}/vectors", {"points": [{"id": "updated", "vector": [1, 2, 3, 4]}]})
    client.ok("PUT", f"{path}/payload", {"points": ["overwritten"], "payload": {"n": 1}})
    client.ok("POST", f"{path}/payload/clear", {"points": ["cleared"]})
    assert sorted(ids(client, "own", vector=[1, 1, 1, 1])) == ["a", "updated"]


@pytest.mark.parametrize("settings", [AUTOMATIC, {"embedding_provider": "bm25"}])
def test_word_hashes_follow_their_text(node, settings):
    client = node.client()
    create(client, "words", [{"id": "a", "text": "bees dance"}], dimension=64, **settings)
    create(client, "oracle", [{"id": text, "text": text} for text in ("wax", "honey")], dimension=64, **AUTOMATIC)
    client.ok("PUT", "/collections/words/vectors/a", {"text": "wax"})
    assert vector_of(client, "words", "a") == vector_of(client, "oracle", "wax")
    client.ok("PUT", "/collections/words/vectors/a", {"payload": {"content": "honey"}})
    assert vector_of(client, "words", "a") == vector_of(client, "oracle", "honey")


def test_documents_under_headings_do_not_pass_for_own_vectors(node):
    docs = Library(node.client()).create(dimension=64, **AUTOMATIC)
    docs.put("a", "---\ntitle: x\n---\n# Hives\n\n## Winter\n\nBees cluster.")
    docs.put("b", "# Wax\n\nIt melts.")
    docs.client.ok("POST", "/insert", {"collection": "docs", "id": "c", "text": "honey"})
    assert len(vector_of(docs.client, "docs", "c")) == 64


@pytest.mark.parametrize("form", ["native", "json"])
def test_words_alone_store_no_vectors(node, form):
    client = node.client()
    made = create(client, "docs", [{"id": "short", "text": "bees dance"}], embedding_provider="none")
    assert (made["dimension"], made["embedding_provider"], made["vector_source"]) == (0, "none", "none")
    client.ok("POST", "/insert", {"collection": "docs", "id": "long", "text": prose(40) + "marigold"})
    client.ok("PUT", "/collections/docs/vectors/long", {"text": prose(40) + "lavender"})
    client.ok("PUT", "/collections/docs/vectors/short", {"text": "wasps sting"})
    assert Library(client).put("hive.md", "# Hive\n\n" + prose(30, 1) + "clover")["status"] == "ready"
    client.seal("docs")
    restore_over(client, backup_id=back_up(client, format=form))
    node.restart()
    client = node.client()
    for word, id_ in {"lavender": "long", "wasps": "short", "clover": "hive.md"}.items():
        for found in (ids(client, "docs", text=word), ids(client, "docs", "hybrid_search", query=word)):
            assert {one.split("#")[0] for one in found} == {id_}
    assert not any(one.get("vector") for one in client.ok("GET", "/collections/docs/vectors?limit=100")["vectors"])
    client.ok("POST", "/collections/docs/points", {"points": [{"text": "still words alone"}]})
    assert client.post("/collections/docs/query", {"text": "wasps", "mode": "semantic"}).status == 400


def test_a_new_content_is_embedded_or_refused(docs, model):
    client = docs.client
    client.ok("POST", f"{docs.path}/points", {"points": [{"id": id_, "text": "bees dance"} for id_ in "ab"]})
    model.take()
    updates = [
        {"id": "a", "payload": {"content": "wax melts"}},
        {"id": "b", "payload": {"content": "bees dance", "n": 1}},
    ]
    client.ok("POST", "/batch_update", {"collection": "docs", "updates": updates})
    assert (model.take(), vector_of(client, "docs", "a")) == (["wax melts"], embedding("wax melts"))
    patch = {"filter": {"must": [{"has_id": ["b"]}]}, "patch": {"content": "other"}}
    refused = client.post(f"{docs.path}/vectors/bulk_update_metadata", patch)
    assert (refused.status, refused.json()["details"]["field"]) == (400, "content")


def test_points_are_copied_only_among_comparable_vectors(make_node, model, tmp_path):
    providers = [model.embedder(), model.embedder(name="twin"), model.embedder(name="other", model="text-other")]
    client = make_node(providers_setting(tmp_path, *providers)).start().client()
    for name in ("small", "twin", "other"):
        create(client, name, [{"id": name, "text": "bees"}], embedding_provider=name)
    create(client, "hashes", [{"id": "hashes", "text": "bees"}], dimension=64, embedding_provider="bm25")
    create(client, "own", [{"id": "own", "vector": embedding("bees")}], dimension=64)
    refused = [("small", "other"), ("small", "hashes"), ("hashes", "small"), ("hashes", "own")]
    for source, target in [*refused, ("small", "twin"), ("small", "own"), ("own", "other")]:
        answer = client.post(f"/collections/{source}/vectors/copy", {"destination": target, "ids": [source]})
        stored = client.get(f"/collections/{target}/vectors/{source}")
        assert (answer.status, stored.status) == ((400, 404) if (source, target) in refused else (200, 200))


@pytest.mark.parametrize(
    "route", ["/collections/docs/vectors/delete_by_filter", "/qdrant/collections/docs/points/delete"]
)
def test_a_delete_by_filter_knows_a_text_by_its_id(docs, route):
    docs.put_all({id_: prose(9, n) for n, id_ in enumerate(["gone", "kept", "other"])})
    docs.wait()
    docs.client.ok("POST", route, {"filter": {"must": [{"has_id": ["gone"]}]}})
    assert list(docs.texts()) == ["kept", "other"]
    docs.client.ok("POST", route, {"filter": {"must_not": [{"has_id": ["kept"]}]}})
    assert docs.texts() == {"kept": prose(9, 1)}


PAPERS = {
    "a": {"title": "small worlds", "abstract": "networks of friends", "meta": {"tags": ["graph", "social"]}},
    "b": {"title": "rivers", "abstract": "small streams make worlds of mud and more mud", "content": "unsearched"},
    "c": {"title": "graph rivers", "meta.tags": "mud"},
    "d": {"title": 7},
}
FIELDS = {"title": 3, "abstract": 1, "meta.tags": 2}


def bm25f(word):
    """Each paper's score, from the formula."""

    def words_of(paper, key):
        value = paper.get(key, paper.get("meta", {}).get("tags") if key == "meta.tags" else None)
        return value if isinstance(value, list) else value.split() if isinstance(value, str) else []

    bags = {id_: [w for key, n in FIELDS.items() for w in words_of(paper, key) * n] for id_, paper in PAPERS.items()}
    bags = {id_: bag for id_, bag in bags.items() if bag}
    counts = {id_: bag.count(word) for id_, bag in bags.items() if word in bag}
    idf = math.log(1 + (len(bags) - len(counts) + 0.5) / (len(counts) + 0.5))
    average = sum(map(len, bags.values())) / len(bags)
    raw = {id_: idf * n * 2.2 / (n + 1.2 * (0.25 + 0.75 * len(bags[id_]) / average)) for id_, n in counts.items()}
    return {id_: pytest.approx(score / (score + 8), rel=1e-4) for id_, score in raw.items()}


def check_fields(client):
    for word in ("small", "mud", "graph", "rivers", "unsearched"):
        hits = client.ok("POST", "/collections/papers/query", {"text": word})["results"]
        assert {hit["id"]: hit["score"] for hit in hits} == bm25f(word)
    assert ids(client, "papers", text='"small worlds" "of friends"') == ["a"]
    assert ids(client, "papers", text='"worlds small"') == ids(client, "papers", text='"graph social"') == []
    assert ids(client, "papers", text="netw*") == ["a"]


@pytest.mark.parametrize("at_creation", [True, False])
def test_text_fields_are_weighted(node, at_creation):
    client, analysis = node.client(), {"text_analysis": {"fields": FIELDS}}
    points = [{"id": id_, "vector": [1, n], "payload": paper} for n, (id_, paper) in enumerate(PAPERS.items())]
    create(client, "papers", points, dimension=2, **(analysis if at_creation else {}))
    if not at_creation:
        client.seal("papers")
        assert (ids(client, "papers", text="small"), ids(client, "papers", text="unsearched")) == ([], ["b"])
        client.ok("POST", "/collections/papers/reindex", analysis)
        eventually(lambda: ids(client, "papers", text="small"))
    check_fields(client)
    client.seal("papers")
    node.restart()
    check_fields(node.client())
    assert node.client().ok("GET", "/collections/papers")["text_analysis"]["fields"] == FIELDS


def test_bad_text_fields_are_refused(node):
    for fields in ({}, ["title"], {"": 1}, {"a": 0}, {"a": 0.5}, {"a": "2"}, {"a": 20, "b": 13}, {"a": 257}):
        refused = node.client().post("/collections", {"name": "x", "text_analysis": {"fields": fields}})
        assert (refused.status, refused.json()["details"]["field"]) == (400, "text_analysis.fields"), fields


def test_a_stated_source_must_fit_the_provider(node):
    fitting = {("small", "model"), ("none", "client"), ("bm25", "client"), ("bm25", "word_hashes")}
    for provider in ("small", "none", "bm25"):
        for source in ("model", "client", "word_hashes", "none"):
            body = {"name": provider + source, "dimension": 64, "embedding_provider": provider, "vector_source": source}
            answer = node.client().post("/collections", body)
            expected = (200, source) if (provider, source) in fitting else (400, None)
            assert (answer.status, answer.json().get("vector_source")) == expected
