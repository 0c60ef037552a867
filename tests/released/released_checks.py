"""Compares what a node serves with a fixture's model. Search results are computed here, by brute force."""

import gzip
import json
import math
from urllib.parse import quote

import pytest

from named_vector_sample import check_named_vectors
from property_graph_sample import GRAPH, check_graph


def dot(a, b):
    return sum(x * y for x, y in zip(a, b, strict=True))


SCORES = {
    "dot": dot,
    "cosine": lambda a, b: dot(a, b) / math.hypot(*a) / math.hypot(*b),
    "euclidean": lambda a, b: 1 / (1 + math.dist(a, b)),
}


def scores_of(collection, query):
    score = SCORES[collection["settings"]["metric"]]
    return {key: score(query, point["vector"]) for key, point in collection["points"].items()}


def assert_same_points(served, expected, members):
    assert sorted(str(point["id"]) for point in served) == sorted(expected)
    for point in served:
        for member in members:
            assert (point.get(member) or None) == (expected[str(point["id"])].get(member) or None), (member, point)


def check_points(client, name, collection):
    path = f"/collections/{name}/vectors?limit=1000"
    page = client.ok("GET", path)
    served = page["vectors"]
    while page.get("next_cursor"):
        page = client.ok("GET", f"{path}&cursor={quote(page['next_cursor'])}")
        served += page["vectors"]
    assert_same_points(served, collection["points"], ("vector", "payload", "sparse", "named_vectors"))


def check_settings(client, name, collection):
    shown = client.ok("GET", f"/collections/{name}")
    shown["metric"] = shown["metric"].lower().removesuffix("product")
    assert shown["vector_count"] == len(collection["points"]), name
    for key, value in collection["settings"].items():
        assert value.items() <= shown[key].items() if isinstance(value, dict) else value == shown[key], (name, key)


def check_exact_search(client, name, collection):
    """Pages of points come from the store, whereas hits come from the segments."""
    query = [1 - d / 4 if d < 8 else d / 8 for d in range(collection["settings"]["dimension"])]
    scores = scores_of(collection, query)
    body = {"vector": query, "limit": 100, "params": {"exact": True}, "include_vectors": True}
    hits = client.ok("POST", f"/collections/{name}/search", body)["results"]
    best = pytest.approx(sorted(scores.values(), reverse=True)[:100], abs=1e-5)
    assert [hit["score"] for hit in hits] == best
    assert [scores[hit["id"]] for hit in hits] == best
    assert_same_points(hits, {hit["id"]: collection["points"][hit["id"]] for hit in hits}, ("vector", "payload"))


def check_filter_text_and_sparse_search(client, collections):
    def found(route, **body):
        return [hit["id"] for hit in client.ok("POST", f"/collections/{route}", {"limit": 100, **body})["results"]]

    def having(name, condition):
        return sorted(key for key, point in collections[name]["points"].items() if condition(point["payload"]))

    filtered = found("docs/search", vector=[1] * 6, filter={"must": [{"key": "n", "range": {"lt": 20}}]})
    assert sorted(filtered) == having("docs", lambda payload: payload["n"] < 20)
    by_word = found("docs/search/text", query="honey")
    assert sorted(by_word) == having("docs", lambda payload: "honey" in payload.get("content", ""))
    by_stem = found("texts/search/text", query="dances")
    assert sorted(by_stem) == having("texts", lambda payload: "dancing" in payload["content"])
    docs = collections["docs"]["points"]
    weights = {key: point["sparse"]["values"][0] for key, point in docs.items() if "sparse" in point}
    sparse = {"query_sparse": {"indices": [7], "values": [1]}, "algorithm": "weighted", "alpha": 0, "limit": 15}
    assert found("docs/hybrid_search", vector=[1] * 6, **sparse) == sorted(weights, key=weights.get, reverse=True)[:15]


def check_expiry_and_id_types(client, collections):
    """Reading a point shows neither, but a JSON backup does."""
    backup = client.ok("POST", "/hub/backups", {"name": "export", "format": "json"})["backup"]
    export = json.loads(gzip.decompress(client.get(f"/hub/backups/{backup['id']}/download").body))
    client.ok("DELETE", f"/hub/backups/{backup['id']}")
    exported = {collection["name"]: collection["vectors"] for collection in export["collections"]}
    for name, collection in collections.items():
        assert_same_points(exported[name], collection["points"], ("expires_at", "integer_id"))


def collection_names(client):
    return sorted(collection["name"] for collection in client.ok("GET", "/collections")["collections"])


def check_tenant(client, model):
    collections = dict(model)
    if graph := collections.pop(GRAPH, None):
        check_graph(client, graph)
    assert collection_names(client) == sorted(collections)
    for name, collection in collections.items():
        check_points(client, name, collection)
        if "named_vectors" in collection["settings"]:
            check_named_vectors(client, name, collection)
        else:
            check_settings(client, name, collection)
            check_exact_search(client, name, collection)
    check_points(client, "latest", collections["docs"])
    check_filter_text_and_sparse_search(client, collections)
    check_expiry_and_id_types(client, collections)


def check_deployment(deployment, stage):
    """Every tenant has exactly its own data of that stage, and local credentials have the rights that they had."""
    for tenant, client in deployment.tenants():
        check_tenant(client, tenant["expected"][stage])
        for other in deployment.manifest["tenants"]:
            assert client.get(f"/collections/only_{other['name']}").status == (200 if other is tenant else 404)
    credentials = deployment.manifest["credentials"]
    for reader in (deployment.client(credentials["reader_key"]), deployment.log_in(**credentials["user"])):
        assert reader.get("/auth/me").status == 200
        assert reader.get("/auth/users").status == 403
    assert deployment.client(credentials["revoked_key"]).get("/auth/me").status == 401
