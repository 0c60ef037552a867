"""Collections, indexes, aliases and the service itself."""
import pytest

from qdrant_routes import Qdrant


def test_service(node, qdrant):
    about = qdrant.request("GET", "").json()
    assert about["title"] and about["version"] == "1.20.0" and about["waggle_version"] and "commit" in about
    for path, text in (("/healthz", "healthz check passed"), ("/livez", "livez check passed"), ("/readyz", "all shards are ready")):
        assert qdrant.request("GET", path).text == text
    qdrant.collection()
    assert qdrant.ok("GET", "/telemetry")["collections"] == {"number_of_collections": 1}
    assert "waggle_http_requests_total" in qdrant.request("GET", "/metrics").text
    assert qdrant.ok("GET", "/cluster") == {"status": "disabled"}


def test_it_can_be_turned_off(make_node):
    node = make_node(settings={"qdrant.enabled": "false"}).start()
    Qdrant(node.client()).refused("GET", "/collections", status=404, code="ROUTE_NOT_FOUND")


def test_shape_of_a_collection(qdrant):
    qdrant.collection(metadata={"owner": "library"}, on_disk_payload=False, hnsw_config={"m": 24, "ef_construct": 99})
    qdrant.upsert((1, [1, 0]), (2, [0, 1]))
    shown = qdrant.ok("GET", "/collections/docs")
    config = shown.pop("config")
    assert shown == {"status": "green", "optimizer_status": "ok", "indexed_vectors_count": 0, "points_count": 2,
                     "segments_count": 1, "payload_schema": {}}
    assert config["params"] == {"vectors": {"size": 2, "distance": "Cosine"}, "shard_number": 1, "replication_factor": 1,
                                "write_consistency_factor": 1, "on_disk_payload": False}
    assert config["hnsw_config"]["m"] == 24 and config["hnsw_config"]["ef_construct"] == 99
    assert config["metadata"] == {"owner": "library"} and config["quantization_config"] is None
    assert qdrant.ok("PATCH", "/collections/docs", {"metadata": {"shelf": 3}, "params": {"replication_factor": 3}}) is True
    config = qdrant.ok("GET", "/collections/docs")["config"]
    assert config["metadata"] == {"owner": "library", "shelf": 3} and config["params"]["replication_factor"] == 3


def test_forms_of_a_creation(qdrant):
    vectors = {"size": 2, "distance": "Euclid"}
    for n, body in enumerate(({"vectors": vectors}, {"config": {"vectors": vectors}}, {"config": {"params": {"vectors": vectors}}})):
        assert qdrant.ok("PUT", f"/collections/c{n}", body) is True
        assert qdrant.ok("GET", f"/collections/c{n}")["config"]["params"]["vectors"] == vectors


@pytest.mark.parametrize("body, status, code", [
    ({"size": 2, "distance": "Dot"}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Hamming"}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 0, "distance": "Dot"}}, 422, "VALIDATION_ERROR"),
    ({"vectors": {"distance": "Dot"}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"a": {"size": 2, "distance": "Dot"}, "b": {"size": 2, "distance": "Dot"}}, "sparse_vectors": {"a": {}}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "mean"}}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot"}, "metadata": []}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot"}, "quantization_config": {"binary": {"encoding": "three_bits"}}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot"}, "quantization_config": {"turbo": {"bits": 4}}}, 400, "VALIDATION_ERROR"),
    ({"vectors": {"size": 2, "distance": "Dot"}, "quantization_config": {"scalar": {"type": "int4"}}}, 400, "VALIDATION_ERROR"),
    ("{", 400, "PARSE_ERROR"),
])
def test_refused_creations(qdrant, body, status, code):
    qdrant.refused("PUT", "/collections/docs", body, status, code)
    assert qdrant.ok("GET", "/collections") == {"collections": []}


def test_quantization(node, qdrant):
    def shown():
        return qdrant.ok("GET", "/collections/docs")["config"]["quantization_config"], node.client().ok("GET", "/collections/docs")["quantization"]["type"]

    int8 = {"scalar": {"type": "int8"}}
    qdrant.ok("PUT", "/collections/docs", {"vectors": {"size": 2, "distance": "Dot"}, "quantization_config": {"scalar": {"type": "int8", "always_ram": True}}})
    assert shown() == ({"scalar": {"type": "int8", "always_ram": True}}, "sq8")
    qdrant.ok("PATCH", "/collections/docs", {"quantization_config": {"binary": {"always_ram": True}}})
    assert shown() == ({"binary": {"always_ram": True}}, "binary")
    qdrant.refused("PATCH", "/collections/docs", {"quantization_config": {"scalar": {}}, "hnsw_config": {"m": 99}})
    assert qdrant.ok("GET", "/collections/docs")["config"]["hnsw_config"]["m"] == 16
    qdrant.ok("PATCH", "/collections/docs", {"quantization_config": "Disabled"})
    assert shown() == (None, "none")
    qdrant.ok("DELETE", "/collections/docs")
    qdrant.ok("PUT", "/collections/docs", {"vectors": {"text": {"size": 2, "distance": "Dot", "quantization_config": int8}}})
    assert shown() == (int8, "sq8")


def test_a_collection_is_there_or_not(node, qdrant):
    assert qdrant.ok("GET", "/collections/docs/exists") == {"exists": False}
    assert qdrant.ok("DELETE", "/collections/docs") is False
    qdrant.collection()
    assert qdrant.ok("GET", "/collections/docs/exists") == {"exists": True}
    assert node.client().ok("GET", "/collections/docs")["dimension"] == 2
    qdrant.refused("PUT", "/collections/docs", {"vectors": {"size": 2, "distance": "Dot"}}, 409, "COLLECTION_ALREADY_EXISTS",
                   "Wrong input: Collection `docs` already exists!")
    assert qdrant.ok("DELETE", "/collections/docs") is True
    qdrant.refused("GET", "/collections/docs", status=404, code="COLLECTION_NOT_FOUND", sentence="Not found: Collection `docs` doesn't exist!")


@pytest.mark.parametrize("method, path", [
    ("GET", "/snapshots"), ("POST", "/collections/docs/shards/delete")])
def test_what_comes_later_says_so(qdrant, method, path):
    qdrant.refused(method, path, {} if method != "GET" else None, 501, "NOT_IMPLEMENTED")


def test_unknown_routes(qdrant):
    qdrant.refused("GET", "/nowhere", status=404, code="ROUTE_NOT_FOUND")
    qdrant.refused("DELETE", "/telemetry", status=405, code="METHOD_NOT_ALLOWED")


def test_a_named_vector(node, qdrant):
    qdrant.ok("PUT", "/collections/docs", {"vectors": {"text": {"size": 2, "distance": "Dot"}}})
    assert qdrant.ok("GET", "/collections/docs")["config"]["params"]["vectors"] == {"text": {"size": 2, "distance": "Dot"}}
    qdrant.upsert((1, {"text": [1, 2]}))
    node.restart()
    qdrant = Qdrant(node.client())
    assert qdrant.ok("GET", "/collections/docs/points/1") == {"id": 1, "payload": {}, "vector": {"text": [1, 2]}}
    for body in ({"vector": {"name": "text", "vector": [1, 0]}}, {"vector": [1, 0], "using": "text"}):
        assert qdrant.ids("search", body) == [1]
    assert qdrant.ids("query", {"query": [1, 0], "using": "text"}) == [1]
    qdrant.refused("POST", "/collections/docs/points/query", {"query": [1, 0], "using": "image"})
    qdrant.refused("PUT", "/collections/docs/points", {"points": [{"id": 2, "vector": {"image": [1, 2]}}]})


def test_indexes(qdrant):
    qdrant.collection()
    qdrant.upsert((1, [1, 0], {"kind": "a"}), (2, [0, 1], {"kind": None}), (3, [1, 1]))
    done = qdrant.ok("PUT", "/collections/docs/index?wait=true", {"field_name": "kind", "field_schema": "keyword"})
    assert done["status"] == "completed" and done["operation_id"] > 0
    text = {"type": "text", "tokenizer": "word"}
    qdrant.ok("PUT", "/collections/docs/index", {"field_name": "body", "field_schema": text})
    assert qdrant.ok("GET", "/collections/docs")["payload_schema"] == {
        "kind": {"data_type": "keyword", "points": 1}, "body": {"data_type": "text", "params": text, "points": 0}}
    qdrant.ok("DELETE", "/collections/docs/index/body")
    assert set(qdrant.ok("GET", "/collections/docs")["payload_schema"]) == {"kind"}
    for body in ({"field_name": "kind"}, {"field_name": "kind", "field_schema": "colour"}, {"field_schema": "keyword"}):
        qdrant.refused("PUT", "/collections/docs/index", body)


def alias(qdrant, *actions):
    return qdrant.ok("POST", "/collections/aliases", {"actions": list(actions)})


def create(name, collection):
    return {"create_alias": {"alias_name": name, "collection_name": collection}}


def test_an_alias_works_everywhere(node, qdrant):
    for name in ("docs", "papers"):
        qdrant.collection(name)
    qdrant.upsert((1, [1, 0]), name="docs")
    assert alias(qdrant, create("now", "docs"), create("then", "papers")) is True
    assert qdrant.ids("search", {"vector": [1, 0]}, name="now") == [1]
    native = node.client()
    assert native.ok("GET", "/collections/now")["name"] == "docs"
    native.ok("POST", "/collections/now/points", {"points": [{"id": 2, "vector": [0, 1]}]})
    assert qdrant.ok("POST", "/collections/docs/points/count") == {"count": 2}
    # Two names change places in one step, and a restart keeps them.
    alias(qdrant, create("now", "papers"), create("then", "docs"))
    node.restart()
    qdrant, native = Qdrant(node.client()), node.client()
    assert qdrant.ok("POST", "/collections/then/points/count") == {"count": 2}
    assert qdrant.ok("POST", "/collections/now/points/count") == {"count": 0}
    # They follow their collection when it is renamed, and go with it.
    native.ok("POST", "/collections/docs/rename", {"new_name": "letters"})
    assert qdrant.ok("GET", "/collections/letters/aliases") == {"aliases": [{"alias_name": "then", "collection_name": "letters"}]}
    assert qdrant.ok("DELETE", "/collections/letters") is True
    qdrant.refused("GET", "/collections/then", status=404, code="COLLECTION_NOT_FOUND", sentence="Not found: Collection `then` doesn't exist!")
    qdrant.collection("then")


def test_whoever_deletes_an_alias_keeps_the_collection(node, qdrant):
    qdrant.collection()
    alias(qdrant, create("now", "docs"))
    native = node.client()
    assert native.delete("/collections/now").code == "CONFLICT"
    qdrant.refused("DELETE", "/collections/now", status=409, code="CONFLICT")
    assert "docs" not in native.ok("DELETE", "/collections/cleanup")["collections"], "an alias says that it is in use"
    assert qdrant.ok("GET", "/collections/now")["points_count"] == 0


def test_aliases_happen_together_or_not_at_all(qdrant):
    qdrant.collection()
    alias(qdrant, create("a", "docs"))
    body = {"actions": [create("b", "docs"), {"delete_alias": {"alias_name": "a"}}, create("c", "nowhere")]}
    qdrant.refused("POST", "/collections/aliases", body, 404, "COLLECTION_NOT_FOUND", "Not found: Collection `nowhere` doesn't exist!")
    assert qdrant.ok("GET", "/aliases") == {"aliases": [{"alias_name": "a", "collection_name": "docs"}]}
    # A collection's name is nobody's alias, and the other way round.
    qdrant.refused("POST", "/collections/aliases", {"actions": [create("docs", "docs")]}, 409, "COLLECTION_ALREADY_EXISTS")
    qdrant.refused("PUT", "/collections/a", {"vectors": {"size": 2, "distance": "Dot"}}, 409, "COLLECTION_ALREADY_EXISTS")
    assert alias(qdrant, {"delete_alias": {"alias_name": "none"}}) is True
    for actions in ([{}], [{"create_alias": {}}], [create("a/b", "docs")], [{**create("x", "docs"), "delete_alias": {"alias_name": "a"}}]):
        qdrant.refused("POST", "/collections/aliases", {"actions": actions})
