"""Pages of POST /collections/{name}/query are slices of one ranking, whatever their sizes."""

import itertools
import random

import pytest

from model_server import ModelServer, providers_setting
from node import Node

DIMENSION, POINT_COUNT = 24, 4500  # enough for a graph
NEAR = random.Random(2).choices([-1.0, 0.5, 1.0], k=DIMENSION)
HYBRID = {"vector": NEAR, "text": "honey wax"}
QUESTIONS = {
    "rrf": HYBRID,
    "alpha": HYBRID | {"alpha": 0.5},
    "phrase": HYBRID | {"text": '"honey wax"'},
    "semantic": {"vector": NEAR, "ef": 8},
    "keyword": {"text": "honey wax"},
}
RERANK = {"query": "honey"}
GROUPS = {"group_by": "doc", "group_size": 3}
# Each with the number of results, or of groups, to read.
STAGES = {
    "plain": ({}, 130),
    "groups": (GROUPS, 70),
    "diversity": ({"diversity": 0.7}, 130),
    "diverse groups": ({"diversity": 0.7, **GROUPS}, 60),
    "rerank": ({"rerank": RERANK}, 50),
    "reranked groups": ({"rerank": RERANK, "group_by": "doc"}, 25),
    "all": ({"rerank": RERANK | {"candidates": 150}, "diversity": 0.7, **GROUPS}, 25),
}
# A search by vector alone sorts each page; tests of graph search cover its pages.
CASES = [case for case in itertools.product(QUESTIONS, STAGES) if case != ("semantic", "plain")]


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    rng, words = random.Random(1), ["honey", "wax", "comb", "bee", "hive", "queen"]
    points = [
        {
            "id": n,
            "vector": [round(rng.gauss(0, 1), 3) for _ in range(DIMENSION)],
            "text": " ".join(rng.choices(words, k=rng.randint(1, 30))),
            "payload": {"doc": int(90 * rng.random() ** 3)},
        }
        for n in range(POINT_COUNT)
    ]
    with ModelServer() as models:
        settings = providers_setting(tmp_path_factory.mktemp("models"), models.embedder(), models.reranker())
        with Node(tmp_path_factory.mktemp("node"), settings) as node:
            client = node.start().client()
            client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "embedding_provider": "bm25"})
            for start in range(0, POINT_COUNT, 900):
                client.ok("POST", "/collections/docs/points", {"points": points[start : start + 900]})
            client.seal("docs")
            yield client


def hits(client, body, **page):
    found = client.ok("POST", "/collections/docs/query", body | page | {"with_payload": False})["results"]
    return [(hit.get("group", hit["id"]), hit["id"], hit["score"]) for hit in found]


@pytest.mark.parametrize("question, stage", CASES)
def test_pages_of_any_size_are_slices_of_one_ranking(client, question, stage):
    options, count = STAGES[stage]
    body = QUESTIONS[question] | options
    whole = hits(client, body, limit=count)
    assert len({group for group, _, _ in whole}) == count
    for sizes in ([3, 31, 7, 60], [22, 1, 40]):
        paged, offset = [], 0
        for size in itertools.cycle(sizes):
            paged += hits(client, body, offset=offset, limit=min(size, count - offset))
            if (offset := offset + size) >= count:
                break
        assert paged == whole, sizes


@pytest.mark.parametrize("question", ["rrf", "alpha"])
@pytest.mark.parametrize("groups", [{}, {"group_by": "doc"}])
def test_fused_scores_never_rise(client, question, groups):
    scores = [score for _, _, score in hits(client, QUESTIONS[question] | groups, limit=600)]
    assert scores == sorted(scores, reverse=True) and scores[-1] >= 0 and scores[50] > scores[60]


def test_a_long_first_page_has_the_rerankers_candidates_and_no_next_page(client):
    query = HYBRID | {"rerank": True, "limit": 60}
    assert len(client.ok("POST", "/collections/docs/query", query)["results"]) == 60
    for page in ({"offset": 60}, {"offset": 60, "limit": 1}, {"offset": 1}):
        answer = client.post("/collections/docs/query", query | page)
        assert (answer.status, answer.json()["details"]["field"]) == (400, "rerank.candidates")
        assert "it is 50" in answer.json()["message"] and '{"candidates"' in answer.json()["message"]
    released = {"query": "honey", "vector": NEAR, "rerank": True, "limit": 60}
    assert len(client.ok("POST", "/collections/docs/hybrid_search", released)["results"]) == 60
