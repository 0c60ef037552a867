"""A typed request does what its translation does."""

import json
import math

import pytest

from cluster_world import World
from grpc_examples import METHODS, example, json_format, messages, serialized
from grpc_nodes import OK, grpc_client, grpc_listener, grpc_port, rest_client
from grpc_nodes import models as m
from grpc_wire import Connection
from mock_hub import MockHub
from node import Node
from test_grpc_tenants import NO_LIMITS, SETTINGS
from test_grpc_translation import FILTER, PAYLOAD, POINTS, UUID, ToGrpc

ALWAYS_TRANSLATED = ("FieldIndex", "VectorName", "MatrixPairs", "MatrixOffsets")
TYPED = [path for path in METHODS if path.startswith(POINTS) and not path.endswith(ALWAYS_TRANSLATED)]
VALUES = ["", "a", "a b", "b, a", 0, -5, 1, 0.05, False, None, [], [1, "a"], 2**64 - 1, "1970-01-01T00:00:00Z", [{}]]
IDS = [0, 2**64 - 1, UUID, 'a "name"', *range(1, len(VALUES) - 3)]
NEAR, SPARSE, MULTI = [0.5, 1, 2, 0.1], m.SparseVector(indices=[300, 1], values=[0.1, 2]), [[1, 0.5], [0.1, 2]]
NEAREST, PAIR = m.NearestQuery(nearest=NEAR), m.ContextPair(positive=1, negative=NEAR)
WHOLE = {"with_payload": {"enable": True}, "with_vectors": {"enable": True}}
CONDITIONS = [*FILTER.must, *FILTER.should, *FILTER.must_not, m.HasVectorCondition(has_vector="words")]


def fields(message):
    return json_format.MessageToDict(message, preserving_proto_field_name=True)


def query(**request):
    return "Query", fields(ToGrpc.convert_query_request(m.QueryRequest(**request), "docs"))


def filters():
    for one, other in zip(CONDITIONS, CONDITIONS[5:] + CONDITIONS[:5], strict=True):
        yield m.Filter(must=[one])
        yield m.Filter(must_not=[m.Filter(should=[one, other])])
        yield m.Filter(min_should=m.MinShould(conditions=[one, m.Filter(must_not=[other])], min_count=2))
    yield m.Filter(min_should=m.MinShould(conditions=[], min_count=1))


BOTH = [m.Prefetch(query=NEAREST), m.Prefetch(query=m.NearestQuery(nearest=SPARSE), using="words")]
READS = [
    *(
        ("Scroll", {"filter": fields(ToGrpc.convert_filter(one)), "limit": 20, "with_payload": {"enable": False}})
        for one in filters()
    ),
    *(("Scroll", {"limit": limit, **WHOLE}) for limit in (1, 13, 14, 20)),
    ("Scroll", {"order_by": {"key": "a"}, "with_vectors": {"include": {"names": []}}}),
    ("Get", {"ids": [{"num": 0}, {"uuid": UUID.upper()}, {"num": 99}], **WHOLE}),
    ("Get", {}),
    ("Count", {}),
    *(("Facet", {"key": key, "limit": 20}) for key in ("a", "none")),
    *(
        ("QueryGroups", {**query(query=NEAREST)[1], "group_by": key, "with_lookup": {"collection": "docs"}})
        for key in ("a", "none")
    ),
    ("QueryBatch", {"query_points": [query(query=NEAREST, offset=offset)[1] for offset in (0, 99)]}),
    ("SearchBatch", {"search_points": [{"vector": NEAR, "limit": 2, **WHOLE}]}),
    ("SearchBatch", {}),
    query(
        query=NEAREST,
        with_payload=["a", "text"],
        with_vector=[""],
        params=m.SearchParams(hnsw_ef=8, indexed_only=False),
    ),
    query(query=m.NearestQuery(nearest=MULTI), using="tokens", with_payload=True, with_vector=True),
    query(query=m.NearestQuery(nearest=NEAR, mmr=m.Mmr(diversity=0.7))),
    query(query=m.DiscoverQuery(discover=m.DiscoverInput(target=2, context=[PAIR]))),
    query(query=m.OrderByQuery(order_by="a")),
    query(prefetch=BOTH, query=m.FusionQuery(fusion="dbsf"), filter=m.Filter(must_not=CONDITIONS[:3])),
    query(prefetch=BOTH, query=m.FormulaQuery(formula=m.SumExpression(sum=[0.1, CONDITIONS[1]]))),
]


class Tenant:
    def __init__(self, world, connection, translate):
        self.rest, self.connection, self.translate = world.client("acme"), connection, translate
        tokens = {"size": 2, "distance": "Cosine", "multivector_config": {"comparator": "max_sim"}}
        config = {"vectors": {"": {"size": 4, "distance": "Cosine"}, "tokens": tokens}, "sparse_vectors": {"words": {}}}
        for name in ("docs", "scratch"):
            self.rest.ok("PUT", f"/qdrant/collections/{name}", config)
        points = []
        for n, (name, value) in enumerate(zip(IDS, VALUES, strict=True)):
            named = {"words": {"indices": [1, 300], "values": [n, 0.5]}, "tokens": [[3, 4], [n, 1]]}
            # Lengths of one, two and three bytes.
            payload = {**PAYLOAD, "a": value, "long": (110 + 2 * n) * "x" if n else 70_000 * "é"}
            points.append(
                {"id": name, "vector": {"": [n, 3, 0, 4], **({} if n % 3 == 2 else named)}, "payload": payload}
            )
        self.rest.ok("PUT", "/qdrant/collections/docs/points", {"points": [*points, {"id": 50, "vector": {}}]})

    def call(self, method, request, translated, **headers):
        """The response without its time."""
        path = POINTS + method
        message = request if isinstance(request, bytes) else serialized(path, {"collection_name": "docs", **request})
        if translated:
            asked = json.loads(self.translate("decode", path, message.hex()))
            answer = self.rest.request(METHODS[path].verb, asked["target"], asked["body"])
            assert answer.status == 200, (request, answer.text)
            encoded = bytes.fromhex(self.translate("encode", path, answer.text))
        else:
            reply = self.connection.call(path, message, {"user-agent": "python-client/1.16.0", **headers})
            assert reply.status == OK, (request, reply.error)
            encoded = reply.message
        response = METHODS[path].response(encoded)
        response.ClearField("time")
        return response


@pytest.fixture(scope="module")
def tenant(tmp_path_factory, translate):
    with MockHub() as hub:
        settings = hub.settings(**SETTINGS, **NO_LIMITS, **grpc_listener())
        with Node(tmp_path_factory.mktemp("node"), settings, hub.environment) as node:
            world = World(hub, node.start())
            with Connection(grpc_port(node), {"api-key": world.keys["acme"]["key"]}) as connection:
                yield Tenant(world, connection, translate)


def test_point_methods_need_no_translation(translate):
    reads = [
        (POINTS + method, serialized(POINTS + method, {"collection_name": "docs", **one})) for method, one in READS
    ]
    for path, message in [*((path, example(path)) for path in TYPED), *reads]:
        found = json.loads(translate("decode", path, message.hex()))
        assert found["typed"] and found["bytes"] == len(found["body"].encode()), (path, found)


def test_a_field_that_no_typed_decoder_reads_is_not_ignored(translate):
    path, keys = POINTS + "Delete", {"shard_key_selector": {"shard_keys": [{"keyword": "a"}]}}
    assert not json.loads(translate("decode", path, (example(path) + serialized(path, keys)).hex()))["typed"]


def test_reads_have_the_same_messages(tenant):
    for method, request in READS:
        assert tenant.call(method, request, False) == tenant.call(method, request, True), request


def test_a_payload_is_stored_as_the_same_text(tenant):
    point = ToGrpc.convert_point_struct(
        m.PointStruct(id=1, vector=NEAR, payload={**PAYLOAD, "zero": -0.0, "tab": "\t\x1f"})
    )
    repeated_key = messages.PointStruct(payload={"whole": messages.Value(integer_value=7)}).SerializeToString()
    for more, whole in ((b"", "3.0"), (repeated_key, "7")):
        one, stored = point.SerializeToString() + more, []
        message = b"\x0a\x07scratch\x1a" + bytes([len(one) & 127 | 128, len(one) >> 7]) + one
        for translated in (False, True):
            tenant.call("Upsert", message, translated)
            text = tenant.rest.get("/qdrant/collections/scratch/points/1").text.split('"time"')[0]
            stored.append(text)
        assert stored[0] == stored[1] and text.count('"whole"') == 1 and f'"whole":{whole}' in text


def test_older_clients_get_vectors_in_the_deprecated_fields(tenant):
    def vectors(agent):
        response = tenant.call("Get", {"ids": [{"num": 0}], **WHOLE}, False, **{"user-agent": agent})
        return response.result[0].vectors.vectors.vectors

    assert not any(one.data for one in vectors("python-client/1.16.0 python/3.11 grpc-python/1.70").values())
    for agent in ("python-client/1.15.1 python/3.11", "grpc-python/1.60.0"):
        found = vectors(agent)
        assert list(found[""].data) == list(found[""].dense.data) == pytest.approx([0, 0.6, 0, 0.8])
        assert (found["words"].indices.data, found["words"].data) == ([1, 300], [0, 0.5])
        assert (found["tokens"].vectors_count, list(found["tokens"].data)) == (2, pytest.approx([0.6, 0.8, 0, 1]))


@pytest.mark.parametrize("make_client", [rest_client, grpc_client])
def test_nan_in_a_payload_is_null(module_node, make_client):
    client, name = make_client(module_node), make_client.__name__
    client.create_collection(name, m.VectorParams(size=4, distance="Dot"))
    client.upsert(name, [m.PointStruct(id=1, vector=NEAR, payload={"a": math.nan, "b": [1.5, {"c": -math.inf}]})])
    client.set_payload(name, {"d": [math.nan]}, [1])
    assert client.retrieve(name, [1])[0].payload == {"a": None, "b": [1.5, {"c": None}], "d": [None]}


def test_a_batch_takes_the_deprecated_operations(tenant):
    scratch = "/qdrant/collections/scratch/points"
    tenant.rest.ok("PUT", scratch, {"points": [{"id": n, "vector": {}, "payload": {"n": n}} for n in (7, 8)]})
    older = [{"delete_deprecated": {"points": {"ids": [{"num": 7}]}}}, {"clear_payload_deprecated": {"filter": {}}}]
    tenant.call("UpdateBatch", {"collection_name": "scratch", "operations": older}, False)
    assert tenant.rest.ok("POST", scratch, {"ids": [7, 8]})["result"] == [{"id": 8, "payload": {}}]
