"""The HTTP client of the node and of wagglectl: irregular responses, name lookups, TLS server names and HTTPS_PROXY.

Names are resolved by tests/support/fake_dns.c, so nothing leaves the machine.
"""

import base64
import json
import os
import select
import socket
import ssl
import subprocess

import pytest

from node import built
from scripted_http import IRREGULAR, ScriptedServer, eventually, response

NO_PROXY_SETTINGS = dict.fromkeys(("https_proxy", "HTTPS_PROXY", "no_proxy", "NO_PROXY"), "")


def vectors(request, headers=""):
    """The embedding of the text "7" is [7, 1]."""
    data = [{"index": n, "embedding": [int(text), 1]} for n, text in enumerate(request.body["input"])]
    return response({"data": data}, headers=headers)


def insert(client, number, collection="main"):
    return client.post("/insert", {"collection": collection, "id": f"t{number}", "text": str(number)})


def assert_embeds(client, *numbers, collection="main"):
    statuses = [insert(client, number, collection).status for number in numbers]
    stored = [client.get(f"/collections/{collection}/vectors/t{number}").json().get("vector") for number in numbers]
    assert stored == [[number, 1] for number in numbers] and set(statuses) == {200}


@pytest.fixture(scope="module")
def certificate(tmp_path_factory):
    path = tmp_path_factory.mktemp("tls") / "service.pem"
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=service"
    command += " -addext subjectAltName=IP:127.0.0.1,DNS:service.test,DNS:*.service.test"
    subprocess.run(
        [*command.split(), "-keyout", path.with_suffix(".key"), "-out", path], check=True, capture_output=True
    )
    return path


@pytest.fixture
def service(certificate):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, certificate.with_suffix(".key"))
    with ScriptedServer(vectors, context) as server:
        server.names = []
        context.sni_callback = lambda _socket, name, _context: server.names.append(name)
        yield server


@pytest.fixture
def dns(tmp_path):
    directory = tmp_path / "dns"
    directory.mkdir()
    (directory / "log").touch()
    return directory


@pytest.fixture
def environment(dns, certificate):
    shim = {"LD_PRELOAD": str(built("tests/support/fake_dns.so")), "FAKE_DNS_DIR": str(dns)}
    return {**shim, **NO_PROXY_SETTINGS, "SSL_CERT_FILE": str(certificate)}


@pytest.fixture
def start(make_node, tmp_path, environment, service):
    def start(**hosts):
        """A client of a node with a provider and a collection for each host. The provider `hasty` gives up soon."""
        providers = [
            {"name": name, "url": f"https://{host}:{service.port}/", "model": "m", "dimension": 2}
            | {"timeout_ms": 200 if name == "hasty" else 10000}
            for name, host in hosts.items()
        ]
        (tmp_path / "providers.json").write_text(json.dumps(providers))
        settings = {"embedding.providers_file": tmp_path / "providers.json", "server.threads": 1}
        node = make_node(settings, environment).start()
        client = node.client(timeout=15)
        client.node = node
        for name in hosts:
            collection = {"name": name, "dimension": 2, "metric": "euclidean", "embedding_provider": name}
            client.ok("POST", "/collections", collection)
        return client

    return start


@pytest.fixture
def wagglectl(environment):
    def run(*arguments):
        command = [built("tools/wagglectl/wagglectl"), *arguments]
        return subprocess.run(
            command, env=os.environ | environment, capture_output=True, text=True, timeout=15, check=False
        )

    return run


@pytest.fixture
def proxy(service, environment):
    """Tunnels to `service`, whichever host is asked for."""

    def tunnel(request):
        with socket.create_connection(("127.0.0.1", service.port)) as upstream:
            request.socket.sendall(b"HTTP/1.1 200 Connection established\r\n\r\n")
            other = {upstream: request.socket, request.socket: upstream}
            while True:
                source = select.select(list(other), [], [])[0][0]
                if not (data := source.recv(65536)):
                    raise ConnectionResetError
                other[source].sendall(data)

    with ScriptedServer(tunnel) as server:
        environment["HTTPS_PROXY"] = f"http://bee:p%40ss@127.0.0.1:{server.port}"
        yield server


def test_no_text_gets_the_vector_of_another(service, start):
    client = start(main="127.0.0.1")
    for number, how in enumerate(IRREGULAR.values()):
        service.once = how
        assert_embeds(client, *range(3 * number, 3 * number + 3))


def test_a_second_response_that_waits_inside_tls(service, start):
    def twice(request):
        """Two TLS records in one TCP segment: the socket is empty once the first has been read."""
        service.answer = vectors
        request.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
        request.socket.sendall(vectors(request))
        request.socket.sendall(vectors(request))
        request.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)
        return b""

    service.answer = twice
    assert_embeds(start(main="127.0.0.1"), 1, 2, 3)
    assert len(service.names) == 2, "a clean connection is kept"


@pytest.mark.parametrize("how", IRREGULAR)
def test_wagglectl_stays_in_step(wagglectl, how):
    with ScriptedServer(lambda request: response({"version": request.path, "status": request.path})) as server:
        usual = wagglectl("--endpoint", server.url, "--output", "json", "status")
        assert len(server.requests) > 1 and usual.stdout
        server.once = IRREGULAR[how]
        seen = wagglectl("--endpoint", server.url, "--output", "json", "status")
    assert (seen.returncode, seen.stdout) == (usual.returncode, usual.stdout)


def test_a_lookup_that_hangs_ends_at_the_deadline_and_delays_nothing_else(start, dns):
    (dns / "slow.service.test").write_text("hang")
    (dns / "service.test").write_text("127.0.0.1")
    client = start(hasty="slow.service.test", main="service.test", numeric="127.0.0.1")
    assert [insert(client, 1, "hasty").status for _ in range(2)] == [503, 503]
    assert_embeds(client, 2)
    assert_embeds(client, 3, collection="numeric")
    assert sorted((dns / "log").read_text().split()) == ["service.test", "slow.service.test"]
    assert client.node.stop() == 0


def test_wagglectl_gives_up_on_a_lookup(wagglectl, dns, service):
    (dns / "service.test").write_text("hang")
    done = wagglectl("--endpoint", f"https://service.test:{service.port}", "--timeout", "1", "status")
    assert done.returncode == 3 and "name lookup: no answer within 1000 ms" in done.stderr


def test_the_last_address_serves_until_the_name_is_gone(service, start, dns):
    service.answer = lambda request: vectors(request, "Connection: close\r\n")
    client = start(main="service.test", hasty="service.test")
    for number, state in enumerate(["127.0.0.1", "fail", "hang", "hang"]):
        (dns / "service.test").write_text(state)
        assert_embeds(client, number)
    (dns / "service.test").unlink()
    eventually(lambda: insert(client, 9, "hasty").status == 503)


def test_only_a_name_is_sent_as_the_tls_server_name(service, start, dns, wagglectl):
    (dns / "service.test").write_text("127.0.0.1")
    client = start(main="service.test", numeric="127.0.0.1")
    assert_embeds(client, 1)
    assert_embeds(client, 2, collection="numeric")
    service.answer = lambda _: response({})
    wagglectl("--endpoint", service.url, "version")
    assert service.names == ["service.test", None, None]


def test_https_proxy(service, start, dns, proxy, environment):
    (dns / "near.service.test").write_text("127.0.0.1")
    environment["NO_PROXY"] = "vice.test, service.test:1,.NEAR.service.test"
    client = start(main="service.test", exempt="near.service.test", loopback="127.0.0.1", hasty="impostor.test")
    for collection in ("main", "exempt", "loopback"):
        assert_embeds(client, 1, 2, collection=collection)
    (connect,) = proxy.requests
    assert (connect.method, connect.path) == ("CONNECT", f"service.test:{service.port}")
    assert connect.headers["Proxy-Authorization"] == "Basic " + base64.b64encode(b"bee:p@ss").decode()
    assert not any("Proxy-Authorization" in request.headers for request in service.requests)
    assert (dns / "log").read_text().split() == ["near.service.test"]
    assert insert(client, 3, "hasty").status == 503 and len(service.requests) == 6, "the certificate is still checked"


def test_wagglectl_uses_the_proxy_for_hivehub_only(service, dns, proxy, environment, wagglectl):
    url = f"https://service.test:{service.port}"
    (dns / "service.test").write_text("127.0.0.1")
    environment |= {"HIVEHUB_API_URL": url, "HIVEHUB_SERVICE_API_KEY": "service-key", "WAGGLE_HUB__PROTOCOL": "paths"}
    service.answer = lambda _: response({"keys": []})
    list_keys = ["--endpoint", url, "hub", "keys", "list", "--tenant", "11111111-1111-4111-8111-111111111111"]
    wagglectl("--endpoint", url, "version")
    assert service.requests and not proxy.requests
    assert wagglectl(*list_keys).returncode == 0 and len(proxy.requests) == 1

    proxy.answer = lambda _: response(b"who are you?", 407)
    assert "refused the tunnel with status 407" in wagglectl(*list_keys).stderr
    proxy.answer = lambda _: b"HTTP/1.1 200 OK\r\n\r\n" + response({"keys": []})
    assert "before the TLS handshake" in wagglectl(*list_keys).stderr
    environment["HTTPS_PROXY"] = f"socks5://bee:hidden@127.0.0.1:{proxy.port}"
    refused = wagglectl(*list_keys).stderr
    assert "HTTPS_PROXY must" in refused and "hidden" not in refused
