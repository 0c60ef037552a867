"""The SDKs against a node whose certificate comes from a test CA."""

import subprocess

import pytest

from cluster_nodes import Cluster
from scenario_program import ScenarioProgram

pytestmark = pytest.mark.full

UPSERT = {"collection": "c", "points": [{"id": "a", "vector": [1, 2]}]}
# Node.js has no TLS options for fetch.
WITH_TLS_OPTION = [pytest.param((f"{name}_sdk",), id=name) for name in ("python", "go", "rust", "csharp")]


@pytest.fixture(scope="module")
def certificates(tmp_path_factory):
    """A folder with NAME.pem and NAME.key."""
    folder = tmp_path_factory.mktemp("certificates")
    authority = "-addext keyUsage=critical,keyCertSign"
    leaf = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName="
    kinds = {"ca": authority, "other-ca": authority, "node": f"{leaf}IP:127.0.0.1", "client": f"{leaf}DNS:client.test"}
    for name, options in kinds.items():
        command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN={name}"
        command += f" -keyout {name}.key -out {name}.pem {options}"
        subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    return folder


@pytest.fixture
def start(make_node, certificates):
    """start(certificate's name, more TLS settings) gives the URL of a new node."""

    def start(name, **more):
        tls = {"enabled": "true", "cert_path": certificates / f"{name}.pem", "key_path": certificates / f"{name}.key"}
        node = make_node({f"server.tls.{key}": value for key, value in (tls | more).items()}).spawn()

        def ports():
            return [event["port"] for event in node.log_events() if event.get("message") == "listening"]

        Cluster.wait_until(ports)
        return f"https://127.0.0.1:{ports()[0]}"

    return start


def assert_untrusted(sdk):
    error = sdk.fails("Transport", "upsert", {"retries": 1}, **UPSERT)
    assert not error["outcome_unknown"], error


def test_the_certificate_is_verified_against_the_systems_cas(sdk, start, certificates):
    url, misnamed = start("node"), start("client")
    sdk.connect(url)
    assert_untrusted(sdk)

    variable = "NODE_EXTRA_CA_CERTS" if sdk.project.language == "typescript" else "SSL_CERT_FILE"
    with ScenarioProgram(sdk.project, sdk.arguments, {variable: str(certificates / "ca.pem")}) as trusting:
        trusting.connect(misnamed)
        assert_untrusted(trusting)
        trusting.connect(misnamed, url)
        assert trusting.ok("list_collections") == []
        trusting.ok("upsert", **UPSERT)
        assert trusting.ok("get", collection="c", id="a")["vector"] == [1, 2]


@pytest.mark.parametrize("sdk", WITH_TLS_OPTION, indirect=True)
def test_own_cas_and_a_client_certificate(sdk, start, certificates):
    url = start("node", client_ca_path=certificates / "ca.pem")
    trust = {"ca": str(certificates / "ca.pem")}
    identity = {"certificate": str(certificates / "client.pem"), "key": str(certificates / "client.key")}
    sdk.ok("connect", endpoints=[url], tls=trust | identity)
    assert sdk.ok("upsert", **UPSERT)["ids"] == ["a"]
    sdk.ok("connect", endpoints=[url], tls={"ca": str(certificates / "other-ca.pem"), **identity})
    assert_untrusted(sdk)
    sdk.ok("connect", endpoints=[url], tls=trust)
    sdk.fails("Transport", "list_collections", {"retries": 0})
