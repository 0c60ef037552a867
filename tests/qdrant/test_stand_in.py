"""`qdrant.api_key` makes a node stand in for a Qdrant server."""

import time

import pytest

from node import NodeFailed
from ports import free_port
from python_clients import qdrant_client
from qdrant_routes import Qdrant

KEY = "the team's own key"


def on_free_ports(key=KEY, **more):
    listeners = {name: f"127.0.0.1:{free_port()}" for name in ("qdrant.listen", "qdrant.grpc_listen")}
    return {"settings": listeners | more, "environment": {"WAGGLE_QDRANT__API_KEY": key}}


@pytest.mark.filterwarnings("ignore:Api key is used with an insecure connection")
def test_clients_keep_their_ports_and_key(make_node):
    host = "127.65.{}.{}".format(*divmod(free_port(), 256))  # an address of its own, because the ports are fixed
    node = make_node(settings={"server.host": host}, environment={"WAGGLE_QDRANT__API_KEY": KEY}).spawn()
    deadline = time.monotonic() + 60
    while node._announced_port() is None:
        assert node.process.poll() is None and time.monotonic() < deadline, node.log_tail()
        time.sleep(0.01)
    sdk = qdrant_client()

    def connect(key, grpc):
        options = {"grpc_options": {"grpc.enable_http_proxy": 0}, "trust_env": False, "check_compatibility": False}
        return sdk.QdrantClient(host=host, https=False, api_key=key, prefer_grpc=grpc, timeout=60, **options)

    connect(KEY, False).create_collection("docs", sdk.models.VectorParams(size=1, distance="Dot"))
    for n, grpc in enumerate((False, True), 1):
        connect(KEY, grpc).upsert("docs", [sdk.models.PointStruct(id=n, vector=[1.0])])
        assert connect(KEY, not grpc).count("docs").count == n
        for wrong in (None, KEY[:-1]):
            with pytest.raises(Exception, match=r"401|UNAUTHENTICATED"):
                connect(wrong, grpc).count("docs")
    assert KEY[:8] not in node.log_path.read_text()


def test_qdrants_request_sizes_are_admitted(make_node):
    node = make_node(**on_free_ports()).start()
    api = Qdrant(node.client(headers={"api-key": KEY}))
    api.collection()
    large = {"blob": "x" * (8 << 20)}
    api.upsert((0, [1, 0], large), *((n, [n, 1]) for n in range(1, 10_002)))
    node.restart()
    api = Qdrant(node.client(headers={"api-key": KEY}))
    assert api.ok("GET", "/collections/docs/points/0")["payload"] == large
    assert api.ok("POST", "/collections/docs/points/count", {}) == {"count": 10_002}


def test_the_public_metrics_name_no_collection(make_node):
    node = make_node(**on_free_ports()).start()
    client = node.client(headers={"api-key": KEY})
    client.ok("POST", "/collections/payroll/points", {"points": [{"id": 1, "vector": [1, 0]}]})
    client.ok("POST", "/qdrant/collections/payroll/points/query", {"query": [1, 0]})
    shown = node.client().get("/qdrant/metrics").text
    assert "vectorizer_search_requests_total{" in shown and "payroll" not in shown


def test_the_key_has_the_data_but_not_the_accounts(make_node):
    client = make_node(**on_free_ports(**{"limits.max_batch": 1})).start().client(headers={"api-key": KEY})
    api = Qdrant(client)
    api.collection()
    api.refused("PUT", "/collections/docs/points", {"batch": {"ids": [1, 2], "vectors": [[1, 0], [0, 1]]}})
    snapshot = api.ok("POST", "/collections/docs/snapshots")["name"]
    for path in ("/cluster", "/metrics", f"/collections/docs/snapshots/{snapshot}"):
        assert api.request("GET", path).status == 200, path
    assert client.post("/auth/keys", {"name": "lasting", "permissions": ["READ_ONLY"]}).status == 403
    assert client.get("/auth/users").status == 403


@pytest.mark.parametrize("known, status", [(False, 429), (True, 200)])
def test_a_blocked_address_gets_in_only_if_it_had_the_key_before(make_node, known, status):
    client = make_node(**on_free_ports()).start().client()

    def attempt(key):
        return client.get("/qdrant/collections", headers={"api-key": key}).status

    assert not known or attempt(KEY) == 200
    assert [attempt("a mistyped key") for _ in range(6)] == [401] * 5 + [429]
    assert attempt(KEY) == status


@pytest.mark.parametrize(
    "settings, reason",
    [
        ({"auth.enabled": "false"}, "contradicts"),
        ({"cluster.enabled": "true", "cluster.trust": "local"}, "multi-tenant"),
        ({"key": "short"}, "8"),
    ],
)
def test_unsafe_settings_stop_the_node(make_node, settings, reason):
    with pytest.raises(NodeFailed, match=f"(?i)api_key: .*{reason}"):
        make_node(**on_free_ports(**settings)).start()
