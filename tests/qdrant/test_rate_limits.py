"""The rate limits of strict mode. With a few tokens a minute, none comes back while a test runs."""

import time

import pytest

from qdrant_routes import Qdrant

DOCS, POINTS = "/collections/docs", "/collections/docs/points"
NEAR = {"query": [1, 0]}
FILTER = {"must": [{"has_id": [1]}, {"should": [{"key": "n", "match": {"value": 1}}]}]}
PAIR = {"positive": 1, "negative": [0, 1]}


def points(*ids):
    return {"points": [{"id": n, "vector": [1, n]} for n in ids]}


def limit(api, **rates):
    api.ok("PATCH", DOCS, {"strict_mode_config": {"enabled": True, **rates}})


@pytest.fixture
def docs(api):
    api.collection()
    api.ok("PUT", POINTS, points(1, 2, 3))
    return api


@pytest.mark.parametrize(
    "rate, route, body, cost",
    [
        ("read", "POST /query", {**NEAR, "filter": FILTER}, 3),
        ("read", "POST /query", {"prefetch": [NEAR, {"query": 1}], "query": {"fusion": "rrf"}}, 3),
        ("read", "POST /query", {"query": {"recommend": {"positive": [1, 2], "negative": [[0, 1]]}}}, 3),
        ("read", "POST /query/batch", {"searches": [NEAR, NEAR]}, 2),
        ("read", "POST /discover", {"target": [1, 0], "context": [PAIR]}, 3),
        ("read", "POST ", {"ids": [1, 2]}, 2),
        ("read", "POST /scroll", {"filter": FILTER}, 3),
        ("write", "PUT ", points(4, 5), 2),
        ("write", "PUT ", {"batch": {"ids": [4, 5], "vectors": [[1, 0], [0, 1]]}}, 2),
        ("write", "POST /payload", {"payload": {"a": 1}, "filter": FILTER}, 3),
        ("write", "POST /batch", {"operations": [{"upsert": points(4, 5)}, {"delete": {"points": [1]}}]}, 3),
    ],
)
def test_a_request_takes_its_cost(docs, rate, route, body, cost):
    method, path = route.split(" ")
    limit(docs, **{f"{rate}_rate_limit": cost - 1})
    too_large = docs.request(method, POINTS + path, body)
    assert (too_large.status, too_large.json()["status_code"], too_large.headers.get("Retry-After")) == (429, 429, None)
    limit(docs, **{f"{rate}_rate_limit": cost})
    docs.ok(method, POINTS + path, body)
    told = docs.refused(method, POINTS + path, body, 429, "RATE_LIMIT_EXCEEDED")
    assert told["details"]["field"] == f"strict_mode_config.{rate}_rate_limit"
    assert 1 <= told["retry_after_seconds"] <= 60


def test_a_batch_that_does_not_fit_writes_nothing(docs):
    limit(docs, write_rate_limit=3)
    docs.ok("PUT", POINTS, points(4, 5))
    batch = {"operations": [{"upsert": points(6)}, {"upsert": points(7, 8)}]}
    docs.refused("POST", f"{POINTS}/batch", batch, 429, "RATE_LIMIT_EXCEEDED")
    assert docs.ids("scroll", {}) == [1, 2, 3, 4, 5]


def test_tokens_come_back_when_retry_after_says(docs):
    limit(docs, read_rate_limit=600)
    for _ in range(1000):
        answer = docs.request("POST", POINTS, {"ids": 20 * [1]})
        if answer.status != 200:
            break
    assert answer.status == 429
    time.sleep(int(answer.headers.get("Retry-After")))
    docs.ok("POST", POINTS, {"ids": 20 * [1]})


def test_each_tenant_has_its_own_tokens(world):
    first, second = (Qdrant(world.node.client(headers={"api-key": world.keys[n]["key"]})) for n in ("acme", "birch"))
    for api in (first, second):
        api.collection(strict_mode_config={"enabled": True, "read_rate_limit": 1})
    for api in (first, second):
        api.ok("POST", f"{POINTS}/query", NEAR)
        api.refused("POST", f"{POINTS}/query", NEAR, 429, "RATE_LIMIT_EXCEEDED")
