"""Qdrant's unmodified client gets the same answers over gRPC as over REST."""

import random
import struct
import subprocess

import pytest

from cluster_nodes import Cluster
from grpc_examples import METHODS, serialized
from grpc_nodes import grpc, grpc_client, grpc_listener, grpc_port, rest_client
from grpc_nodes import models as m
from grpc_wire import Connection
from node import NodeFailed

UUID = "6f1c2f0e-8d1b-4c57-9d0a-3b1f5a7c9e21"
NEAR = [0.5, 0.25, 0.125, 1.0]
PAYLOAD = {"integer": 2**62 + 1, "whole": 3.0, "fraction": 0.1, "list": [None, True, "é", {}, []], "object": {"a": 1}}


def as_float32(number):
    return struct.unpack("<f", struct.pack("<f", number))[0]


def comparable(value, name=""):
    """REST prints a float32 in few digits. gRPC cannot tell an empty payload from none. Writes differ in their time."""
    if hasattr(value, "model_dump"):
        value = value.model_dump(mode="json")
    if name == "payload" and isinstance(value, dict):
        return repr(sorted_keys(value)) if value else None
    if isinstance(value, dict):
        return {key: comparable(member, key) for key, member in value.items() if key not in ("operation_id", "version")}
    if isinstance(value, list | tuple):
        return [comparable(item, name) for item in value]
    return as_float32(value) if isinstance(value, float) else value


def sorted_keys(value):
    return {key: sorted_keys(value[key]) for key in sorted(value)} if isinstance(value, dict) else value


def outcome(call, client):
    """The result, or the error's code and text."""
    try:
        return comparable(call(client))
    except grpc.RpcError as error:
        return "refused", dict(error.trailing_metadata())["waggle-error-code"], error.details()
    except Exception as error:
        if not hasattr(error, "structured"):
            raise
        return "refused", error.structured()["code"], error.structured()["status"]["error"]


def is_refusal(result):
    return isinstance(result, tuple)


def only(kind):
    return m.Filter(must=[m.FieldCondition(key="kind", match=m.MatchValue(value=kind))])


def points(count):
    source = random.Random(1)
    return [
        m.PointStruct(
            id=n,
            vector=[as_float32(source.random()) for _ in range(4)],
            payload={"kind": "abc"[n % 3], "n": n, "at": f"2026-01-{n % 28 + 1:02}T00:00:00Z", "text": f"bee w{n % 5}"},
        )
        for n in range(count)
    ]


@pytest.fixture(scope="module")
def clients(module_node):
    rest, over_grpc = rest_client(module_node), grpc_client(module_node)
    over_grpc.create_collection("docs", m.VectorParams(size=4, distance="Euclid"))
    over_grpc.upsert("docs", [*points(40), m.PointStruct(id=UUID, vector=NEAR, payload=PAYLOAD)])
    over_grpc.create_payload_index("docs", "n", "integer")
    yield rest, over_grpc
    rest.close()
    over_grpc.close()


RECENT = m.Filter(must=[m.FieldCondition(key="at", range=m.DatetimeRange(gt="2026-01-20T00:00:00.5Z"))])
TWO = [m.Prefetch(query=NEAR, limit=5), m.Prefetch(query=3, filter=only("a"), limit=5)]
BOOST = m.FormulaQuery(formula=m.SumExpression(sum=["$score", m.MultExpression(mult=[0.1, "n"])]), defaults={"n": 0})
PAIR = m.ContextPair(positive=1, negative=2)
READS = {
    "retrieve": lambda c: c.retrieve("docs", [UUID, 0, 99], with_vectors=True),
    "selected keys": lambda c: c.retrieve(
        "docs", [1], with_payload=["kind"], consistency=m.ReadConsistencyType.MAJORITY
    ),
    "scroll": lambda c: c.scroll("docs", only("b"), limit=3, offset=4, with_vectors=True),
    "last page": lambda c: c.scroll("docs", RECENT, limit=100, with_payload=False),
    "ordered scroll": lambda c: c.scroll("docs", order_by=m.OrderBy(key="n", direction="desc", start_from=7)),
    "count": lambda c: c.count("docs", RECENT, timeout=30),
    "facet": lambda c: c.facet("docs", "kind"),
    "nearest": lambda c: c.query_points("docs", NEAR, limit=5, offset=1, with_vectors=True, score_threshold=0.9),
    "by id": lambda c: c.query_points("docs", UUID, query_filter=only("c"), search_params=m.SearchParams(exact=True)),
    "recommend": lambda c: c.query_points("docs", m.RecommendQuery(recommend=m.RecommendInput(positive=[1, NEAR]))),
    "fusion": lambda c: c.query_points("docs", m.FusionQuery(fusion="dbsf"), prefetch=TWO),
    "formula": lambda c: c.query_points("docs", BOOST, prefetch=TWO[0]),
    "batch": lambda c: c.query_batch_points("docs", [m.QueryRequest(query=NEAR, filter=only(k)) for k in "az"]),
    "groups": lambda c: c.query_points_groups("docs", "kind", NEAR, group_size=2),
    "exists": lambda c: [c.collection_exists("docs"), c.collection_exists("absent")],
    "collections": lambda c: c.get_collections(),
    "version": lambda c: [c.info().title, c.info().version],
    "mmr": lambda c: c.query_points("docs", m.NearestQuery(nearest=NEAR, mmr=m.Mmr(diversity=0.5))),
    "discover": lambda c: c.query_points("docs", m.DiscoverQuery(discover=m.DiscoverInput(target=NEAR, context=PAIR))),
    "context": lambda c: c.query_points("docs", m.ContextQuery(context=[PAIR]), limit=41),
    "weights": lambda c: c.query_points("docs", m.RrfQuery(rrf=m.Rrf(weights=[1, 3])), prefetch=TWO),
    "lookup": lambda c: c.query_points_groups("docs", "n", NEAR, with_lookup="docs"),
    "matrix": lambda c: len(c.search_matrix_pairs("docs", sample=5, limit=2).pairs),
}
# Only a translation that keeps them lets the route refuse them.
REFUSED = {
    "shard key": lambda c: c.count("docs", shard_key_selector="a"),
    "sparse": lambda c: c.query_points("docs", m.SparseVector(indices=[1], values=[1]), using="words"),
}
ERRORS = {
    "NOT_FOUND": lambda c: c.count("absent é"),
    "ALREADY_EXISTS": lambda c: c.create_collection("docs", m.VectorParams(size=4, distance="Dot")),
    "INVALID_ARGUMENT": lambda c: c.upsert("docs", [m.PointStruct(id=1, vector=[1.0])]),
    "UNIMPLEMENTED": lambda c: c.list_full_snapshots(),
}


@pytest.mark.parametrize("name", [*READS, *REFUSED])
def test_reads_and_refusals(clients, name):
    by_rest, by_grpc = (outcome({**READS, **REFUSED}[name], client) for client in clients)
    assert by_grpc == by_rest
    assert is_refusal(by_grpc) == (name in REFUSED)


@pytest.mark.parametrize("status", ERRORS)
def test_errors(clients, status):
    with pytest.raises(grpc.RpcError) as raised:
        ERRORS[status](clients[1])
    assert raised.value.code().name == status
    assert outcome(ERRORS[status], clients[1]) == outcome(ERRORS[status], clients[0])


SEARCH, GROUPS = {"vector": NEAR, "limit": 3}, {"group_by": "kind", "group_size": 2}
# The client no longer calls these methods. Each has a message, and the REST body that means the same.
OLDER = {
    "Search": (SEARCH, SEARCH),
    "Recommend": (
        {"positive": [{"num": 1}], "negative_vectors": [{"data": NEAR}], "limit": 3},
        {"positive": [1], "negative": [NEAR], "limit": 3},
    ),
    "Discover": (
        {"context": [{"positive": {"id": {"num": 1}}, "negative": {"vector": {"data": NEAR}}}], "limit": 3},
        {"context": [{"positive": 1, "negative": NEAR}], "limit": 3},
    ),
}


@pytest.mark.parametrize("name", OLDER)
def test_older_search_methods(clients, module_node, name):
    def both(suffix, fields, body):
        method = METHODS[f"/qdrant.Points/{name}{suffix}"]
        with Connection(grpc_port(module_node)) as connection:
            reply = connection.call(method.path, serialized(method.path, {"collection_name": "docs", **fields}))
        answer = module_node.client().ok(method.verb, method.route.format(name="docs"), body)
        return method.response(reply.message).result, answer["result"]

    def assert_same(hits, expected):
        assert [(str(hit.id.uuid or hit.id.num), hit.score) for hit in hits] == [
            (str(hit["id"]), as_float32(hit["score"])) for hit in expected
        ]
        assert expected

    fields, body = OLDER[name]
    assert_same(*both("", fields, body))
    (batch,), (expected,) = both("Batch", {f"{name.lower()}_points": [fields]}, {"searches": [body]})
    assert_same(batch.result, expected)
    if name != "Discover":
        found, expected = both("Groups", fields | GROUPS, body | GROUPS)
        assert [group.id.string_value for group in found.groups] == [group["id"] for group in expected["groups"]]
        assert_same(found.groups[0].hits, expected["groups"][0]["hits"])


def test_collection_info(clients):
    by_rest, by_grpc = (client.get_collection("docs") for client in clients)
    for name in ("status", "optimizer_status", "points_count", "payload_schema"):
        assert getattr(by_grpc, name) == getattr(by_rest, name)
    assert by_grpc.config.params == by_rest.config.params and by_grpc.config.hnsw_config == by_rest.config.hnsw_config
    assert by_grpc.points_count == 41


def test_writes(clients):
    def alias(name):
        return m.CreateAliasOperation(create_alias=m.CreateAlias(collection_name="work", alias_name=name))

    batch = [
        m.UpsertOperation(upsert=m.PointsList(points=[m.PointStruct(id=50, vector={"text": NEAR})])),
        m.DeleteOperation(delete=m.PointIdsList(points=[7])),
    ]
    named = [m.PointStruct(id=one.id, vector={"text": one.vector}, payload=one.payload) for one in points(12)]
    words = m.TextIndexParams(type="text", tokenizer="whitespace", lowercase=False)
    steps = [
        lambda c: c.upsert("work", named, ordering=m.WriteOrdering.STRONG),
        lambda c: c.upsert("work", m.Batch(ids=[UUID], vectors={"text": [NEAR]}, payloads=[PAYLOAD]), wait=False),
        lambda c: c.set_payload("work", PAYLOAD, points=only("a")),
        lambda c: c.set_payload("work", {"b": 2.0}, points=[0], key="object"),
        lambda c: c.overwrite_payload("work", {"kind": "z"}, points=[1]),
        lambda c: c.delete_payload("work", ["n", "object.a"], points=[0, 2]),
        lambda c: c.clear_payload("work", [4]),
        lambda c: c.update_vectors("work", [m.PointVectors(id=5, vector={"text": NEAR})]),
        lambda c: c.delete("work", [6]),
        lambda c: c.delete("work", only("z")),
        lambda c: c.batch_update_points("work", batch),
        lambda c: [c.create_payload_index("work", "text", words), c.get_collection("work").payload_schema],
        lambda c: [c.delete_payload_index("work", "text"), c.get_collection("work").payload_schema],
        lambda c: [c.update_collection("work", metadata={"a": 1}), c.get_collection("work").config.metadata],
        lambda c: c.update_collection("work", strict_mode_config=m.StrictModeConfig(enabled=True, max_query_limit=99)),
        lambda c: [
            c.get_collection("work").config.strict_mode_config,
            outcome(lambda c: c.scroll("work", limit=100), c),
        ],
        lambda c: [c.update_collection_aliases([alias("now")]), c.get_aliases(), c.get_collection_aliases("work")],
    ]
    histories = []
    for client in clients:
        assert client.create_collection("work", {"text": m.VectorParams(size=4, distance="Dot")}, shard_number=2)
        histories.append(
            [comparable([step(client), clients[0].scroll("work", limit=99, with_vectors=True)]) for step in steps]
        )
        assert client.delete_collection("work")
    for by_rest, by_grpc in zip(*histories, strict=True):
        assert by_grpc == by_rest


def test_snapshots(clients):
    rest, over_grpc = clients
    made = over_grpc.create_snapshot("docs")
    (by_rest,), (by_grpc,) = rest.list_snapshots("docs"), over_grpc.list_snapshots("docs")
    assert (by_grpc.name, by_grpc.size) == (by_rest.name, by_rest.size) == (made.name, made.size)
    assert by_grpc.creation_time[:19] == by_rest.creation_time[:19]
    over_grpc.delete_snapshot("docs", made.name)
    assert rest.list_snapshots("docs") == []


@pytest.mark.parametrize("wait", [b"\x00", b"\x01"])
def test_snapshots_with_the_wait_of_newer_clients(clients, module_node, wait):
    rest, docs = clients[0], b"\x0a\x04docs"
    with Connection(grpc_port(module_node)) as connection:
        assert connection.call("/qdrant.Snapshots/Create", docs + b"\x10" + wait).status == 0
        (made,) = rest.list_snapshots("docs")
        name = bytes([0x12, len(made.name)]) + made.name.encode()
        assert connection.call("/qdrant.Snapshots/Delete", docs + name + b"\x18" + wait).status == 0
    assert rest.list_snapshots("docs") == []


@pytest.mark.parametrize("compression", [None, grpc.Compression.Gzip])
def test_megabytes_of_floats_come_back_bit_for_bit(module_node, compression):
    source = random.Random(2)
    # The last is the one float whose shortest text is rounded wrongly by way of a double.
    edges = [*struct.unpack("<4f", struct.pack("<4I", 0x80000000, 1, 0x00800000, 0x15AE43FD))]
    vectors = [edges + [as_float32(source.gauss(0, 1)) for _ in range(765)] for _ in range(900)]
    client = grpc_client(module_node, grpc_compression=compression)
    client.create_collection("large", m.VectorParams(size=769, distance="Dot"))
    client.upsert("large", m.Batch(ids=list(range(len(vectors))), vectors=vectors))
    stored = client.scroll("large", limit=len(vectors), with_vectors=True)[0]
    assert [struct.pack("<769f", *one.vector) for one in stored] == [struct.pack("<769f", *one) for one in vectors]
    client.delete_collection("large")
    client.close()


def test_tls_with_client_certificates(make_node, tmp_path):
    certificate, key = tmp_path / "node.pem", tmp_path / "node.key"
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=node"
    command += " -addext subjectAltName=IP:127.0.0.1"
    subprocess.run([*command.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
    tls = {"enabled": "true", "cert_path": certificate, "key_path": key, "client_ca_path": certificate}
    node = make_node({**grpc_listener(), **{f"server.tls.{name}": value for name, value in tls.items()}}).spawn()
    Cluster.wait_until(lambda: any(event.get("message") == "listening" for event in node.log_events()))
    trust = {"root_certificates": certificate.read_bytes()}
    identity = {"private_key": key.read_bytes(), "certificate_chain": certificate.read_bytes()}
    client = grpc_client(node, https=True, grpc_options=trust | identity)
    client.create_collection("docs", m.VectorParams(size=4, distance="Dot"))
    client.upsert("docs", points(3000))
    assert len(client.scroll("docs", limit=3000, with_vectors=True)[0]) == 3000
    for stranger in (grpc_client(node), grpc_client(node, https=True, grpc_options=trust)):
        with pytest.raises(grpc.RpcError, match="UNAVAILABLE"):
            stranger.get_collections()
    assert node.stop() == 0


def test_an_open_node_listens_only_on_loopback(make_node):
    with pytest.raises(NodeFailed, match="qdrant.grpc_listen: '0.0.0.0' is not a loopback address"):
        make_node({"qdrant.grpc_listen": "0.0.0.0:6334"}).start()
