"""The isolation matrix for gRPC, generated from the method table; and quotas, audit and forwarding."""

import itertools
import json

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from grpc_examples import METHODS, example
from grpc_nodes import (
    NOT_FOUND,
    OK,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    UNAUTHENTICATED,
    UNIMPLEMENTED,
    grpc,
    grpc_client,
    grpc_listener,
    grpc_port,
    models,
    qdrant_client,
    rest_client,
)
from grpc_wire import FIRST_WINDOW, Connection, framed
from mock_hub import MockHub

CREATE, UPSERT, COUNT = "/qdrant.Collections/Create", "/qdrant.Points/Upsert", "/qdrant.Points/Count"
SETTINGS = {"hub.paths.get_quota": "", "auth.brute_force.failures": 10_000}
NO_LIMITS = {f"rate_limiting.default_requests_per_{span}": 10**6 for span in ("minute", "hour", "day")}
pytestmark = pytest.mark.filterwarnings("ignore:Api key is used with an insecure connection")


@pytest.fixture
def hub():
    with MockHub() as running:
        yield running


@pytest.fixture
def start_world(hub, make_node):
    def start(**more):
        settings = hub.settings(**{**SETTINGS, **NO_LIMITS, **grpc_listener(), **more})
        return World(hub, make_node(settings, hub.environment).start())

    return start


def connect(node, key):
    return Connection(grpc_port(node), {"api-key": key["key"]})


def fill(connection, name):
    connection.call("/qdrant.Collections/Delete", example("/qdrant.Collections/Delete", name))
    for path in (CREATE, UPSERT):
        assert connection.call(path, example(path, name)).status == OK


def audited(node):
    return [record for record in map(json.loads, node.audit_lines()) if record.get("protocol") == "grpc"]


def test_no_method_answers_without_a_good_key(start_world, hub):
    world = start_world()
    revoked = hub.key(world.users["acme"], "ADMIN")
    hub.act("keys", revoked["id"], "revoke")
    hub.act("users", world.users["birch"], "suspend")
    strangers = [
        ({}, UNAUTHENTICATED, "AUTH_MISSING_KEY"),
        ({"api-key": "hh_live_" + "0" * 32}, UNAUTHENTICATED, "AUTH_INVALID_KEY"),
        ({"authorization": "Bearer " + revoked["key"]}, UNAUTHENTICATED, "AUTH_INVALID_KEY"),
        ({"x-hivehub-service": "true"}, UNAUTHENTICATED, "AUTH_SERVICE_REJECTED"),
        ({"api-key": world.keys["birch"]["key"]}, PERMISSION_DENIED, "TENANT_SUSPENDED"),
    ]
    with Connection(grpc_port(world.node)) as connection:
        for path in METHODS:
            for metadata, status, code in strangers:
                reply = connection.call(path, example(path), metadata)
                assert (reply.status, reply.code, reply.data) == (status, code, b""), path
        # The refusal comes before the window lets any more of the message in.
        stream = connection.open(UPSERT)
        assert connection.send(stream, framed(bytes(1 << 20))) <= FIRST_WINDOW
        assert connection.reply(stream).status == UNAUTHENTICATED


@pytest.mark.parametrize(
    ("permission", "more"), [("READ_ONLY", {}), ("READ_WRITE", {}), ("ADMIN", {"functions": ["search", "get_vector"]})]
)
def test_a_method_needs_the_rights_of_its_route(start_world, hub, permission, more):
    world = start_world()
    key = hub.key(world.users["acme"], permission, **more)
    rest, refused = world.client(key), set()
    with connect(world.node, key) as connection:
        for path, method in METHODS.items():
            answer = rest.request(method.verb, method.route.format(name="docs", id="a"))
            reply = connection.call(path, example(path))
            assert (reply.status == PERMISSION_DENIED) == (answer.status == 403), (path, reply)
            if answer.status == 403:
                assert reply.code == answer.code
                refused.add(path)
    assert "/qdrant.Snapshots/ListFull" in refused and "/qdrant.Points/Query" not in refused
    assert (UPSERT in refused) == (permission != "READ_WRITE")


def test_another_tenants_collection_does_not_exist(start_world):
    world = start_world()
    owner, other = world.client("acme"), world.client("birch")

    def state():
        paths = ("/collections/theirs/vectors", "/collections/theirs/snapshots", "/qdrant/aliases")
        return [json.dumps(owner.ok("GET", path)).split('"time"')[0] for path in paths]

    def outcome(path, name):
        reply = birch.call(path, example(path, name))
        response = METHODS[path].response(reply.message) if reply.status == OK and METHODS[path].descriptor else None
        if hasattr(response, "time"):
            response.ClearField("time")
        for made in other.ok("GET", "/collections")["collections"]:
            other.ok("DELETE", f"/collections/{made['name']}")
        return reply.status, reply.code, reply.error.replace(name.split(":")[-1], "NAME"), response

    with connect(world.node, world.keys["acme"]) as acme, connect(world.node, world.keys["birch"]) as birch:
        fill(acme, "theirs")
        before, hidden = state(), set()
        for path in METHODS:
            for prefix in ("", f"user_{world.users['acme']}:", f"{world.users['acme']}:"):
                absent = outcome(path, prefix + "absent")
                assert outcome(path, prefix + "theirs") == absent, (path, prefix)
                if absent[0] == NOT_FOUND:
                    hidden.add(path)
        assert state() == before and len(hidden) > 25
        # The requests are good ones: they work for the owner.
        for path in sorted(hidden - {"/qdrant.Snapshots/Delete"}):
            if path == "/qdrant.Points/DeleteVectorName":
                for snapshot in owner.ok("GET", "/collections/theirs/snapshots")["snapshots"]:
                    owner.ok("DELETE", f"/collections/theirs/snapshots/{snapshot['id']}")
            reply = acme.call(path, example(path, "theirs"))
            assert reply.status in (OK, UNIMPLEMENTED), (path, reply)
            assert acme.call(UPSERT, example(UPSERT, "theirs")).status == OK


def test_each_call_on_a_connection_has_its_own_tenant(start_world):
    world = start_world()
    keys = [{"api-key": key["key"]} for key in world.keys.values()]
    with Connection(grpc_port(world.node)) as shared:
        for size, key in enumerate(keys, 1):
            for path in (CREATE, UPSERT):
                assert shared.call(path, example(path, size=size), key).status == OK
        streams = [shared.open(COUNT, key) for key in 20 * keys]
        for stream in streams:
            shared.send(stream, framed(example(COUNT)))
        replies = [shared.reply(stream) for stream in streams]
        assert [METHODS[COUNT].response(reply.message).result.count for reply in replies] == 20 * [1, 2]
        assert [reply.metadata["x-tenant-id"] for reply in replies] == 20 * list(world.users.values())
        assert shared.call(COUNT, example(COUNT)).status == UNAUTHENTICATED


# The uploader warns each time that it waits without counting an attempt. As an error, that ends its loop.
@pytest.mark.filterwarnings("error:.*rate limit", "ignore:Batch upload failed [0-9]")
@pytest.mark.parametrize("make_client", [rest_client, grpc_client])
@pytest.mark.parametrize(("quota", "limit"), [("vector_count", 10), ("requests_per_month", 1)])
def test_the_uploader_gives_up_at_a_full_quota(start_world, make_client, quota, limit):
    world = start_world(**{f"quotas.defaults.{quota}": limit})
    client = make_client(world.node, api_key=world.keys["acme"]["key"])
    client.create_collection("docs", models.VectorParams(size=2, distance="Dot"))
    points = [models.PointStruct(id=n, vector=[n, 1]) for n in range(20)]
    with pytest.raises((qdrant_client.http.exceptions.UnexpectedResponse, grpc.RpcError), match="quota exceeded"):
        client.upload_points("docs", points, max_retries=1)


def test_quotas_rate_limits_and_audit(start_world):
    world = start_world(**{"quotas.defaults.vector_count": 3, "rate_limiting.default_requests_per_minute": 8})
    batch = "/qdrant.Points/UpdateBatch"
    with connect(world.node, world.keys["acme"]) as acme:
        assert [acme.call(path, example(path)).status for path in (CREATE, UPSERT, batch)] == 3 * [OK]
        over = acme.call(UPSERT, example(UPSERT, size=4))
        assert (over.status, over.code) == (RESOURCE_EXHAUSTED, "QUOTA_EXCEEDED")
        assert "retry-after" not in over.metadata
        limited = [acme.call(COUNT, example(COUNT)) for _ in range(20)][-1]
        assert limited.code == "RATE_LIMIT_EXCEEDED" and limited.status == RESOURCE_EXHAUSTED
        assert int(limited.metadata["retry-after"]) > 0
    records = audited(world.node)[:5]
    assert [(one["function"], one["result"]) for one in records] == [
        ("create_collection", "ok"),
        ("insert_vectors", "ok"),
        *2 * [("bulk_update_metadata", "ok")],
        ("insert_vectors", "denied"),
    ]
    assert {(one["tenant_id"], one["target"]) for one in records} == {(world.users["acme"], "docs")}


def test_a_tenants_key_works_on_each_of_three_nodes(hub, make_node):
    environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    cluster = Cluster(
        lambda settings: make_node({**settings, **grpc_listener()}, environment),
        3,
        hub.settings(**SETTINGS, **NO_LIMITS),
        headers={"x-hivehub-service": INBOUND_SECRET},
    )
    world, name = World(hub, cluster.nodes[0]), "my docs %41"
    clients = [grpc_client(node, api_key=world.keys["acme"]["key"]) for node in cluster.nodes]
    clients[1].create_collection(name, models.VectorParams(size=2, distance="Dot"))
    for n, client in enumerate(clients):
        client.upsert(name, [models.PointStruct(id=n, vector=[n, 1], payload={"n": float(n)})])
    for node, client in zip(cluster.nodes, clients, strict=True):
        found = client.query_points(name, [1, 0], with_vectors=True).points
        assert [(one.id, one.vector, repr(one.payload["n"])) for one in found] == [
            (n, [n, 1], f"{n}.0") for n in (2, 1, 0)
        ]
        assert client.get_collection(name).points_count == 3
        with pytest.raises(grpc.RpcError, match="NOT_FOUND"):
            grpc_client(node, api_key=world.keys["birch"]["key"]).count(name)
    writes = [one for node in cluster.nodes for one in audited(node) if one["function"] == "insert_vectors"]
    assert [one["target"] for one in writes] == 3 * [name]

    # One request id is one write, whichever node gets the repetition.
    operations = set()
    for node in cluster.nodes:
        with connect(node, world.keys["acme"]) as connection:
            request = example(UPSERT, name, vector=lambda n: [n, 2])
            reply = connection.call(UPSERT, request, {"x-waggle-request-id": "once"})
            operations.add(METHODS[UPSERT].response(reply.message).result.operation_id)
    assert len(operations) == 1
    # Each node bills the messages themselves.
    rest = world.client("acme")
    for node in cluster.nodes:
        for path in (UPSERT, "/qdrant.Points/Scroll", "/qdrant.Collections/Get"):
            request, before = example(path, name, vector=lambda n: [n, 2]), rest.get("/hub/usage/statistics")
            with connect(node, world.keys["acme"]) as connection:
                reply = connection.call(path, request)
            after = rest.ok("GET", "/hub/usage/statistics")["stats"]
            billed = [after[counter] - before.json()["stats"][counter] for counter in ("bytes_in", "bytes_out")]
            assert (reply.status, billed) == (OK, [len(request), len(reply.message) + len(before.body)]), path
    # A REST client cannot pass for a gRPC client.
    for node, protocol in itertools.product(cluster.nodes, ("grpc", "grpc-message")):
        headers = {"api-key": world.keys["acme"]["key"], "X-Waggle-Protocol": protocol}
        node.client(headers=headers).ok("DELETE", "/qdrant/collections/absent")
    assert "delete_collection" not in {one["function"] for node in cluster.nodes for one in audited(node)}
