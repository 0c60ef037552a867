"""A message means what its REST form means, also where no route serves the feature. Qdrant's client converts between
the two forms, and the node's translation must undo that."""

import base64
import datetime
import importlib
import json
import struct

import pytest

from grpc_examples import METHODS, messages, serialized
from grpc_nodes import models as m

conversion = importlib.import_module("qdrant_client.conversions.conversion")
ToGrpc, ToRest = conversion.RestToGrpc, conversion.GrpcToRest
POINTS, COLLECTIONS = "/qdrant.Points/", "/qdrant.Collections/"
DENSE, MULTI, SPARSE = [0.5, -1.0], [[0.5, 1.0], [2.0, 0.25]], m.SparseVector(indices=[3, 2**32 - 1], values=[0.5, 2])
UUID = "6f1c2f0e-8d1b-4c57-9d0a-3b1f5a7c9e21"
PAYLOAD = {
    "integer": -(2**63),
    "whole": 3.0,
    "huge": 1.2345678901234567e19,
    "text": 'é "quoted"\n\0',
    "": [None, True, [], {}, [0.1, {"deep": False}]],
}
HERE = m.GeoPoint(lon=0, lat=52.5)
RING = m.GeoLineString(points=[HERE, m.GeoPoint(lon=1, lat=0), m.GeoPoint(lon=2, lat=1), HERE])
WHEN = datetime.datetime(1969, 7, 20, 20, 17, 40, 123456, datetime.UTC)
MATCHES = [
    *(m.MatchValue(value=value) for value in ("", 0, -5, False)),
    *(m.MatchAny(any=values) for values in (["a", ""], [1, -2], [])),
    *(m.MatchExcept(**{"except": values}) for values in (["a"], [0])),
    m.MatchText(text="a b"),
    m.MatchTextAny(text_any="a b"),
    m.MatchPhrase(phrase="a b"),
]
FILTER = m.Filter(
    must=[
        *(m.FieldCondition(key="a", match=match) for match in MATCHES),
        m.FieldCondition(key="a", range=m.Range(gt=0, lte=0.1)),
        m.FieldCondition(key="a", values_count=m.ValuesCount(gte=0, lt=2)),
        m.FieldCondition(key="a", range=m.DatetimeRange(gte=WHEN)),
        m.FieldCondition(key="a", is_empty=False),
        m.FieldCondition(key="a", is_null=False),
        m.FieldCondition(key="a", geo_radius=m.GeoRadius(center=HERE, radius=0.1)),
        m.FieldCondition(key="a", geo_bounding_box=m.GeoBoundingBox(top_left=HERE, bottom_right=HERE)),
        m.FieldCondition(key="a", geo_polygon=m.GeoPolygon(exterior=RING, interiors=[RING])),
    ],
    should=[m.HasIdCondition(has_id=[0, 2**64 - 1, UUID]), m.HasIdCondition(has_id=[]), m.Filter()],
    must_not=[
        m.IsEmptyCondition(is_empty=m.PayloadField(key="a")),
        m.IsNullCondition(is_null=m.PayloadField(key="a")),
        m.NestedCondition(nested=m.Nested(key="a", filter=m.Filter(must=[m.HasVectorCondition(has_vector="")]))),
    ],
    min_should=m.MinShould(conditions=[m.HasVectorCondition(has_vector="image")], min_count=1),
)
PAIR = m.ContextPair(positive=1, negative=DENSE)
DECAY = m.DecayParamsExpression(x="a", target=m.DatetimeExpression(datetime="2020-01-01"), scale=0.1, midpoint=0.5)
TERMS = [
    0.0,
    "$score[0]",
    m.FieldCondition(key="a", match=m.MatchValue(value=1)),
    m.GeoDistance(geo_distance=m.GeoDistanceParams(origin=HERE, to="a")),
    m.DatetimeKeyExpression(datetime_key="a"),
    m.MultExpression(mult=[0.1, m.NegExpression(neg=m.AbsExpression(abs=m.SqrtExpression(sqrt="a")))]),
    m.DivExpression(div=m.DivParams(left=1, right="a", by_zero_default=0)),
    m.PowExpression(pow=m.PowParams(base=m.ExpExpression(exp=1), exponent=m.LnExpression(ln=2))),
    m.Log10Expression(log10="a"),
    m.LinDecayExpression(lin_decay=DECAY),
    m.ExpDecayExpression(exp_decay=DECAY),
    m.GaussDecayExpression(gauss_decay=DECAY),
]
QUERIES = [
    *(m.NearestQuery(nearest=one) for one in (0, UUID, DENSE, MULTI, SPARSE)),
    m.NearestQuery(nearest=m.Document(text="a", model="b", options={"c": 1})),
    m.NearestQuery(nearest=DENSE, mmr=m.Mmr(diversity=0, candidates_limit=5)),
    m.RecommendQuery(recommend=m.RecommendInput(positive=[1, DENSE], negative=[SPARSE], strategy="sum_scores")),
    m.DiscoverQuery(discover=m.DiscoverInput(target=2, context=[PAIR])),
    m.ContextQuery(context=[PAIR]),
    *(m.OrderByQuery(order_by=m.OrderBy(key="a", direction="asc", start_from=at)) for at in (0, 1.0, WHEN)),
    *(m.FusionQuery(fusion=name) for name in ("rrf", "dbsf")),
    m.RrfQuery(rrf=m.Rrf(k=60, weights=[0.1, 2])),
    m.SampleQuery(sample="random"),
    m.FormulaQuery(formula=m.SumExpression(sum=TERMS), defaults={"a": 1.0}),
    m.RelevanceFeedbackQuery(
        relevance_feedback=m.RelevanceFeedbackInput(
            target=DENSE,
            feedback=[m.FeedbackItem(example=1, score=0)],
            strategy=m.NaiveFeedbackStrategy(naive=m.NaiveFeedbackStrategyParams(a=0, b=1, c=0.1)),
        )
    ),
]
VECTORS = [DENSE, MULTI, {"": DENSE, "words": SPARSE, "patches": MULTI}, {}]
INDEXES = [
    m.KeywordIndexParams(type="keyword", is_tenant=True, prefix=True),
    m.IntegerIndexParams(type="integer", lookup=False, range=True),
    m.FloatIndexParams(type="float"),
    m.GeoIndexParams(type="geo", enable_hnsw=False),
    m.BoolIndexParams(type="bool"),
    m.DatetimeIndexParams(type="datetime", is_principal=True),
    m.UuidIndexParams(type="uuid"),
    m.TextIndexParams(
        type="text",
        tokenizer="prefix",
        min_token_len=2,
        stopwords=m.StopwordsSet(languages=["german"], custom=["bee"]),
        stemmer=m.SnowballParams(type="snowball", language="english"),
    ),
]
VECTOR_PARAMS = {
    "size": m.VectorParams(size=2, distance="Manhattan", datatype="uint8", hnsw_config=m.HnswConfigDiff(m=0)),
    "patches": m.VectorParams(
        size=2,
        distance="Dot",
        multivector_config=m.MultiVectorConfig(comparator="max_sim"),
        quantization_config=m.BinaryQuantization(
            binary=m.BinaryQuantizationConfig(encoding="one_and_half_bits", query_encoding="scalar4bits")
        ),
    ),
}
SPARSE_PARAMS = {"words": m.SparseVectorParams(modifier="idf", index=m.SparseIndexParams(datatype="float16"))}
STRICT = {"enabled": True, "search_max_oversampling": 0.5, "sparse_config": {"words": {"max_length": 9}}}


def unpacked(value):
    """With vectors as lists of numbers."""
    if isinstance(value, dict):
        return {key: unpacked(member) for key, member in value.items()}
    if isinstance(value, list) and len(value) == 1 and str(value[0]).startswith("f32:"):
        return [number for (number,) in struct.iter_unpack("<f", base64.b64decode(value[0][4:] + "=="))]
    return [unpacked(item) for item in value] if isinstance(value, list) else value


def text(model):
    """Equal only if integers and floats are in the same places, too."""
    return json.dumps(model.model_dump(mode="json", by_alias=True, exclude_none=True), sort_keys=True)


@pytest.fixture
def decode(translate):
    def ask(path, request):
        if isinstance(request, dict):
            request = serialized(path, {"collection_name": "docs", **request})
        found = json.loads(
            translate("decode", path, (request if isinstance(request, bytes) else request.SerializeToString()).hex())
        )
        return found.get("error") or (found["target"], unpacked(json.loads(found["body"] or "null")))

    return ask


@pytest.fixture
def encode(translate):
    return lambda path, result: METHODS[path].response(
        bytes.fromhex(translate("encode", path, json.dumps({"result": result, "status": "ok", "time": 0.5})))
    )


@pytest.mark.parametrize("query", QUERIES, ids=lambda query: type(query).__name__)
def test_queries(decode, query):
    request = m.QueryRequest(
        prefetch=[m.Prefetch(query=query, using="", limit=5, prefetch=[m.Prefetch(filter=FILTER)])],
        query=query,
        params=m.SearchParams(exact=False, indexed_only=False, quantization=m.QuantizationSearchParams(rescore=False)),
        score_threshold=0,
        offset=0,
        with_payload=m.PayloadSelectorExclude(exclude=["a"]),
        with_vector=["image"],
        lookup_from=m.LookupLocation(collection="other", vector="image"),
        shard_key=["a", 1],
    )
    _, body = decode(POINTS + "Query", ToGrpc.convert_query_request(request, "docs"))
    assert text(m.QueryRequest.model_validate(body)) == text(request)


def test_writes(decode):
    by_filter, by_id = m.FilterSelector(filter=m.Filter()), m.PointIdsList(points=[0, UUID])
    points = [m.PointStruct(id=n, vector=vector, payload=PAYLOAD) for n, vector in enumerate(VECTORS)]
    operations = [
        m.UpsertOperation(upsert=m.PointsList(points=points, update_filter=FILTER, update_mode="insert_only")),
        *(m.DeleteOperation(delete=whom) for whom in (by_filter, by_id, m.PointIdsList(points=[]))),
        m.SetPayloadOperation(set_payload=m.SetPayload(payload=PAYLOAD, filter=FILTER, key="a")),
        m.OverwritePayloadOperation(overwrite_payload=m.SetPayload(payload={}, points=[1])),
        m.DeletePayloadOperation(delete_payload=m.DeletePayload(keys=["a"], points=[1])),
        m.ClearPayloadOperation(clear_payload=by_id),
        m.UpdateVectorsOperation(
            update_vectors=m.UpdateVectors(points=[m.PointVectors(id=1, vector=VECTORS[2])], update_filter=FILTER)
        ),
        m.DeleteVectorsOperation(delete_vectors=m.DeleteVectors(points=[1], vector=["words"])),
    ]
    converted = [ToGrpc.convert_update_operation(one) for one in operations]
    request = messages.UpdateBatchPoints(
        collection_name="docs", operations=converted, wait=False, ordering=messages.WriteOrdering(), timeout=3
    )
    target, body = decode(POINTS + "UpdateBatch", request)
    assert target == "/qdrant/collections/docs/points/batch?wait=false&ordering=weak&timeout=3"
    assert text(m.UpdateOperations.model_validate(body)) == text(m.UpdateOperations(operations=operations))


@pytest.mark.parametrize("schema", INDEXES, ids=lambda schema: schema.type.value)
def test_payload_indexes(decode, encode, schema):
    params = ToGrpc.convert_payload_schema_params(schema)
    request = messages.CreateFieldIndexCollection(collection_name="docs", field_name="a", field_index_params=params)
    assert decode(POINTS + "CreateFieldIndex", request)[1]["field_schema"] == json.loads(text(schema))
    shown = {"payload_schema": {"a": {"data_type": schema.type, "params": json.loads(text(schema))}}}
    assert encode(COLLECTIONS + "Get", shown).result.payload_schema["a"].params == params


def test_collections(decode, encode):
    wanted = m.CreateCollection(vectors=VECTOR_PARAMS, sparse_vectors=SPARSE_PARAMS, strict_mode_config=STRICT)
    request = messages.CreateCollection(
        collection_name="docs",
        vectors_config=ToGrpc.convert_vectors_config(VECTOR_PARAMS),
        sparse_vectors_config=ToGrpc.convert_sparse_vector_config(SPARSE_PARAMS),
        strict_mode_config=ToGrpc.convert_strict_mode_config(wanted.strict_mode_config),
    )
    body = decode(COLLECTIONS + "Create", request)[1]
    assert body == json.loads(text(wanted))
    shown = {"optimizer_status": {"error": "no"}, "config": {"params": body, "strict_mode_config": STRICT}}
    info = encode(COLLECTIONS + "Get", shown).result
    assert info.config.params.vectors_config == request.vectors_config
    assert info.config.params.sparse_vectors_config == request.sparse_vectors_config
    assert info.config.strict_mode_config == request.strict_mode_config
    assert (info.optimizer_status.ok, info.optimizer_status.error) == (False, "no")


def test_points_in_responses(encode):
    hits = [
        m.ScoredPoint(id=id, version=2**63, score=-0.5, vector=vector, payload=PAYLOAD, order_value=order)
        for id, vector, order in zip((0, 2**64 - 1, UUID, 1), VECTORS, (0, 1.0, -3, None), strict=True)
    ]
    groups = [m.PointGroup(id=id, hits=hits, lookup=m.Record(id=1, payload=PAYLOAD)) for id in (0, -1, "")]
    response = encode(POINTS + "QueryGroups", {"groups": [json.loads(text(group)) for group in groups]})
    assert [text(ToRest.convert_point_group(group)) for group in response.result.groups] == list(map(text, groups))
    assert response.time == 0.5
    batch = encode(POINTS + "QueryBatch", [{"points": []}, {"points": [{"id": 1}]}])
    assert [len(one.result) for one in batch.result] == [0, 1]
    offsets = {"offsets_row": [0, 1], "offsets_col": [1, 0], "scores": [0.5, 2.0], "ids": [0, UUID]}
    matrix = encode(POINTS + "SearchMatrixOffsets", offsets).result
    assert ToRest.convert_search_matrix_offsets(matrix) == m.SearchMatrixOffsetsResponse(**offsets)


ONE, FLAT = {"num": 1}, {"data": [1, 2, 3, 4]}
FORMS = [
    ("Search", {"vector": DENSE, "limit": 1}, {"vector": DENSE, "limit": 1}),
    (
        "Search",
        {"vector": DENSE, "vector_name": "a", "sparse_indices": {"data": [0, 7]}},
        {"vector": {"name": "a", "vector": {"indices": [0, 7], "values": DENSE}}, "limit": 0},
    ),
    (
        "Recommend",
        {"positive": [ONE], "positive_vectors": [FLAT], "negative_vectors": [{**FLAT, "vectors_count": 2}]},
        {"positive": [1, [1, 2, 3, 4]], "negative": [[[1, 2], [3, 4]]], "limit": 0},
    ),
    (
        "Discover",
        {"target": {"single": {"vector": {"data": [1], "indices": {"data": [5]}}}}, "params": {"idf": {}}},
        {"target": {"indices": [5], "values": [1]}, "limit": 0, "params": {"idf": "global"}},
    ),
    (
        "Count",
        {
            "filter": {"must": [{}, {"slice": {"total": 2}}]},
            "shard_key_selector": {"shard_keys": [{"number": 1}], "fallback": {"keyword": "a"}},
        },
        {"filter": {"must": [{"slice": {"total": 2, "index": 0}}]}, "shard_key": {"target": 1, "fallback": "a"}},
    ),
    ("Get", {"with_vectors": {}, "with_payload": {"include": {}}}, {"ids": [], "with_payload": {"include": []}}),
    ("Delete", {"points": {}}, {}),
    ("CreateFieldIndex", {"field_type": "FieldTypeKeyword"}, {"field_name": "", "field_schema": "keyword"}),
]


@pytest.mark.parametrize(("method", "request_fields", "body"), FORMS)
def test_forms_that_the_python_client_does_not_send(decode, method, request_fields, body):
    assert decode(POINTS + method, request_fields)[1] == body


def test_options_and_names_go_into_the_target(decode):
    target, _ = decode(POINTS + "DeleteFieldIndex", {"collection_name": "a/b?c=%2F{", "field_name": "../é"})
    assert target == "/qdrant/collections/a%2Fb%3Fc%3D%252F%7B/index/..%2F%C3%A9"
    for consistency, value in (({"type": "All"}, "all"), ({"factor": 1}, "1")):
        assert decode(POINTS + "Count", {"read_consistency": consistency})[0].endswith(f"/count?consistency={value}")
    change = {
        "vectors_config": {"params": {"quantization_config": {"disabled": {}}}},
        "optimizers_config": {"deprecated_max_optimization_threads": 1, "max_optimization_threads": {"setting": 0}},
    }
    assert decode(COLLECTIONS + "Update", change)[1] == {
        "vectors": {"": {"quantization_config": "Disabled"}},
        "optimizers_config": {"max_optimization_threads": "auto"},
    }


def nested_filter(depth):
    return {"must": [{"filter": nested_filter(depth - 1)}]} if depth else {}


def condition(**fields):
    return {"filter": {"must": [{"field": {"key": "a", **fields}}]}}


NAME = b"\x0a\x04docs"
REFUSED = [
    ("Count", {"collection_name": ""}, "collection_name"),
    ("Count", {"collection_name": "a\0"}, "collection_name"),
    ("Count", condition(range={"gt": "NaN"}), "finite"),
    ("Count", condition(range={"gt": 1}, datetime_range={}), "both `range` and `datetime_range`"),
    ("Count", {"filter": nested_filter(70)}, "nested too deeply"),
    ("Count", {"filter": {"must": [{"nested": {"key": "a"}}]}}, "needs `filter`"),
    ("Get", {"ids": [{}]}, "is empty"),
    ("Upsert", {"update_mode": 9}, "not a value of UpdateMode"),
    ("Upsert", {"points": [{"id": ONE, "vectors": {"vector": {**FLAT, "vectors_count": 3}}}]}, "no multiple"),
    ("Upsert", {"points": [{"id": ONE, "payload": {"a": {"string_value": "\0" * 20_000}}}]}, "too large"),
    ("QueryBatch", {"query_points": [{"collection_name": "other"}]}, "another collection"),
    (
        "CreateFieldIndex",
        {"field_type": "FieldTypeText", "field_index_params": {"geo_index_params": {}}},
        "another type",
    ),
    ("Count", NAME + b"\x12\x02\x28\x01", "field number 5, which Filter does not have"),
    ("Count", NAME + b"\x12\x00\x12\x00", "`filter` twice"),
    ("Count", NAME + b"\x10\x01", "wrong wire type"),
    ("Count", NAME + b"\x12\x05\x0a", "not a well-formed"),
    ("Delete", NAME + b"\x1a\x04\x0a\x00\x12\x00", "both `points` and `filter`"),
    ("Facet", NAME + b"\x12\x01\xff", "UTF-8"),
    ("Search", NAME + b"\x12\x03abc", "inside a float"),
]


@pytest.mark.parametrize(("method", "request_fields", "error"), REFUSED, ids=[case[2] for case in REFUSED])
def test_what_cannot_be_translated_is_refused(decode, method, request_fields, error):
    assert error in decode(POINTS + method, request_fields)


def test_floats_need_not_be_packed_or_in_one_run(decode):
    one, two, three = (struct.pack("<f", number) for number in (1, 2, 3))
    request = b"\x12\x04" + one + NAME + b"\x15" + two + b"\x12\x04" + three
    assert decode(POINTS + "Search", request)[1]["vector"] == [1, 2, 3]
