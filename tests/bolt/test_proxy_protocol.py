"""The PROXY protocol, on Bolt's listener and the other three."""

import contextlib
import http.client
import ipaddress
import json
import socket
import ssl
import struct
import subprocess

import pytest

from bolt_nodes import bolt_listener, bolt_port
from bolt_wire import HELLO, LOGON, SUCCESS, Wire, message
from cluster_nodes import Cluster
from grpc_wire import Connection
from identity_world import IdentityWorld
from node import Node, NodeFailed
from ports import free_port

PROXY = "127.0.0.2"
ALLOWED, DENIED, DENIED_V6 = "198.51.100.1", "192.0.2.1", "2001:db8::1"
SETTINGS = {
    "security.trusted_proxies": PROXY,
    "security.proxy_protocol": "http,qdrant,grpc,bolt",
    "security.ip.enabled": "true",
    "security.ip.global_blocklist": f"{DENIED},{DENIED_V6}",
}
SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"


def v1(client):
    family, destination = ("TCP6", "::1") if ":" in client else ("TCP4", "127.0.0.1")
    return f"PROXY {family} {client} {destination} 50000 7687\r\n".encode()


def v2(client, extensions=b"", command=0x21):
    source = ipaddress.ip_address(client).packed
    rest = source + bytes(len(source)) + struct.pack(">HH", 50000, 7687) + extensions
    return SIGNATURE + struct.pack(">BBH", command, 0x11 if len(source) == 4 else 0x21, len(rest)) + rest


def connect(port, header=b"", source=PROXY):
    connected = socket.create_connection(("127.0.0.1", port), 120, (source, 0))
    connected.sendall(header)
    return connected


def http_status(port, header, source=PROXY, more=""):
    """None if the node closes the connection. Header and request arrive together."""
    request = f"GET /collections HTTP/1.1\r\nHost: localhost\r\n{more}\r\n".encode()
    with (
        connect(port, header + request, source) as connected,
        contextlib.suppress(ConnectionError),
        http.client.HTTPResponse(connected) as response,
    ):
        response.begin()
        return response.status
    return None


def logon_refusal(node, connected, key=""):
    with Wire(node, connected).handshake() as wire:
        wire.send(message(HELLO, {}) + message(LOGON, {"scheme": "bearer", "credentials": key}))
        assert wire.tags(1) == [SUCCESS]
        return wire.reply()[1].get("waggle_code")


def port_of(node, setting):
    return int(node.settings[setting].rpartition(":")[2])


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    listeners = {name: f"127.0.0.1:{free_port()}" for name in ("bolt.listen", "qdrant.listen", "qdrant.grpc_listen")}
    with Node(tmp_path_factory.mktemp("proxied"), SETTINGS | listeners) as running:
        yield running.start()


@pytest.mark.parametrize("header", [v1, v2])
@pytest.mark.parametrize(
    ("client", "denied"), [(ALLOWED, False), ("2001:db8::2", False), (DENIED, True), (DENIED_V6, True)]
)
def test_every_listener_sees_the_client(node, header, client, denied):
    for port in (node.port, port_of(node, "qdrant.listen")):
        assert http_status(port, header(client)) == (403 if denied else 200)
    assert logon_refusal(node, connect(bolt_port(node), header(client))) == ("IP_DENIED" if denied else None)
    port = port_of(node, "qdrant.grpc_listen")
    with Connection(port, connected=connect(port, header(client))) as grpc:
        reply = grpc.call("/grpc.health.v1.Health/Check", b"")
        assert reply.code == "IP_DENIED" if denied else reply.status == 0


def test_health_checks_and_extensions(node):
    for own in (b"PROXY UNKNOWN\r\n", SIGNATURE + b"\x20\0\0\0", v2(DENIED, command=0x20)):
        assert http_status(node.port, own) == 200
    padding = b"\x04" + struct.pack(">H", 1000) + bytes(1000)
    assert [http_status(node.port, v2(client, padding)) for client in (ALLOWED, DENIED)] == [200, 403]


def test_a_client_cannot_name_its_own_address(node):
    assert http_status(node.port, b"", source="127.0.0.1") == 200
    assert http_status(node.port, v1(ALLOWED), source="127.0.0.1") == 400
    assert http_status(node.port, v2(DENIED) + v1(ALLOWED)) == 400
    assert http_status(node.port, v2(DENIED), more=f"X-Forwarded-For: {ALLOWED}\r\n") == 403


def test_a_missing_or_malformed_header_closes_the_connection(make_node):
    node = make_node(SETTINGS | {"server.max_connections": 8}).start()
    for header in (
        b"",
        b"PROXY \r\n",
        b"PROXY UNKNOWN " + b"x" * 100,
        v1("localhost"),
        v1(ALLOWED).replace(b"TCP4", b"TCP6"),
        v1(ALLOWED).replace(b"50000", b"70000"),
        v1(ALLOWED).replace(b"\r", b""),
        v1(ALLOWED).replace(b"\r", b" more\r"),
        v2(ALLOWED, command=0x31),
        v2(ALLOWED).replace(b"QUIT", b"QUIZ"),
        SIGNATURE + b"\x21\x11\0\4" + bytes(4),
        SIGNATURE + b"\x21\x12\0\x0c" + bytes(12),
    ):
        assert http_status(node.port, header) is None, header
    with connect(node.port, v2(ALLOWED)[:20]):
        assert http_status(node.port, v2(ALLOWED)) == 200
        assert node.stop() == 0


def test_failed_logons_block_only_their_client(make_node):
    settings = SETTINGS | bolt_listener() | {"security.proxy_protocol": "bolt", "auth.brute_force.failures": 5}
    world = IdentityWorld(make_node(settings)).start()
    node, unused = world.node, world.key(permissions=["read"])["api_key"]

    def log_on(client, key):
        return logon_refusal(node, connect(bolt_port(node), v2(client)), key)

    assert [log_on("203.0.113.9", f"wk_{n:012}_{n:032}") for n in range(6)] == 5 * ["AUTH_INVALID_KEY"] + [
        "AUTH_RATE_LIMIT"
    ]
    assert log_on(ALLOWED, unused) is None
    Cluster.wait_until(lambda: any(json.loads(line).get("client_ip") == "203.0.113.9" for line in node.audit_lines()))
    assert http_status(node.port, b"") == 401, "a listener that is not named takes no header"


def test_the_header_comes_before_tls(make_node, tmp_path):
    certificate, key = tmp_path / "tls.pem", tmp_path / "tls.key"
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    subprocess.run(
        [*command, "-subj", "/CN=node", "-out", certificate, "-keyout", key], check=True, capture_output=True
    )
    tls = {"server.tls.enabled": "true", "server.tls.cert_path": certificate, "server.tls.key_path": key}
    node = make_node(SETTINGS | bolt_listener() | tls)
    node.spawn()
    Cluster.wait_until(lambda: any(event.get("message") == "listening" for event in node.log_events()))
    context = ssl.create_default_context(cafile=certificate)
    for client, refusal in ((ALLOWED, None), (DENIED, "IP_DENIED")):
        secured = context.wrap_socket(connect(bolt_port(node), v1(client)), server_hostname="node")
        assert logon_refusal(node, secured) == refusal


@pytest.mark.parametrize(
    ("listeners", "reason"), [("rest", "is not a listener"), ("bolt", "needs security.trusted_proxies")]
)
def test_a_setting_that_cannot_work_is_refused(make_node, listeners, reason):
    with pytest.raises(NodeFailed, match=reason):
        make_node({"security.proxy_protocol": listeners}).start()
