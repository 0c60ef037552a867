"""One query means the same over REST, MCP and GraphQL."""

import random

import pytest

from embedding_server import embedding
from graphql_client import data, refusal
from mcp_client import CORE_PATH, Mcp
from model_server import relevance

QUERY = """query($in: QueryInput!) { query(input: $in) {
    mode results { id score scores { vector text rerank } group payload } } }"""
TEXT = "honey buzz"
RECENT = {"must": [{"key": "year", "range": {"gte": 2001}}]}
POINTS = [
    {
        "id": f"p{n}",
        "text": f"{'honey' if n % 3 else 'wax'} {'z' * letters}",
        "payload": {"author": ["Ada", 'Bo "B"', 7, "7", "Éa"][n % 5], "year": 2000 + n % 4},
    }
    for n, letters in enumerate(random.Random(1).sample(range(1, 41), 40))
]


@pytest.fixture
def client(model_node):
    client = model_node.client()
    client.ok("POST", "/collections", {"name": "docs", "embedding_provider": "small"})
    client.ok("POST", "/collections/docs/points", {"points": POINTS})
    return client


def over_each(client, **request):
    """REST's answer, once the other two have given the same."""
    rest = client.ok("POST", "/collections/docs/query", request)
    del rest["duration_ms"]
    assert Mcp(client, path=CORE_PATH).use("search", collection="docs", **request) == rest
    names = {"group_by": "groupBy", "group_size": "groupSize", "with_payload": "payloadFields"}
    given = {names.get(name, name): value for name, value in request.items()}
    given.update(
        collection="docs", mode=request.get("mode", "").upper() or None, rerank={} if "rerank" in request else None
    )
    unscored = dict.fromkeys(("vector", "text", "rerank"))
    hits = [
        {"group": None, **hit, "scores": unscored | hit["scores"] if "scores" in hit else None}
        for hit in rest["results"]
    ]
    assert data(client, QUERY, {"in": given})["query"] == {"mode": rest["mode"].upper(), "results": hits}
    return rest


def test_hybrid_search_reranking_and_grouping(client):
    groups = {}
    for point in sorted(POINTS, key=lambda point: -relevance(TEXT, point["text"])):
        if point["payload"]["year"] >= 2001:
            groups.setdefault(point["payload"]["author"], []).append(point["id"])
    expected = [(author, id) for author, ids in list(groups.items())[:3] for id in ids[:2]]
    request = {"text": TEXT, "mode": "hybrid", "filter": RECENT, "group_by": "author", "group_size": 2, "limit": 3}
    found = over_each(client, **request, rerank=True)
    assert [(hit["group"], hit["id"]) for hit in found["results"]] == expected and found["mode"] == "hybrid"
    assert [(hit["group"], hit["id"]) for hit in over_each(client, **request)["results"]] != expected


def test_graphql_brings_the_neighbours_that_rest_does(client):
    client.ok("PUT", "/collections/docs/documents/long", {"text": "# A\n\nOne.\n\n# B\n\nDrone.\n\n# C\n\nThree."})
    client.ok("GET", "/collections/docs/documents/long?wait_ms=20000")
    (rest,) = client.ok("POST", "/collections/docs/query", {"text": "drone", "mode": "keyword", "window": 1})["results"]
    query = """{ query(input: {collection: "docs", text: "drone", mode: KEYWORD, window: 1}) {
        results { id score payload before { id payload } after { id payload } } } }"""
    assert data(client, query)["query"]["results"] == [rest]
    assert [chunk["id"] for chunk in rest["before"] + rest["after"]] == ["long#0", "long#2"]


def test_each_option_reaches_the_plan(client):
    options = [
        {},
        {"mode": "keyword"},
        {"mode": "semantic"},
        {"vector": embedding("wax")},
        {"offset": 2},
        {"filter": RECENT},
        {"diversity": 0.9},
        {"with_payload": ["year"]},
    ]
    answers = {str(over_each(client, text=TEXT, limit=10, **option)["results"]) for option in options}
    assert len(answers) == len(options)


def test_graphql_returns_vectors_when_selected_and_names_a_wrong_argument(client):
    found = data(client, '{ query(input: {collection: "docs", text: "wax", limit: 1}) { results { id vector } } }')
    [hit] = found["query"]["results"]
    assert hit["vector"] == client.ok("GET", f"/collections/docs/vectors/{hit['id']}")["vector"]
    (code, message, _), _ = refusal(client, QUERY, {"in": {"collection": "docs", "text": "wax", "diversity": 2}})
    assert code == "VALIDATION_ERROR" and message.startswith("diversity")
