"""Queries that take several searches answer alike in a distributed collection and in one that is not."""

import random

from test_spread_answers import NEAR, twins  # noqa: F401


def test_groups_and_queries_by_examples(twins):  # noqa: F811
    rng = random.Random(2)
    points = [
        {
            "id": n,
            "vector": [rng.uniform(-1, 1) for _ in NEAR],
            "payload": {"n": n, "doc": n % 300, "tags": ["all", str(n % 3)] if n % 100 == 0 else "all", "note": "kept"},
        }
        for n in range(1000, 3000)
    ]
    twins("PUT", "/qdrant/collections/@/points?wait=true", {"points": points})
    pair = {"positive": 1005, "negative": 1006}
    substring = {"must": [{"key": "note", "match": {"text": "ep"}}]}
    for query in (
        NEAR,
        {"order_by": "n"},
        {"context": pair},
        {"discover": {"target": NEAR, "context": pair}},
        {"recommend": {"positive": [1005], "negative": [1006], "strategy": "best_score"}},
        {"recommend": {"negative": [1006], "strategy": "best_score"}},
        {"recommend": {"positive": [1005, 1007], "strategy": "sum_scores"}},
    ):
        body = {"query": query, "filter": substring, "limit": 4}
        for offset in (0, 62):
            page = twins("POST", "/qdrant/collections/@/points/query", {**body, "offset": offset})
            assert len(page["result"]["points"]) == 4
        for key in ("doc", "tags"):
            found = twins("POST", "/qdrant/collections/@/points/query/groups", {**body, "group_by": key})
            assert [len(group["hits"]) for group in found["result"]["groups"]] == [3] * 4
