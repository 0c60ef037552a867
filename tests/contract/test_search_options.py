"""`offset` in every native search, and the options of hybrid search."""

import random

import pytest

from mcp_client import Mcp

COUNT = 230
HYBRID = {"query": "honey", "vector": [1, 0]}


@pytest.fixture(scope="module")
def name(deployment):
    """Points with many equal scores, whose vectors and texts rank independently."""
    name, draw = deployment.create(), random.Random(3)
    points = [
        {
            "id": n,
            "vector": [9, draw.randrange(20)],
            "payload": {"content": "honey" + " wax" * draw.randrange(1, 20), "file_path": "a"},
        }
        for n in range(COUNT)
    ]
    deployment.client.ok("PUT", f"/collections/{name}/points", {"points": points})
    return name


def ids(hits):
    return [int(hit["id"]) for hit in hits]


def check_pages(page_at):
    for limit in (17, 50):
        seen = [id for offset in range(0, COUNT + limit, limit) for id in ids(page_at(offset=offset, limit=limit))]
        assert sorted(seen) == list(range(COUNT))


@pytest.mark.parametrize("path, query", [
    ("@/search", {"vector": [1, 0]}),
    ("@/explain", {"vector": [1, 0]}),
    ("@/search/text", {"query": "honey"}),
    ("@/search/file", {"file_path": "a", "within_file": True}),
    ("@/hybrid_search", HYBRID),
    ("@/hybrid_search", {**HYBRID, "alpha": 0.4}),
    ("/semantic_search", {"query": "honey"}),
    ("/contextual_search", {"query": "honey"}),
    ("/multi_collection_search", {"query": "honey", "max_per_collection": COUNT}),
])  # fmt: skip
def test_pages_hold_each_point_once(deployment, name, path, query):
    body = {**query, "collections": [name]} if "multi" in path else {**query, "collection": name}
    path = path.replace("@", f"/collections/{name}")
    check_pages(lambda **page: deployment.client.ok("POST", path, {**body, **page})["results"])


def test_pages_in_batches_and_other_protocols(deployment, name):
    client = deployment.client

    def in_a_batch(**page):
        return client.ok("POST", "/batch_search", {"collection": name, "queries": [{"vector": [1, 0], **page}] * 2})[
            "results"
        ][1]["results"]

    def by_graphql(**page):
        variables = {"in": {"collection": name, "vector": [1, 0], **page}}
        return client.ok(
            "POST",
            "/graphql",
            {"query": "query($in: SearchInput!) { search(input: $in) { id } }", "variables": variables},
            {"Content-Type": "application/json"},
        )["data"]["search"]

    check_pages(in_a_batch)
    check_pages(by_graphql)
    for tool, limit_name in (("search", "limit"), ("search_semantic", "max_results"), ("search_hybrid", "final_k")):

        def by_tool(limit, tool=tool, limit_name=limit_name, **page):
            return Mcp(client).use(tool, collection=name, query="honey", **page, **{limit_name: limit})["results"]

        check_pages(by_tool)


@pytest.mark.parametrize("algorithm", [None, "rrf", "weighted"])
def test_alpha_chooses_between_vector_and_text(deployment, name, algorithm):
    def search(route, **body):
        return ids(deployment.client.ok("POST", f"/collections/{name}/{route}", {"limit": 5, **body})["results"])

    assert search("hybrid_search", **HYBRID, algorithm=algorithm, alpha=1) == search("search", vector=[1, 0])
    assert search("hybrid_search", **HYBRID, algorithm=algorithm, alpha=0) == search("search/text", query="honey")


def test_a_large_limit_is_filled(deployment, name):
    client = deployment.client
    for member in ("limit", "final_k", "top_k"):
        assert client.ok("POST", f"/collections/{name}/hybrid_search", {**HYBRID, member: 90})["total"] == 90
    assert Mcp(client).use("search_hybrid", collection=name, query="honey", final_k=90)["total"] == 90
    found = client.ok("POST", "/intelligent_search", {"query": "honey", "collections": [name], "max_results": 220})
    assert len(set(ids(found["results"]))) == 220


def test_hybrid_search_applies_the_threshold(deployment, name):
    path, body = f"/collections/{name}/hybrid_search", {**HYBRID, "algorithm": "weighted", "limit": 100}
    hits = deployment.client.ok("POST", path, body)["results"]
    kept = deployment.client.ok("POST", path, {**body, "threshold": 0.55})["results"]
    assert kept == [hit for hit in hits if hit["score"] >= 0.55] and 0 < len(kept) < len(hits)


def test_at_alpha_zero_the_weakest_match_precedes_what_does_not_match(single):
    path = f"/collections/{single.create()}"
    texts = {"a": "nothing", "y": "honey honey", "z": "honey and bread"}
    points = [{"id": id, "vector": [1, 1], "payload": {"content": text}} for id, text in texts.items()]
    single.client.ok("PUT", f"{path}/points", {"points": points})
    found = single.client.ok("POST", f"{path}/hybrid_search", {"vector": [1, 0], "query": "honey", "alpha": 0})
    assert [hit["id"] for hit in found["results"]] == ["y", "z", "a"]
