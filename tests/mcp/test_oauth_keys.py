"""The issuer's keys: discovery, rotation, outages, and what the operator is told."""

import json
import ssl
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Client
from embedding_server import Certificate
from identity_world import IdentityWorld
from oauth_steps import ACCEPTED, INVALID, agent, outcome
from scripted_http import ScriptedServer, eventually, response
from sdk_hub import wagglectl

UNAVAILABLE = (503, "NOT_READY")


@pytest.fixture
def start(make_node, issuer):
    return lambda **oauth: IdentityWorld(make_node(settings=issuer.settings(**oauth))).start()


def doctor(world):
    done = wagglectl(world.node.port, world.node.directory, "doctor", WAGGLE_TOKEN=world.token())
    return next(check for check in json.loads(done.stdout)["checks"] if check["check"] == "oauth")


@pytest.mark.parametrize(
    ("path", "metadata_path"),
    [
        ("/", "/.well-known/openid-configuration"),
        ("/realms/a", "/.well-known/oauth-authorization-server/realms/a"),
        ("/realms/a", "/.well-known/openid-configuration/realms/a"),
        ("/realms/a", "/realms/a/.well-known/openid-configuration"),
    ],
)
def test_discovery(start, issuer, path, metadata_path):
    issuer.set(path=path, metadata_path=metadata_path, published=["rsa"])
    node = start(issuer=issuer.url + path).node
    assert outcome(node, issuer.token(iss=issuer.url + path, header={"kid": None})) == ACCEPTED


@pytest.mark.parametrize(
    ("state", "reason"),
    [
        ({"path": "/"}, "and the two must be equal"),
        ({"metadata": {"jwks_uri": "ftp://127.0.0.1/jwks"}}, "jwks_uri that is not https"),
        ({"metadata_path": "/elsewhere"}, "status 404"),
        ({"key_members": {"use": "enc"}}, "no RSA or EC signing key"),
    ],
)
def test_doctor_says_why_there_are_no_keys(start, issuer, state, reason):
    issuer.set(**state)
    world = start()
    assert outcome(world.node, issuer.token()) == UNAVAILABLE
    finding = doctor(world)
    assert finding["result"] == "fault" and reason in finding["detail"], finding


@pytest.mark.parametrize(
    ("trusted", "keys_by_https", "expected"),
    [(True, True, ACCEPTED), (False, True, UNAVAILABLE), (True, False, UNAVAILABLE)],
)
def test_an_https_issuer(make_node, issuer, tmp_path, trusted, keys_by_https, expected):
    own, tls = Certificate(tmp_path), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(own.certificate, own.key)
    with ScriptedServer(lambda request: response(Client(issuer.port).get(request.path).body), tls) as front:
        issuer.set(metadata={"issuer": front.url, "jwks_uri": (front.url if keys_by_https else issuer.url) + "/jwks"})
        certificate = own if trusted else Certificate(tmp_path, "other")
        environment = {"SSL_CERT_FILE": str(certificate.certificate)}
        node = IdentityWorld(make_node(issuer.settings(issuer=front.url), environment)).start().node
        assert outcome(node, issuer.token(iss=front.url)) == expected


def test_a_key_is_used_only_with_its_algorithm(start, issuer):
    issuer.set(key_members={"alg": "PS256"})
    node = start().node
    assert outcome(node, issuer.token(header={"alg": "PS256"})) == ACCEPTED
    assert outcome(node, issuer.token()) == INVALID


def test_a_new_key_works_at_once_and_unknown_ones_share_a_fetch(start, issuer):
    began = time.monotonic()
    node, known = start().node, issuer.token()
    assert [outcome(node, known) for _ in range(10)] == [ACCEPTED] * 10
    issuer.set(published=["rsa", "next"])
    tokens = [issuer.token("next"), *(issuer.token(header={"kid": f"k{n}"}) for n in range(20))]
    with ThreadPoolExecutor(len(tokens)) as pool:
        assert list(pool.map(lambda token: outcome(node, token), tokens)) == [ACCEPTED] + [INVALID] * 20
    assert 1 < len(issuer.requests("/jwks")) <= 1 + (time.monotonic() - began) / 5


def test_a_withdrawn_key_ends_its_tokens_and_streams(start, issuer):
    node, token = start(key_refresh_seconds=1).node, issuer.token()
    stream = agent(node, token).stream("subscriptions/listen", {"notifications": {}})
    assert stream.next()["method"] == "notifications/subscriptions/acknowledged"
    issuer.set(published=["next"])
    assert "result" in list(stream)[-1]
    assert (outcome(node, token), outcome(node, issuer.token("next"))) == (INVALID, ACCEPTED)


def test_an_outage_of_the_issuer(start, issuer):
    world, known, new = start(key_refresh_seconds=1), issuer.token(), issuer.token("next")
    node = world.node
    assert outcome(node, known) == ACCEPTED and doctor(world)["result"] == "ok"
    issuer.set(down=True, published=["rsa", "next"])
    eventually(lambda: world.metric("waggle_oauth_key_failures_total") >= 2)
    assert (outcome(node, known), outcome(node, new)) == (ACCEPTED, UNAVAILABLE)
    health = world.root().ok("GET", "/health")
    assert health["status"] == "degraded" and "mcp.oauth.issuer" in health["reason"]
    assert doctor(world)["result"] == "fault"

    node.restart()
    assert (outcome(node, known), outcome(node, world.token())) == (UNAVAILABLE, ACCEPTED)
    issuer.set(down=False)
    eventually(lambda: outcome(node, new) == ACCEPTED)
    assert world.root().ok("GET", "/health")["status"] == "healthy"
