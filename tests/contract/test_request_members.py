"""A request member works, or is refused by name. test_unknown_input.py has the cases that the schemas generate."""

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


@pytest.mark.parametrize("spelling", ["dryRun", "dry-run", "DRYRUN", "is_dry_run", "dry_rnu"])
def test_a_misspelt_dry_run_is_refused_with_the_right_name(single, name, spelling):
    before = single.points(name)
    for route, more in (("bulk_update_metadata", {"patch": {"a": 1}}), ("delete_by_filter", {})):
        answer = single.client.post(f"/collections/{name}/vectors/{route}", {"filter": OF_ANN, **more, spelling: True})
        assert answer.json()["message"] == f"{spelling}: is unknown; did you mean 'dry_run'?"
    assert single.points(name) == before


@pytest.mark.parametrize("prefix", ["", "/qdrant", "/vectorizer"])
@pytest.mark.parametrize("rest, body", [
    ("?id=ann", None),
    ("/", None),
    ("", {"points": ["ann"]}),
    ("", ["ann"]),
    ("", "id=ann"),
    ("", {"collection": "another"}),
    ("?user_id=11111111-1111-4111-8111-111111111111", None),
])  # fmt: skip
def test_a_delete_that_means_less_than_the_collection_is_refused(single, name, prefix, rest, body):
    assert single.client.request("DELETE", f"{prefix}/collections/{name}{rest}", body).status == 400
    assert len(single.points(name)) == 2


def test_a_point_with_the_id_of_two_dots_can_be_deleted(single, name):
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [{**POINT, "id": ".."}]})
    single.client.ok("DELETE", f"/collections/{name}/vectors/%2E%2E")
    assert sorted(single.points(name)) == ["ann", "bob"]


@pytest.mark.parametrize("member", ["new_name", "newCollectionName", "destination", "target_collection"])
def test_a_restore_into_another_collection_does_not_overwrite_this_one(single, name, member):
    snapshot = single.client.ok("POST", f"/collections/{name}/snapshot")["id"]
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [POINT]})
    response = single.client.post(f"/collections/{name}/snapshots/{snapshot}/restore", {member: "copy"})
    assert refused_field(response) == member and POINT["id"] in single.points(name)


@pytest.mark.parametrize("member", ["where", "filters", "query_filter", "Filter", "metadata", "payload", "user_id"])
def test_a_filter_under_another_name_is_refused(single, name, member):
    client, query = single.client, {"vector": [1, 0], member: OF_ANN}
    assert refused_field(client.post(f"/collections/{name}/search", query)) == member
    assert refused_field(client.post(f"/collections/{name}/query", query)) == member
    assert refused_field(client.post("/batch_search", {"collection": name, "queries": [query]})) == f"queries.{member}"
    assert Mcp(client).fault("search", collection=name, **query)["details"]["field"] == member
    fault = Mcp(client).fault("batch_search", collection=name, queries=[query])
    assert fault["details"]["field"] == f"queries.{member}"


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
    ("offset", "POST /intelligent_search", {"offset": 1, "query": "honey", "collections": []}),
    ("cross_encoder_reranking", "POST /semantic_search", {"query": "honey", "cross_encoder_reranking": "yes"}),
    ("k", "POST @/search", {"vector": [1, 0], "limit": 1, "k": 2}),
    ("limit", "GET @/vectors?limit=1&limit=2", None),
    ("on_disk", "PUT @", {"on_disk": "true"}),
    ("where", "GET @/vectors?where=x", None),
    ("include_vectors", "GET @/vectors?include_vectors=never", None),
    ("points.ttl", "PUT @/points", {"points": [{**POINT, "ttl": 60}]}),
    ("vectors.text", "POST @/vectors", {"vectors": [{**POINT, "text": "lost"}]}),
    ("overwrite", "POST @/vectors", {"vectors": [POINT], "overwrite": False}),
    ("vectors.public_key", "POST @/vectors", {"vectors": [{**POINT, "public_key": "04ab"}]}),
    ("points", "PUT @/points", {"points": [POINT], "batch": {"ids": [1], "vectors": [[1, 1]]}}),
    ("vector", "POST /insert", {"text": "wax", "vector": [1, 1]}),
    ("expires_at", "PUT @/vectors/ann", {"expires_at": 1}),
    ("sparse", "PUT @/vectors/ann", {"sparse": {"indices": [1], "values": [1]}}),
    ("config.atomic", "POST /insert_texts", {"texts": [{"text": "wax"}, {}], "config": {"atomic": True}}),
    ("config.atomic", "POST /insert_vectors", {"vectors": [POINT, {"vector": [1]}], "config": {"atomic": True}}),
    ("config.atomic", "POST /batch_delete", {"ids": ["ann", ""], "config": {"atomic": True}}),
    ("parameters.max_length", "POST /embed", {"text": "wax comb", "parameters": {"max_length": 1}}),
    ("parameters.prefix", "POST /embed", {"text": "wax", "parameters": {"prefix": "query: "}}),
    ("name", "PUT @", {"name": "other"}),
    ("embedding_provider", "PUT @", {"embedding_provider": "other"}),
    ("replication_factor", "PUT @", {"replication_factor": 5}),
    ("replication_factor", "POST /collections", {"name": "r", "replication_factor": 5}),
    ("dimension", "POST /collections", {"name": "d", "dimension": 3, "config": {"dimension": 4}}),
    ("vectors.image", "POST /collections", {"name": "v", "vectors": {"image": {"size": 4}}}),
])  # fmt: skip
def test_what_would_be_ignored_is_refused(single, name, field, request_line, body):
    before = single.points(name)
    method, path = request_line.replace("@", f"/collections/{name}").split()
    if body and "@" not in request_line and path not in ("/collections", "/embed"):
        body = {**body, "collection": name}
    assert refused_field(single.client.request(method, path, body)) == field
    assert single.points(name) == before


def test_tools_refuse_what_they_would_ignore(single, name):
    mcp = Mcp(single.client)
    assert mcp.fault("delete_collection", name=name, dry_run=True)["details"]["field"] == "dry_run"
    assert mcp.fault("delete_vector", collection=name, vector_id="bob", where=OF_ANN)["details"]["field"] == "where"
    assert len(single.points(name)) == 2


@pytest.mark.parametrize("settings", [
    {"dimension": 4, "similarity_metric": "L2"},
    {"vectors": {"size": 4, "distance": "Euclid"}},
    {"config": {"dimension": 4, "metric": "Euclidean"}},
    {"config": {"dimension": 4, "metric": 1}},
])  # fmt: skip
def test_a_collection_gets_the_dimension_and_metric_asked_for(single, settings):
    made = single.client.ok("POST", "/collections", {"name": next(single.names), **settings})
    assert (made["dimension"], made["metric"]) == (4, "Euclidean")


def test_the_hints_of_other_products_clients_are_accepted(single, name):
    client, path = single.client, f"/collections/{name}"
    assert len(ids(client.ok("POST", f"{path}/search", {"vector": [1, 0], "collection": name, "payload": ["a"]}))) == 2
    text = {"collection": name, "query": "honey", "cross_encoder_reranking": False}
    assert len(ids(client.ok("POST", "/semantic_search", text))) == 2
    batch = {"vectors": [{**POINT, "public_key": None}], "config": {"max_batch_size": 9, "parallel_workers": 2}}
    assert client.ok("POST", f"{path}/vectors?wait=true", batch)["inserted"] == 1
    point = client.ok("GET", f"{path}/vectors/ann")
    client.ok("PUT", f"{path}/vectors/ann", point)
    client.ok("PUT", f"{path}/points", {"points": [point], "wait": True})
    assert single.points(name)["ann"] == point["payload"]


def test_camel_case_is_read_below_vectorizer_and_leaves_payloads_as_they_are(single, name):
    payload = {"dryRun": True, "Payload": {"where": 2**64 - 1}, "ratio": 1.0}
    body = {"collection": name, "vectors": [{**POINT, "payload": payload, "publicKey": None}]}
    assert refused_field(single.client.post("/insert_vectors", body)) == "vectors.publicKey"
    single.client.ok("POST", "/vectorizer/insert_vectors", body)
    assert repr(single.points(name)["new"]) == repr(payload)
    search = {"collection": name, "query": "honey", "contextFilters": {"owner": "ann"}, "maxResults": 5}
    assert ids(single.client.ok("POST", "/vectorizer/contextual_search", search)) == ["ann"]


def test_context_filters_exclude_and_context_boost_ranks(single, name):
    query = {"collection": name, "query": "honey", "context_filters": {"owner": "bob"}}
    assert ids(single.client.ok("POST", "/contextual_search", query)) == ["bob"]
    assert ids(Mcp(single.client).use("contextual_search", **query)) == ["bob"]
    assert ids(single.client.ok("POST", "/contextual_search", {**query, "filter": OF_ANN})) == []
    query = {"collection": name, "query": "honey", "context_boost": {"owner": "bob"}}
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
    body = {"text": "wax comb", "model": "bm25", "dimension": 8, "normalize": True}
    vector = single.client.ok("POST", "/embed", body)["embedding"]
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


def test_metadata_beside_a_payload_is_refused_unless_the_point_was_read(single, name):
    path = f"/collections/{name}/vectors/bob"
    assert refused_field(single.client.put(path, {"payload": {"a": 1}, "metadata": {"b": 2}})) == "metadata"
    edited = {**single.client.ok("GET", path), "payload": {"a": 1}}
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [edited]})
    assert single.client.ok("GET", path)["payload"] == {"a": 1}
