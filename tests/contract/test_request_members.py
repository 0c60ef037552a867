"""A request member that changes which data is read, written or deleted works, or is refused by name."""

import re

import pytest

from mcp_client import Mcp

OF_ANN = {"must": [{"key": "owner", "match": {"value": "ann"}}]}
POINT = {"id": "new", "vector": [1, 1]}


@pytest.fixture
def name(single):
    name = single.create(shards=1)
    points = [
        {"id": who, "vector": [1, n], "payload": {"owner": who, "content": "honey", "file_path": who}}
        for n, who in enumerate(["bob", "ann"])
    ]
    single.client.ok("PUT", f"/collections/{name}/points", {"points": points})
    return name


def ids(answer):
    return [hit["id"] for hit in answer["results"]]


def refused_field(response):
    assert response.code == "VALIDATION_ERROR", response
    return response.json()["message"].partition(":")[0]


@pytest.mark.parametrize("spelling", ["dryRun", "dry-run", "DRYRUN", "preview"])
def test_a_dry_run_in_any_spelling_changes_nothing(single, name, spelling):
    before = single.points(name)
    for route, more in (("bulk_update_metadata", {"patch": {"a": 1}}), ("delete_by_filter", {"dry_run": None})):
        done = single.client.ok(
            "POST", f"/collections/{name}/vectors/{route}", {"filter": OF_ANN, **more, spelling: True}
        )
        assert done["matched"] == 1 and single.points(name) == before
    empty = single.create()
    assert Mcp(single.client).use("cleanup_empty_collections", **{spelling: True})["deleted_count"] == 0
    assert single.points(empty) == {}


@pytest.mark.parametrize("member", ["new_name", "newCollectionName", "destination", "target_collection"])
def test_a_restore_into_another_collection_does_not_overwrite_this_one(single, name, member):
    snapshot = single.client.ok("POST", f"/collections/{name}/snapshot")["id"]
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [POINT]})
    response = single.client.post(f"/collections/{name}/snapshots/{snapshot}/restore", {member: "copy"})
    assert refused_field(response) == member and POINT["id"] in single.points(name)


def test_every_route_that_writes_has_a_dry_run_or_refuses_it(single):
    checked = 0
    for template, operations in single.client.ok("GET", "/openapi.json")["paths"].items():
        for method, operation in operations.items():
            if (
                method == "get"
                or operation["x-waggle-permission"] in "PAR"
                or template.startswith(("/qdrant", "/hub/events"))
            ):
                continue
            path = re.sub(r"\{\w+\}", "none", template)
            response = single.client.request(method.upper(), path + "?dryRun=true")
            if response.status == 501:
                continue
            assert response.status == 400 and "dryRun" in response.text, (method, path)
            if "requestBody" not in operation:
                response = single.client.request(method.upper(), path, {"dry_run": True})
                assert response.status == 400 and "dry_run" in response.text, (method, path)
            checked += 1
    assert checked > 60


def test_a_filter_under_another_name_filters(single, name):
    client = single.client
    for member in ("where", "filters", "query_filter", "Filter"):
        query = {"vector": [1, 0], member: OF_ANN}
        assert ids(client.ok("POST", f"/collections/{name}/search", query)) == ["ann"]
        assert ids(client.ok("POST", "/batch_search", {"collection": name, "queries": [query]})["results"][0]) == [
            "ann"
        ]
        assert ids(Mcp(client).use("search", collection=name, **query)) == ["ann"]
        assert ids(client.ok("POST", "/semantic_search", {"collection": name, "query": "honey", member: OF_ANN})) == [
            "ann"
        ]
    foreign = client.post(f"/collections/{name}/search", {"vector": [1, 0], "where": {"owner": "ann"}})
    assert refused_field(foreign).startswith("filter")


@pytest.mark.parametrize("field, request_line, body", [
    ("dry_rnu", "POST @/vectors/delete_by_filter", {"filter": OF_ANN, "dry_rnu": True}),
    ("dryRun", "POST @/vectors/delete_by_filter", {"filter": OF_ANN, "dry_run": False, "dryRun": True}),
    ("dry_run", "POST @/vectors/delete_by_filter?dry_run", {"filter": OF_ANN}),
    ("ids", "POST @/vectors/delete_by_filter", {"filter": OF_ANN, "ids": []}),
    ("limit", "POST @/vectors/delete_by_filter", {"filter": OF_ANN, "limit": 1}),
    ("dry_run", "POST /batch_delete", {"ids": ["ann"], "dry_run": True}),
    ("filter", "POST /batch_delete", {"ids": ["bob"], "filter": OF_ANN}),
    ("if_version", "POST /delete", {"id": "ann", "if_version": 99}),
    ("ids", "DELETE @", {"ids": ["ann"]}),
    ("fliter", "POST @/search", {"vector": [1, 0], "fliter": OF_ANN}),
    ("namespace", "POST @/search", {"vector": [1, 0], "namespace": "ann"}),
    ("filter", "POST /batch_search", {"queries": [{"vector": [1, 0]}], "filter": OF_ANN}),
    ("collection", "POST /intelligent_search", {"query": "honey"}),
    ("offset", "POST /intelligent_search", {"query": "honey", "collections": [], "offset": 1}),
    ("cross_encoder_reranking", "POST /semantic_search", {"query": "honey", "cross_encoder_reranking": True}),
    ("where", "GET @/vectors?where=x", None),
    ("include_vectors", "GET @/vectors?include_vectors=never", None),
    ("ttl", "PUT @/points", {"points": [{**POINT, "ttl": 60}]}),
    ("text", "POST @/vectors", {"vectors": [{**POINT, "text": "lost"}]}),
    ("overwrite", "POST @/vectors", {"vectors": [POINT], "overwrite": False}),
    ("publicKey", "POST @/vectors", {"vectors": [{**POINT, "publicKey": "04ab"}]}),
    ("points", "PUT @/points", {"points": [POINT], "batch": {"ids": [1], "vectors": [[1, 1]]}}),
    ("vector", "POST /insert", {"text": "wax", "vector": [1, 1]}),
    ("expires_at", "PUT @/vectors/ann", {"expires_at": 1}),
    ("sparse", "PUT @/vectors/ann", {"sparse": {"indices": [1], "values": [1]}}),
    ("config.atomic", "POST /insert_texts", {"texts": [{"text": "wax"}, {}], "config": {"atomic": True}}),
    ("config.atomic", "POST /insert_vectors", {"vectors": [POINT, {"vector": [1]}], "config": {"atomic": True}}),
    ("config.atomic", "POST /batch_delete", {"ids": ["ann", ""], "config": {"atomic": True}}),
    ("parameters.max_length", "POST /embed", {"text": "wax comb", "parameters": {"max_length": 1}}),
    ("prefix", "POST /embed", {"text": "wax", "parameters": {"prefix": "query: "}}),
    ("name", "PUT @", {"name": "other"}),
    ("embedding_provider", "PUT @", {"embedding_provider": "other"}),
    ("replication_factor", "PUT @", {"replication_factor": 5}),
    ("replication_factor", "POST /collections", {"name": "r", "replication_factor": 5}),
    ("dimension", "POST /collections", {"name": "d", "dimension": 3, "config": {"dimension": 4}}),
    ("vectors", "POST /collections", {"name": "v", "vectors": {"image": {"size": 4}}}),
])  # fmt: skip
def test_what_would_be_ignored_is_refused(single, name, field, request_line, body):
    before = single.points(name)
    method, path = request_line.replace("@", f"/collections/{name}").split()
    assert refused_field(single.client.request(method, path, body and {"collection": name, **body})) == field
    assert single.points(name) == before


def test_tools_refuse_what_they_would_ignore(single, name):
    mcp = Mcp(single.client)
    assert mcp.fault("delete_collection", name=name, dry_run=True)["details"]["field"] == "dry_run"
    assert mcp.fault("delete_vector", collection=name, vector_id="bob", where=OF_ANN)["details"]["field"] == "where"
    assert len(single.points(name)) == 2


@pytest.mark.parametrize("settings", [
    {"dimensions": 4, "metric_type": "L2"},
    {"dim": 4, "similarityMetric": "euclidean"},
    {"vectors": {"size": 4, "distance": "Euclid"}},
    {"config": {"dimension": 4, "metric": "Euclidean"}},
    {"config": {"dimension": 4, "metric": 1}},
])  # fmt: skip
def test_a_collection_gets_the_dimension_and_metric_asked_for(single, settings):
    made = single.client.ok("POST", "/collections", {"name": next(single.names), **settings})
    assert (made["dimension"], made["metric"]) == (4, "Euclidean")


def test_harmless_members_and_unset_options_stay_accepted(single, name):
    client = single.client
    unset = {
        "namespace": "",
        "where": {},
        "cross_encoder_reranking": False,
        "group_by": None,
        "nprobe": 8,
        "trace": "x",
    }
    assert len(client.ok("POST", f"/collections/{name}/search?wait=true", {"vector": [1, 0], **unset})["results"]) == 2
    point = client.ok("GET", f"/collections/{name}/vectors/ann")
    client.ok("PUT", f"/collections/{name}/vectors/ann", point)
    client.ok("PUT", f"/collections/{name}/points?dry_run=false", {"points": [point], "overwrite": True})
    client.ok("PUT", f"/collections/{name}", client.ok("GET", f"/collections/{name}"))
    client.ok("DELETE", f"/collections/{name}", "not JSON")


def test_renaming_leaves_payloads_as_they_are(single, name):
    payload = {"dryRun": True, "Payload": {"where": 2**64 - 1}, "ratio": 1.0}
    single.client.ok("POST", "/insert_vectors", {"collectionName": name, "Vectors": [{**POINT, "Payload": payload}]})
    assert repr(single.points(name)["new"]) == repr(payload)


def test_context_filters_rank_and_filter_excludes(single, name):
    query = {"collection": name, "query": "honey", "context_filters": {"owner": "bob"}}
    assert ids(single.client.ok("POST", "/contextual_search", query)) == ["bob", "ann"]
    assert ids(Mcp(single.client).use("contextual_search", **query)) == ["bob", "ann"]
    assert ids(single.client.ok("POST", "/contextual_search", {**query, "filter": OF_ANN})) == ["ann"]
    paged = single.client.post("/contextual_search", {**query, "offset": 1})
    assert paged.status == 400 and paged.json()["details"]["field"] == "offset"


def test_a_search_within_a_file(single, name):
    assert ids(
        single.client.ok("POST", f"/collections/{name}/search/file", {"file_path": "ann", "within_file": True})
    ) == ["ann"]


def test_embed_takes_a_dimension(single):
    vector = single.client.ok(
        "POST", "/embed", {"text": "wax comb", "model": "bm25", "dimensions": 8, "normalize": True}
    )["embedding"]
    assert len(vector) == 8 and sum(x * x for x in vector) == pytest.approx(1)


def test_has_vector_knows_the_name_given_on_qdrants_routes(single):
    client = single.client
    client.ok("PUT", "/qdrant/collections/named", {"vectors": {"image": {"size": 2, "distance": "Dot"}}})
    client.ok("PUT", "/collections/named/points", {"points": [POINT]})
    lacking = {"filter": {"must_not": [{"has_vector": "image"}]}}
    assert ids(client.ok("POST", "/collections/named/search", {"vector": [1, 0], **lacking})) == []
    assert client.ok("POST", "/collections/named/vectors/delete_by_filter", lacking)["deleted"] == 0


def test_a_batch_counts_all_its_items(single, name):
    for tool, done, items in (
        ("insert_vectors", "inserted", {"vectors": [POINT, {"vector": [1]}]}),
        ("batch_update", "updated", {"updates": [POINT, {"id": "none"}]}),
        ("batch_delete", "deleted", {"ids": ["new", "none"]}),
    ):
        answer = Mcp(single.client).use(tool, collection=name, **items)
        assert (answer["count"], answer[done], answer["failed"]) == (2, 1, 1)
    assert Mcp(single.client).use("delete_vector", collection=name, vector_ids=["ann", "none"])["count"] == 1


@pytest.mark.parametrize("container", ["options", "config", "params"])
def test_an_option_in_an_unread_object_is_refused(single, name, container):
    before, path = single.points(name), f"/collections/{name}"
    deleted = single.client.post(f"{path}/vectors/delete_by_filter", {"filter": OF_ANN, container: {"dry_run": True}})
    assert refused_field(deleted) == f"{container}.dry_run" and single.points(name) == before
    assert "filter" in refused_field(
        single.client.post(f"{path}/search", {"vector": [1, 0], container: {"filter": OF_ANN}})
    )
    single.client.ok("POST", f"{path}/search", {"vector": [1, 0], container: {"nprobe": 8, "filter": None}})


@pytest.mark.parametrize("member", ["from", "start", "size", "dense_weight", "semanticRatio"])
def test_other_products_pages_and_weights_are_refused(single, name, member):
    body = {"vector": [1, 0], "query": "honey", member: 1}
    assert refused_field(single.client.post(f"/collections/{name}/hybrid_search", body)) == member


def test_metadata_beside_a_payload_is_refused_unless_the_point_was_read(single, name):
    path = f"/collections/{name}/vectors/bob"
    assert refused_field(single.client.put(path, {"payload": {"a": 1}, "metadata": {"b": 2}})) == "metadata"
    edited = {**single.client.ok("GET", path), "payload": {"a": 1}}
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [edited]})
    assert single.client.ok("GET", path)["payload"] == {"a": 1}
