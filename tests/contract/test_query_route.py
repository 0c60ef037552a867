"""POST /collections/{name}/query against rankings that Python computes."""

import math
import random

import pytest

from model_server import ModelServer, providers_setting, relevance
from node import Node

NEAR = [1.0, 0.0, 0.0]
MODES = {"semantic": {"vector": NEAR}, "keyword": {"text": "honey"}, "hybrid": {"vector": NEAR, "text": "honey"}}


def make_points():
    """The 700 chunks of one document are the best by vector and by words. Short texts have no parent."""
    rng, points = random.Random(5), {}
    for n in range(820):
        key, parent = (f"long#{n}", "long") if n < 700 else (f"d{n % 17}#{n}", f"d{n % 17}")
        if n >= 700 and n % 5 == 0:
            key, parent = f"short{n}", None
        angle, turn = 0.5 + n / 900, rng.uniform(0, 2 * math.pi)
        content = "honey " * (9 if parent == "long" else 1) + "wax " * rng.randrange(9) + "y" * rng.randrange(40)
        points[key] = {
            "id": key,
            "vector": [math.cos(angle), math.sin(angle) * math.cos(turn), math.sin(angle) * math.sin(turn)],
            "sparse": {"indices": [n % 3], "values": [n]},
            "payload": {"content": content, "n": n} | ({"parent_id": parent, "of": {"doc": parent}} if parent else {}),
        }
    return points


POINTS = make_points()


@pytest.fixture(scope="module")
def models():
    with ModelServer() as server:
        yield server


@pytest.fixture(scope="module")
def client(tmp_path_factory, models):
    settings = providers_setting(tmp_path_factory.mktemp("models"), models.embedder(), models.reranker())
    with Node(tmp_path_factory.mktemp("node"), settings | {"limits.max_search_limit": 5000}) as node:
        client = node.start().client()
        client.ok("POST", "/collections", {"name": "docs", "dimension": 3, "embedding_provider": "bm25"})
        points = list(POINTS.values())
        client.ok("POST", "/collections/docs/points", {"points": points[::2]})
        client.seal("docs")
        client.ok("POST", "/collections/docs/points", {"points": points[1::2]})
        yield client


def query(client, route="docs/query", **body):
    return client.ok("POST", f"/collections/{route}", body)["results"]


def ids(hits):
    return [hit["id"] for hit in hits]


def grouped(ranking, size):
    groups = {}
    for key in ranking:
        groups.setdefault(key.split("#")[0], []).append(key)
    return [[(group, key) for key in keys[:size]] for group, keys in groups.items()]


def members(hits):
    return [(hit["group"], hit["id"]) for hit in hits]


def flat(lists):
    return [item for one in lists for item in one]


def reranked(keys):
    return sorted(keys, key=lambda key: (-relevance("honey", POINTS[key]["payload"]["content"]), key))


def fused(client, depth, **more):
    scores = {}
    for route, body in (("docs/search", {"vector": NEAR}), ("docs/search/text", {"query": "honey"})):
        for rank, key in enumerate(ids(query(client, route, limit=depth, **body, **more)), 1):
            scores[key] = scores.get(key, 0) + 1 / (60 + rank)
    return sorted(scores, key=lambda key: -round(scores[key], 10))[:depth]


def candidates(client, mode, count):
    """The hits that a stage reorders. Like the released route, a stage fuses at one depth."""
    if mode == "hybrid":
        return query(client, "docs/hybrid_search", query="honey", vector=NEAR, limit=count)
    return query(client, **MODES[mode], limit=count)


def test_each_mode_ranks_as_its_definition_says(client):
    for mode, body in MODES.items():
        assert client.ok("POST", "/collections/docs/query", body)["mode"] == mode
    assert ids(query(client, vector=NEAR, offset=3)) == list(POINTS)[3:13]
    assert ids(query(client, text="honey wax")) == ids(query(client, "docs/search/text", query="honey wax"))
    rounds = list(dict.fromkeys(fused(client, 20) + fused(client, 100)))
    assert ids(query(client, **MODES["hybrid"], limit=30)) == rounds[:30]
    assert ids(query(client, "docs/hybrid_search", query="honey", vector=NEAR, limit=30)) == fused(client, 30)
    assert ids(query(client, **MODES["hybrid"], alpha=1, limit=20)) == list(POINTS)[:20]
    by_sparse = query(client, sparse={"indices": [0], "values": [2]}, offset=1, threshold=1620)
    assert [hit["score"] for hit in by_sparse] == [1632, 1626, 1620]


def test_a_text_is_embedded_once_if_the_collection_has_a_model(client, models):
    client.ok("POST", "/collections", {"name": "notes", "dimension": 64, "embedding_provider": "small"})
    texts = [{"id": f"t{n}", "text": "honey " * n + "wax"} for n in range(6)]
    client.ok("POST", "/insert_texts", {"collection": "notes", "texts": texts})
    for mode, route, calls in (
        (None, "hybrid_search", 1),
        ("semantic", "search/text", 1),
        ("keyword", "search/text", 0),
    ):
        expected = query(client, f"notes/{route}", query="honey", **({} if calls else {"keyword_only": True}))
        models.calls.clear()
        found = query(client, "notes/query", text="honey", mode=mode, group_by="parent_id")
        assert [(hit["group"], hit["score"]) for hit in found] == [(hit["id"], hit["score"]) for hit in expected]
        assert len(models.calls) == calls


def test_metrics_count_a_query_by_what_it_sends(client):
    def counted(kind):
        lines = client.get("/prometheus/metrics").text.splitlines()
        return sum(
            float(line.split()[-1]) for line in lines if "search_requests_total{" in line and f'"{kind}"' in line
        )

    for kind, body in zip(("vector", "text", "hybrid"), MODES.values(), strict=True):
        before = counted(kind)
        query(client, **body)
        assert counted(kind) == before + 1


def test_a_hit_shows_what_was_asked_for(client):
    def shown(**body):
        (hit,) = query(client, vector=NEAR, limit=1, **body)
        return {name: value for name, value in hit.items() if name not in ("id", "score")}

    best = POINTS["long#0"]
    assert shown() == {"payload": best["payload"]}
    assert shown(with_payload=["of.doc", "absent"]) == {"payload": {"of": {"doc": "long"}}}
    assert shown(with_payload=False, with_vector=True) == {"vector": pytest.approx(best["vector"])}


@pytest.mark.parametrize("mode", ["semantic", "keyword"])
@pytest.mark.parametrize("key", ["parent_id", "of.doc"])
def test_groups_follow_the_whole_ranking(client, mode, key):
    ranking = [one for one in ids(query(client, **MODES[mode], limit=1000)) if "#" in one or key == "parent_id"]
    for limit, size, offset in ((5, 1, 0), (5, 3, 5), (100, 2, 0), (3, 100, 16), (5, 1, 900)):
        found = query(client, **MODES[mode], group_by=key, group_size=size, limit=limit, offset=offset)
        assert members(found) == flat(grouped(ranking, size)[offset : offset + limit])


def test_pages_of_hybrid_groups_hold_each_document_once(client):
    pages = [query(client, **MODES["hybrid"], group_by="parent_id", limit=7, offset=n) for n in range(0, 49, 7)]
    assert members(flat(pages)) == flat(grouped(fused(client, 1000), 1))


def test_hybrid_groups_are_found_behind_thousands_of_better_points(client):
    points = [
        {"id": n, "vector": [1, n / 1000], "payload": {"content": "honey" + " wax" * (n // 2000), "kind": n // 2000}}
        for n in range(4001)
    ]
    client.ok("POST", "/collections", {"name": "kinds", "dimension": 2})
    client.ok("POST", "/collections/kinds/points", {"points": points})
    found = query(client, "kinds/query", vector=[1, 0], text="honey", group_by="kind")
    assert members(found) == [(0, "0"), (1, "2000"), (2, "4000")]
    assert found[0]["score"] > found[1]["score"] >= found[2]["score"]


def test_one_request_fuses_reranks_and_groups(client):
    others = {"must": [{"key": "n", "range": {"gte": 695}}]}
    expected = grouped(reranked(fused(client, 50, filter=others)), 2)
    body = {**MODES["hybrid"], "filter": others, "rerank": True, "group_by": "parent_id", "group_size": 2, "limit": 5}
    for offset in (0, 5):
        assert members(query(client, **body, offset=offset)) == flat(expected[offset : offset + 5])


@pytest.mark.parametrize("mode", MODES)
def test_a_long_document_does_not_crowd_the_others_out_of_the_candidates(client, models, mode):
    body = {**MODES[mode], "group_by": "parent_id", "limit": 5}
    best = query(client, **body | {"limit": 25})
    covering = ids(candidates(client, mode, 50))[:26] + ids(best)[1:]
    models.calls.clear()
    found = query(client, **body, rerank={"query": "honey"})
    assert members(found) == flat(grouped(reranked(covering), 1)[:5]) and len(found) == 5
    assert sum(len(call["documents"]) for call in models.calls) == 50
    diverse = query(client, **body | {"limit": 10}, diversity=0.5)
    assert {hit["group"] for hit in diverse} == {hit["group"] for hit in best[:10]}


@pytest.mark.parametrize("mode", MODES)
def test_diversity_is_maximal_marginal_relevance(client, mode):
    scores = {hit["id"]: hit["score"] for hit in candidates(client, mode, 100)}
    low, high, picked = min(scores.values()), max(scores.values()), list(scores)[:1]

    def gain(key):
        cosines = (math.sumprod(POINTS[key]["vector"], POINTS[one]["vector"]) for one in picked)
        return 0.2 * (scores[key] - low) / (high - low) - 0.8 * max(0, *cosines)

    while len(picked) < 8:
        picked.append(max((key for key in scores if key not in picked), key=gain))
    found = flat(query(client, **MODES[mode], diversity=0.8, limit=4, offset=offset) for offset in (0, 4))
    assert ids(found) == picked != list(scores)[:8]
    assert [hit["score"] for hit in found] == [scores[key] for key in picked]


@pytest.mark.parametrize(
    "body, field",
    [
        ({"text": None}, "text"),
        ({"text": ""}, "text"),
        ({"mode": "fuzzy"}, "mode"),
        ({"mode": "semantic"}, "mode"),
        ({"mode": "hybrid"}, "mode"),
        ({"mode": "keyword", "vector": NEAR}, "vector"),
        ({"mode": "semantic", "vector": NEAR}, "text"),
        ({"mode": "hybrid", "vector": NEAR, "text": None}, "text"),
        ({"mode": "semantic", "sparse": {"indices": [1], "values": [1]}}, "sparse"),
        ({"alpha": 0.5}, "alpha"),
        ({"using": "title"}, "using"),
        ({"using": "title", "vector": NEAR}, "using"),
        ({"sparse_using": "words"}, "sparse_using"),
        ({"limit": 0}, "limit"),
        ({"limit": 10**6}, "limit"),
        ({"group_size": 2}, "group_size"),
        ({"group_by": "a["}, "group_by"),
        ({"diversity": 2}, "diversity"),
        ({"diversity": 0.5, "offset": 1995}, "offset"),
        ({"rerank": {"candidates": 5}}, "rerank.candidates"),
        ({"rerank": {"field": "n"}}, "rerank.field"),
        ({"with_payload": "content"}, "with_payload"),
        ({"top_k": 3}, "top_k"),
    ],
)
def test_what_would_not_be_used_is_refused(client, body, field):
    answer = client.post("/collections/docs/query", {"text": "honey"} | body)
    assert (answer.status, answer.json()["details"]["field"]) == (400, field), answer


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("stage", [{}, {"rerank": {"query": "honey"}}, {"diversity": 0.5}])
def test_a_page_of_groups_is_whole_or_refused(client, mode, stage):
    points = [
        {"id": n, "vector": [1, n / 50, 0], "text": "honey" + " x" * n, "payload": {"doc": n // 10}} for n in range(400)
    ]
    client.ok("POST", "/collections/tens/points", {"points": points})
    body, seen = {**MODES[mode], **stage, "group_by": "doc", "limit": 5}, []
    covered = 25 if "rerank" in stage else 40
    for offset in range(0, covered, 5):
        seen += [hit["group"] for hit in query(client, "tens/query", **body, offset=offset)]
    assert sorted(seen) == list(range(covered))
    assert query(client, "tens/query", **body, offset=40) == []
    if "rerank" in stage:
        beyond = [("offset", offset) for offset in range(covered - 1, 40, 5)] + [("limit", covered + 1)]
        for field, value in beyond:
            assert client.post("/collections/tens/query", body | {field: value}).json()["details"]["field"] == field
        body["rerank"] = stage["rerank"] | {"candidates": 80}
    assert len(query(client, "tens/query", **body | {"limit": 20}, offset=37)) == 3


@pytest.mark.parametrize("values", [[False, True, 0.5, "a"], [True, 0.5, False, 7], [0.5, 1.5, True, False]])
def test_booleans_and_floats_form_groups(client, values):
    keys = [values[0]] * 2100 + [values[1], values[2:], None, {}] + values
    points = [{"id": n, "vector": [1, n / 1000], "payload": {"k": key}} for n, key in enumerate(keys)]
    client.ok("POST", "/collections/scalars/points", {"points": points})
    body = {"vector": [1, 0], "group_by": "k", "exact": True}
    found = query(client, "scalars/query", **body, group_size=2)
    assert [hit["group"] for hit in found] == flat([value, value] for value in values)
    assert ids(found) == ["0", "1", "2100", "2105", "2101", "2106", "2101", "2107"]
    assert {hit["group"] for hit in query(client, "scalars/query", **body, diversity=0.5)} == set(values)


@pytest.mark.parametrize("alpha", [None, 0.5])
def test_a_hybrid_threshold_holds_for_every_result(client, alpha):
    word = "y" * 30
    near = {key for key, point in POINTS.items() if point["vector"][0] >= 0.85}
    matching = {key for key, point in POINTS.items() if word in point["payload"]["content"].split()}
    body = {"vector": NEAR, "text": word, "alpha": alpha, "threshold": 0.85}
    assert near - matching and matching - near
    for limit in (10, 100):
        pages = (query(client, **body, limit=limit, offset=offset) for offset in range(0, 100, limit))
        assert sorted(ids(flat(pages))) == sorted(near)


def test_other_routes_refuse_its_options(client):
    for option in ({"group_by": "n"}, {"mode": "keyword"}, {"diversity": 0.5}):
        refused = client.post("/collections/docs/search/text", {"query": "honey"} | option)
        assert [refused.json()["details"]["field"]] == list(option)
    assert "/vectors/{id}" in client.get("/collections/docs/points/a").json()["message"]
