"""The tenant's pages in Chromium. The steps are in browser/; what they changed is checked here through the API."""

import hashlib
import json
import subprocess

import numpy as np
import pytest

from cluster_world import World
from console_world import ACME, BIRCH, MULTI_TENANT, add_articles, add_products, browse
from identity_world import IdentityWorld
from mock_hub import MockHub
from model_server import ModelServer, providers_setting

LARGEST_ID = 2**64 - 1


@pytest.fixture
def world(make_node):
    return IdentityWorld(make_node(settings=MULTI_TENANT)).start()


def admin_key(world, tenant=ACME):
    return world.key(tenant_id=tenant, permissions=["ADMIN"])["api_key"]


def test_sign_in_browse_and_search_hostile_data(world):
    key = admin_key(world)
    name = "a&lt;b 'c' %2F..; $(id) é"
    markup = '<img src="/ui/logo.svg?injected" onerror="document.title=1"><script>document.title=2</script>'
    points = [
        {"id": LARGEST_ID, "vector": [1, 0], "payload": {markup: markup, "big": LARGEST_ID - 1, "constructor": 1}},
        {"id": "..", "vector": [1, 1], "payload": {markup: "dots", "big": LARGEST_ID - 2, "__proto__": {"a": 1}}},
        {"id": markup, "vector": [0, 1], "payload": {markup: "javascript:alert(1)"}},
    ]
    client = world.client(key)
    client.ok("POST", "/collections", {"name": name, "dimension": 2, "description": markup})
    assert client.ok("POST", "/insert_vectors", {"collection": name, "vectors": points})["inserted"] == 3
    world.client(admin_key(world, BIRCH)).ok("POST", "/collections", {"name": "of_another_tenant"})
    browse("tenant.hostileData", world.node, key=key, name=name, markup=markup)


@pytest.mark.full
def test_collections_and_points_on_an_open_node(node):
    client = node.client()
    articles = add_articles(client, 60)
    exact = '{"big":18446744073709551614,"ratio":1.0,"note":"old"}'
    client.ok("PUT", "/collections/articles/vectors/7", '{"payload":' + exact[:-1] + ',"content":null}}')
    music = sum(point["payload"]["topic"] == "music" for point in articles)
    browse("tenant.collectionsAndPoints", node, music=music)
    assert exact.replace("old", "new") in client.get("/collections/articles/vectors/7").text
    assert client.get("/collections/articles/vectors/8").status == 404
    assert client.ok("GET", "/collections/articles")["vector_count"] == 59
    assert [one["name"] for one in client.ok("GET", "/collections")["collections"]] == ["articles", "kept"]
    kept = client.ok("GET", "/collections/kept")
    assert (kept["dimension"], kept["similarity_metric"], list(kept["named_vectors"])) == (3, "euclidean", ["words"])


@pytest.mark.full
def test_search_playground(node):
    client = node.client()
    vector = add_articles(client, 120)[4]["vector"]
    add_products(client)

    def ids(route, **body):
        return [hit["id"] for hit in client.ok("POST", f"/collections/articles/{route}", body)["results"]]

    recent = {"must": [{"key": "year", "range": {"gte": 2015}}]}
    expected = {
        "byVector": ids("search", vector=vector),
        "filtered": ids("search", vector=vector, filter=recent, limit=3),
        "byText": ids("search/text", query="honeybees' $(exit 1)", filter=recent, limit=3),
        "hybrid": ids("hybrid_search", query="sourdough", vector=vector, filter=recent, limit=3),
    }
    assert all(expected.values()) and len({tuple(found) for found in expected.values()}) == 4
    command = browse("tenant.search", node, vector=vector, expected=expected)
    repeated = json.loads(subprocess.check_output(["sh", "-c", command], timeout=60))
    sent = subprocess.check_output(["sh", "-c", f'curl() {{ printf %s "$3"; }}; {command}'], timeout=60)
    assert json.loads(sent)["text"] == "honeybees' $(exit 1)" and repeated["mode"] == "keyword"
    assert [hit["id"] for hit in repeated["results"]] == expected["byText"]


@pytest.mark.full
def test_texts_are_written_reranked_and_grouped(make_node, tmp_path):
    with ModelServer() as models:
        node = make_node(providers_setting(tmp_path, models.embedder(), models.reranker())).start()
        node.client().ok("POST", "/collections", {"name": "notes", "embedding_provider": "small"})
        browse("tenant.texts", node, folder=str(tmp_path))
        assert node.client().ok("GET", "/collections/notes/vectors/a")["payload"] == {"content": "wax", "hive": 1}


@pytest.mark.full
def test_plot(node):
    add_articles(node.client(), 600)
    add_products(node.client())
    browse("tenant.plot", node)


@pytest.mark.full
def test_principal_components_agree_with_numpy(node):
    random = np.random.default_rng(3)
    dense = random.normal(size=(80, 12)) * np.linspace(3, 0.2, 12) @ np.linalg.qr(random.normal(size=(12, 12)))[0] + 5
    thinned = dense * (random.random(dense.shape) < 0.4)
    sparse = [
        {"indices": (row.nonzero()[0] * 300_000_000).tolist(), "values": row[row != 0].tolist()} for row in thinned
    ]
    line = np.outer(np.arange(5.0), [1, 2, 3])
    cases = [
        (dense.tolist(), False, dense),
        (dense.tolist(), True, dense / np.linalg.norm(dense, axis=1, keepdims=True)),
        (sparse, False, thinned),
        (dense.reshape(40, 2, 12).tolist(), False, dense.reshape(40, 2, 12).mean(axis=1)),
        (line.tolist(), False, line),
        ([[0.1, 0.7]] * 3, False, np.zeros((3, 2))),
    ]
    computed = browse("tenant.principalComponents", node, cases=[case[:2] for case in cases])
    for (_, _, matrix), components in zip(cases, computed, strict=True):
        left, singular, _ = np.linalg.svd(matrix - matrix.mean(axis=0), full_matrices=False)
        assert len(components) == 2
        for index, component in enumerate(components):
            expected, actual = left[:, index] * singular[index], np.array(component["coordinates"])
            sign = 1 if expected @ actual >= 0 else -1
            np.testing.assert_allclose(sign * actual, expected, atol=2e-3 * singular[0] + 1e-12)
            assert component["explained"] == pytest.approx(singular[index] ** 2 / (sum(singular**2) or 1), abs=1e-4)


@pytest.mark.full
def test_keys(world):
    key = admin_key(world)
    for name in ("docs", "other"):
        world.client(key).ok("POST", "/collections", {"name": name})
    made = browse("account.keys", world.node, key=key)
    for secret in (made["created"], made["rotated"]):
        reader = world.client(secret)
        assert [one["name"] for one in reader.ok("GET", "/collections")["collections"]] == ["docs"]
        assert reader.delete("/collections/docs").status == 403
    assert world.client(made["revoked"]).get("/collections").status == 401


@pytest.mark.full
def test_usage_and_backups(make_node, tmp_path):
    quotas = {"quotas.defaults.vector_count": 200, "quotas.defaults.node_count": 70}
    world = IdentityWorld(make_node(settings={**MULTI_TENANT, **quotas})).start()
    key = admin_key(world)
    client = world.client(key)
    add_articles(client, 50)
    client.ok("PUT", "/hub/backups/schedule", {"every_hours": 8000})
    first = client.ok("POST", "/hub/backups", {"name": "first"})["backup"]
    client.ok("DELETE", "/collections/articles/vectors/1")
    browse("account.usageAndBackups", world.node, key=key, download=str(tmp_path / "download"))
    assert hashlib.sha256((tmp_path / "download").read_bytes()).hexdigest() in first["checksum"]
    sizes = {one["name"]: one["vector_count"] for one in client.ok("GET", "/collections")["collections"]}
    assert sizes == {"articles": 50, "articles_restored": 49}
    assert [backup["name"] for backup in client.ok("GET", "/hub/backups")["backups"]] == ["second"]


@pytest.mark.full
def test_a_restore_with_the_defaults_returns_what_is_missing(world):
    key = admin_key(world)
    client = world.client(key)
    for name in ("one", "two", "three"):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
    client.ok("POST", "/cypher", {"query": "CREATE (:Bee)"})
    client.ok("POST", "/hub/backups", {"name": "daily"})
    for name in ("one", "two"):
        client.ok("DELETE", f"/collections/{name}")
    client.ok("POST", "/cypher", {"query": "MATCH (n) DELETE n"})
    for only, names, nodes in (("one", {"one", "three"}, 0), ("", {"one", "two", "three"}, 1)):
        browse("account.restoreWhatIsMissing", world.node, key=key, only=only)
        assert {one["name"] for one in client.ok("GET", "/collections")["collections"]} == names
        assert client.ok("POST", "/cypher", {"query": "MATCH (n) RETURN count(n)"})["rows"] == [[nodes]]


@pytest.mark.full
def test_local_keys_see_only_their_pages(make_node):
    world = IdentityWorld(make_node(settings={"audit.enabled": "true"})).start()
    add_articles(world.root(), 6)
    data = ["Collections", "Graph", "Backups", "Usage"]
    cases = [
        ({"permissions": ["read"]}, [*data, "Jobs"]),
        ({"permissions": ["manage_api_keys"]}, ["API keys"]),
        ({"permissions": ["ADMIN"], "allowed_functions": ["list_collections"]}, ["Collections"]),
        ({"permissions": ["ADMIN"], "allowed_functions": ["execute_cypher"]}, ["Graph"]),
        ({"permissions": ["ADMIN"]}, [*data, "Nodes", "Replication", "Jobs", "API keys", "Audit log"]),
    ]
    keys = [world.key(**body)["api_key"] for body, _ in cases]
    assert browse("account.pagesOfKeys", world.node, keys=keys) == [pages for _, pages in cases]
    browse("account.readOnlyUser", world.node, login=world.user("annie", roles=["ReadOnly"]))
    world.root().ok("POST", "/collections", {"name": "notes"})
    scopes = [
        {"collection": "articles", "permissions": ["read"]},
        {"collection": "notes", "permissions": ["read", "write"]},
    ]
    scoped, for_mcp = world.key(permissions=["READ_WRITE"], scopes=scopes), world.key(permissions=["MCP"])
    browse("account.limitedKeys", world.node, scoped=scoped["api_key"], forMcp=for_mcp["api_key"])


@pytest.mark.full
def test_hub_keys_see_only_their_pages(make_node):
    with MockHub() as hub:
        world = World(hub, make_node(settings=hub.settings(), environment=hub.environment).start())
        acme = world.users["acme"]
        data = ["Collections", "Graph", "Backups", "Usage", "Jobs"]
        operator = hub.key(acme, "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")
        cases = [
            (world.keys["acme"], [*data, "Audit log"]),
            (hub.key(acme, "READ_ONLY"), data),
            (hub.key(acme, "ADMIN", functions=["usage.*"]), ["Usage"]),
            (hub.key(acme, "MCP"), []),
            (operator, ["Nodes", "Replication", "Tenants", "Jobs", "Audit log"]),
        ]
        shown = browse("account.pagesOfKeys", world.node, keys=[key["key"] for key, _ in cases])
        assert shown == [pages for _, pages in cases]
        browse("account.noLocalUsers", world.node)


@pytest.mark.full
def test_only_operators_create_keys_beside_hivehub(make_node):
    with MockHub() as hub:
        local = IdentityWorld(make_node(settings=hub.settings(), environment=hub.environment)).start()
        world = World(hub, local.node)
        key, tenant = world.keys["acme"]["key"], world.users["acme"]
        add_articles(local.client(key), 6)
        browse("account.keysBesideHub", local.node, key=key, login=local.root_credentials(), tenant=tenant)
        made = local.root().ok("GET", "/auth/keys")["keys"]
        assert [(one["name"], one["tenant_id"]) for one in made] == [("monitoring", None)]


@pytest.mark.full
def test_failures_and_keyboard(world):
    key = world.key(tenant_id=ACME, permissions=["ADMIN"])
    add_articles(world.client(key["api_key"]), 6)
    browse("account.failuresAndKeyboard", world.node, key=key["api_key"], keyId=key["id"])
