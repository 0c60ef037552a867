"""Calls of Qdrant's Points service, in protobuf's JSON form. Qdrant's client converts those that REST sends too."""

import contextlib
import importlib

from grpc_examples import json_format
from qdrant_cases import BATCHES, OPERATIONS, queries, updates
from seeded_data import FILTERS, NEAR, OTHER, SPARSE, UUID, Case, each, varied

models = importlib.import_module("qdrant_client.models")
convert = importlib.import_module("qdrant_client.conversions.conversion").RestToGrpc
ONE, TWO = {"num": 1}, {"num": 2}
NOT_FINITE = ["NaN", 1, 2, "Infinity"]


def fields(message):
    return json_format.MessageToDict(message, preserving_proto_field_name=True)


def operation_fields(operation):
    return fields(convert.convert_update_operation(models.UpdateOperations(operations=[operation]).operations[0]))


def grpc_reads():
    for name, body in queries():
        with contextlib.suppress(ValueError):  # the client cannot send it
            yield Case("GRPC", "Query", fields(convert.convert_query_request(models.QueryRequest(**body), name)))
    filtered = each("filter", *(fields(convert.convert_filter(models.Filter(**one))) for one in FILTERS[:-1]))
    filtered += each("filter", {"must": [{}]}, {"must": [{"field": {"key": "n", "range": {"lt": "NaN"}}}]})
    shown = each("with_payload", {"enable": True}, {"enable": False}, {"exclude": {"fields": ["content"]}}, {})
    shown += each("with_vectors", {"enable": True}, {"include": {"names": ["no"]}}, {})
    common = [*each("timeout", 0, 20), {"read_consistency": {"factor": 1}}, *each("collection_name", "", "absent")]
    pair = {"positive": {"id": ONE}, "negative": {"vector": {"data": OTHER}}}
    inputs = each("nearest", {}, {"id": {}}, {"dense": {"data": NOT_FINITE}}, {"multi_dense": {}}, {"sparse": {}})
    inputs += [{}, {"discover": {}}, {"nearest_with_mmr": {"nearest": {"id": ONE}}}, {"fusion": 7}]
    by_name = {"collection_name": "named", "vector_name": "words", "sparse_indices": {"data": [1, 2, 5, 6]}}
    forms = {
        "Query": (
            {"query": {"nearest": {"dense": {"data": NEAR}}}},
            [*each("query", *inputs), {"score_threshold": "NaN"}],
        ),
        "Search": ({"vector": NEAR}, [*filtered, *shown, *each("vector", [], NOT_FINITE), by_name, {"offset": 1}]),
        "Recommend": (
            {"positive": [ONE], "negative": [TWO], "positive_vectors": [{"data": OTHER}]},
            [*each("strategy", "BestScore", "SumScores"), {"positive": [], "positive_vectors": []}],
        ),
        "Discover": (
            {"target": {"single": {"id": TWO}}, "context": [pair]},
            [*each("target", ..., {}), {"target": ..., "context": []}, {"context": [{}]}],
        ),
    }
    grouped = [*each("group_by", "tags", ""), *each("group_size", ..., 1001), shown[0]]
    grouped += each("with_lookup", {"collection": "named", "with_vectors": {"enable": True}}, {"collection": "no"}, {})
    for name in ("dot", "strict"):
        at = {"collection_name": name}
        for form, (question, changes) in forms.items():
            one, items = {**at, **question, "limit": 2}, form.lower() + "_points"
            yield from varied("GRPC", form, one, [*changes, *common, {"limit": ...}])
            lists = each(items, [], 3 * [one], [{**one, "collection_name": "cosine"}], [{**one, **filtered[4]}, one])
            yield from varied("GRPC", form + "Batch", {**at, items: [one, {**one, **filtered[0], **shown[0]}]}, lists)
            if form != "Discover":
                yield from varied("GRPC", form + "Groups", {**one, "group_by": "ref", "group_size": 2}, grouped)
        ids = [ONE, {"uuid": UUID.upper()}, {"num": 2**64 - 1}, {"uuid": "5"}]
        yield from varied(
            "GRPC", "Get", {**at, "ids": ids}, shown + common + each("ids", [], [{}], [{"uuid": ""}], 6 * [ONE])
        )
        pages = [
            {"offset": TWO},
            *each("order_by", {"key": "price"}, {"key": "n", "direction": "Desc"}),
            *each("limit", 0, 30, ...),
        ]
        yield from varied("GRPC", "Scroll", {**at, "limit": 2}, [*shown, *filtered, *pages, pages[0] | pages[1]])
        yield from varied("GRPC", "Count", at, filtered + common + each("exact", True, False))
        yield from varied(
            "GRPC", "Facet", {**at, "key": "kind"}, filtered + each("key", "ref", "") + each("limit", 0, 1)
        )
        for form in ("Pairs", "Offsets"):
            yield Case("GRPC", "SearchMatrix" + form, {**at, "sample": 50, "limit": 1, **filtered[0]})


def grpc_writes():
    repeated = set()
    for name, operation, body in updates():
        with contextlib.suppress(ValueError):  # the client cannot send it
            (message,) = operation_fields({operation: body}).values()
            method, message = operation.title().replace("_", ""), {"collection_name": name, **message}
            yield Case("GRPC", method, {**message, "wait": True}, writes=True)
            if method not in repeated:
                repeated.add(method)
                yield Case("GRPC", method, message, writes=True, twice=True)
                yield Case("GRPC", method, {"collection_name": name}, writes=True)
    at = {"collection_name": "w"}
    older = [{"delete_deprecated": {"points": {"ids": [ONE]}}}, {"clear_payload_deprecated": {"filter": {}}}]
    for operations in (*([operation_fields(one) for one in batch] for batch in BATCHES), older, [{}]):
        yield Case("GRPC", "UpdateBatch", {**at, "operations": operations}, writes=True)
    for options in ({"twice": True}, {"key": "reader"}, {"key": "by_id"}):
        operations = [operation_fields(one) for one in OPERATIONS[::2]]
        yield Case("GRPC", "UpdateBatch", {**at, "operations": operations}, writes=True, **options)
    point = {"id": ONE, "vectors": {"vector": {"data": NEAR}}}
    changes = [{"id": ...}, *each("vectors", ..., {}, {"vector": {"data": NOT_FINITE}})]
    for case in varied("", "", point, changes + each("payload", {"k": {"double_value": "NaN"}}, {"k": {}})):
        yield Case("GRPC", "Upsert", {**at, "points": [case.body]}, writes=True)
    for vectors in (
        {"words": {"data": SPARSE["values"], "indices": {"data": SPARSE["indices"]}}},
        *each("tokens", {"data": NEAR, "vectors_count": 2}, {"data": NEAR, "vectors_count": 3}, {"multi_dense": {}}),
    ):
        points = [{"id": ONE, "vectors": {"vectors": {"vectors": vectors}}}]
        yield Case("GRPC", "Upsert", {"collection_name": "w_named", "points": points}, writes=True)
    for method, message in (
        ("CreateFieldIndex", {"field_name": "n", "field_type": "FieldTypeInteger"}),
        ("DeleteFieldIndex", {"field_name": "n"}),
        ("CreateVectorName", {"vector_name": "words", "sparse_config": {}}),
        ("DeleteVectorName", {"collection_name": "w_named", "vector_name": "words"}),
    ):
        yield Case("GRPC", method, {**at, **message}, writes=True)
