"""The configurations and requests that HiveHub's guides for Vectorizer and Nexus print, against both kinds of hub.

Only the address and the credentials differ from the guides. No test sets `hub.protocol`.
"""

import gzip
import hashlib
import json
import re

import pytest

from identity_world import IdentityWorld
from mcp_client import Mcp
from mock_hub import SERVICE_KEY, bearer
from node import FileNode
from sdk_hub import cypher, insert, until

USER = "550e8400-e29b-41d4-a716-446655440000"
OTHER_USER = "6ba7b810-9dad-11d1-80b4-00c04fd430c8"
SERVICE = {"x-hivehub-service": "true"}
# Anyone can send that header, so the gateway's address is its credential.
GATEWAY = {"hub.inbound.allow_literal_true": "true", "hub.inbound.allowed_peers": "127.0.0.1"}

BASIC = """
hub:
  enabled: true
  api_url: "ADDRESS"
  tenant_isolation: "collection"
  usage_report_interval: 300
"""
RETRIES_AND_CACHE = """\
  timeout_seconds: 30
  retries: 3
  cache:
    enabled: true
    api_key_ttl_seconds: 300
    quota_ttl_seconds: 60
"""
POOL = """\
    max_entries: 10000
  connection_pool:
    max_idle_per_host: 10
    pool_timeout_seconds: 30
"""
DEBUG = """
logging:
  level: "debug"
"""
CLUSTER = """
cluster:
  enabled: true
  hivehub_api_url: "ADDRESS"
  hivehub_api_key: "${HIVEHUB_API_KEY}"
  quota_check_interval: 60
  usage_report_interval: 300

auth:
  require_authentication: true
  api_key_cache_ttl: 300

rate_limiting:
  default_requests_per_minute: 1000
  default_requests_per_hour: 10000
"""
BLOCKS = {
    "basic": BASIC,
    "cached": BASIC + RETRIES_AND_CACHE,
    "full": BASIC + RETRIES_AND_CACHE + POOL,
    "cluster": CLUSTER,
    "isolation by storage": BASIC.replace('"collection"', '"storage"'),
}


@pytest.fixture(params=["paths", "sdk"])
def protocol(request):
    return request.param


@pytest.fixture
def hub(make_hub, protocol):
    hub = make_hub("--protocol", protocol)
    for user in (USER, OTHER_USER):
        hub.control("POST", "/users", {"id": user, "name": user, "limits": {"collection_count": 2, "vector_count": 5}})
    return hub


@pytest.fixture
def start(hub, tmp_path):
    with FileNode(tmp_path / "node") as node:

        def start(block=BASIC, credentials=GATEWAY, **environment):
            node.write(block.replace("ADDRESS", hub.url))
            node.settings |= credentials
            node.environment = {"HIVEHUB_API_KEY" if block == CLUSTER else "HIVEHUB_SERVICE_API_KEY": SERVICE_KEY}
            node.environment |= environment
            return node.start()

        yield start


@pytest.fixture
def keyed(start, hub, protocol):
    """A node of the `cluster` block, and a source of clients with keys. Under the SDK's protocol Waggle issues them."""
    node = start(CLUSTER, {"auth.enabled": "true"} if protocol == "sdk" else {})

    def client(permission, user=USER, functions=None):
        if protocol == "paths":
            key = hub.key(user, permission, **{"functions": functions} if functions else {})["key"]
        else:
            more = {"allowed_functions": functions} if functions else {}
            key = IdentityWorld(node).key(tenant_id=user, permissions=[permission], **more)["api_key"]
        made = node.client(headers=bearer(key))
        made.key = key
        return made

    client.node = node
    client.operator = (
        IdentityWorld(node).root() if protocol == "sdk" else node.client(headers=bearer("hh_admin_" + "0" * 31 + "9"))
    )
    return client


def acting_for(node, user=USER):
    return node.client(headers={**SERVICE, "x-hivehub-user-id": user})


def create(client, name):
    return client.post("/collections", {"name": name, "dimension": 2})


def names(client, path="/collections"):
    return sorted(one["name"] for one in client.ok("GET", path)["collections"])


def billed_vectors(hub):
    return hub.control("GET", f"/usage/{USER}")["present"].get("vector_count")


@pytest.mark.parametrize("block", BLOCKS)
def test_a_block_gives_isolation_limits_and_bills(hub, start, protocol, block):
    node = start(BLOCKS[block])
    client = acting_for(node)
    assert [create(client, name).status for name in ("documents", "embeddings")] == [200, 200]
    assert insert(client, "documents", range(5)).status == 200
    for refused in (create(client, "third"), insert(client, "documents", [5])):
        body = refused.json()
        assert (refused.status, body["status_code"], body["error_type"]) == (429, 429, "QUOTA_EXCEEDED")
    assert create(client, "third").json()["message"].startswith("Collection quota exceeded")
    assert (names(client), names(acting_for(node, OTHER_USER))) == (["documents", "embeddings"], [])
    health = node.client(headers=SERVICE).ok("GET", "/api/v1/cluster/health")
    assert (health["status"], health["hivehub_protocol"]) == ("healthy", protocol)
    node.restart()  # It reports when it stops.
    assert billed_vectors(hub) == 5
    acting_for(node).ok("DELETE", "/collections/documents")
    assert node.stop() == 0
    assert billed_vectors(hub) == 0


@pytest.mark.parametrize("block", ["basic", "cluster"])
def test_without_a_credential_for_the_gateway_the_start_names_the_keys(start, protocol, block):
    node = start(BLOCKS[block], credentials={})
    assert acting_for(node).get("/api/collections").code == "AUTH_SERVICE_REJECTED"
    [said] = node.logged("hub.inbound.allow_literal_true with hub.inbound.allowed_peers")
    assert said["message"].startswith(
        "No credential can enter" if protocol == "sdk" else "Service requests are refused"
    )


def test_the_variable_overrides_the_address(hub, make_hub, start):
    other = make_hub()
    node = start(BASIC.replace("ADDRESS", other.url), HIVEHUB_API_URL=hub.url)
    assert create(acting_for(node), "documents").status == 200
    assert acting_for(node).ok("GET", "/hub/usage/quota")["quota"]["vectors"]["limit"] == 5
    assert other.control("GET", "/journal")["requests"] == []


def test_the_debug_log_has_the_messages_to_look_for(start):
    node = start(BASIC + DEBUG)
    assert create(acting_for(node), "documents").status == 200
    assert node.stop() == 0
    for message in ("HiveHub integration initialized", "Quota check for tenant", "Usage report sent"):
        assert node.logged(message), message


def test_the_service_requests(start):
    node = start()
    client = acting_for(node)
    client.ok("POST", "/collections", {"name": "my-collection", "embedding_provider": "bm25"})
    client.ok("POST", "/insert", {"collection": "my-collection", "id": "a", "text": "a search term"})
    # It is let in, but a gateway that leaves out the user must not be shown everybody's collections.
    assert node.client(headers=SERVICE).get("/api/collections").code == "TENANT_REQUIRED"
    assert names(client, "/api/collections") == ["my-collection"]
    as_curl = {"Content-Type": "application/x-www-form-urlencoded"}
    search = ("POST", "/api/collections/my-collection/search/text", b'{"query": "search term"}')
    assert [hit["id"] for hit in client.ok(*search, headers=as_curl)["results"]] == ["a"]
    assert acting_for(node, OTHER_USER).request(*search, headers=as_curl).status == 404


def test_the_backup_requests(start):
    node = start()
    client, service, both = acting_for(node), node.client(headers=SERVICE), ["documents", "embeddings"]
    for name in both:
        assert (create(client, name).status, insert(client, name, range(2)).status) == (200, 200)
    wanted = {"user_id": USER, "name": "daily_backup", "description": "Daily automated backup", "collections": both}
    made = service.ok("POST", "/api/hub/backups", wanted)
    assert (made["success"], made["message"]) == (True, "Backup 'daily_backup' created successfully")
    backup = made["backup"]
    expected = {"user_id": USER, "name": "daily_backup", "collections": both, "vector_count": 4, "compressed": True}
    assert backup.items() >= expected.items()
    assert backup.keys() >= {"id", "created_at", "size_bytes", "checksum"}
    one, of_user = f"/api/hub/backups/{backup['id']}", f"?user_id={USER}"
    assert service.ok("GET", "/api/hub/backups" + of_user)["backups"] == [backup]
    assert service.ok("GET", one + of_user)["backup"] == backup
    assert service.get(f"{one}?user_id={OTHER_USER}").status == 404

    file = service.get(f"{one}/download{of_user}").body
    assert (len(file), hashlib.sha256(file).hexdigest()) == (backup["size_bytes"], backup["checksum"])
    assert json.loads(gzip.decompress(file))
    stored = {path.name for path in (node.data_dir / "hub_backups" / USER).iterdir()}
    assert stored >= {f"{backup['id']}.backup.gz", f"{backup['id']}.meta.json"}

    client.ok("DELETE", "/collections/documents")
    wanted = {"user_id": USER, "backup_id": backup["id"], "overwrite": True}
    restored = service.ok("POST", "/api/hub/backups/restore", wanted)
    assert (restored["success"], restored["message"]) == (True, "Restored 2 collections with 4 vectors")
    expected = {"backup_id": backup["id"], "collections_restored": both, "collections_skipped": []}
    assert restored["restore_result"].items() >= (expected | {"vectors_restored": 4, "errors": []}).items()
    assert names(client) == both

    service.ok("DELETE", one + of_user)
    assert service.ok("GET", "/api/hub/backups" + of_user)["backups"] == []
    assert service.ok("POST", "/api/hub/backups/upload" + of_user, file)["backup"]["vector_count"] == 4


def test_operations_go_on_when_the_hub_fails(hub, start):
    node = start()
    hub.fault("refuse")
    client = acting_for(node)
    assert (create(client, "documents").status, insert(client, "documents", range(3)).status) == (200, 200)
    assert node.logged("HiveHub does not answer")[0]["level"] == "warn"
    hub.heal()
    until(lambda: node.restart() and billed_vectors(hub) == 3)


def test_the_four_permission_levels(keyed):
    admin = keyed("ADMIN")
    assert create(admin, "documents").status == 200
    for level, expected in {"READ_WRITE": [200, 200], "READ_ONLY": [200, 403], "MCP": [403, 403]}.items():
        client = keyed(level)
        search = client.post("/collections/documents/search", {"vector": [1, 1]})
        assert [search.status, insert(client, "documents", [1]).status] == expected, level
        assert client.get("/api/v1/cluster/tenants").status == 403
    assert "documents" in json.dumps(Mcp(keyed("MCP")).use("list_collections"))
    assert "documents" not in json.dumps(Mcp(keyed("MCP", OTHER_USER)).use("list_collections"))


def test_the_cluster_endpoints_and_metrics(keyed):
    client, operator = keyed("ADMIN"), keyed.operator
    assert (create(client, "documents").status, insert(client, "documents", range(5)).status) == (200, 200)
    assert insert(client, "documents", [5]).status == 429
    assert operator.ok("GET", "/api/v1/cluster/health")["status"] == "healthy"
    assert client.get("/api/v1/cluster/health").status == 403
    assert [one["tenant_id"] for one in operator.ok("GET", "/api/v1/cluster/tenants")["tenants"]] == [USER]
    assert client.ok("GET", "/api/v1/cluster/usage")["vectors"] == 5
    assert client.ok("POST", "/api/v1/cluster/keys/validate", {"api_key": client.key})["valid"] is True
    until(lambda: any(client.get("/collections").status == 429 for _ in range(500)))  # The block's limit per minute.
    metrics = operator.get("/metrics").text
    for name, label in {
        "vectorizer_tenant_requests_total": ',operation="[^"]+"',
        "vectorizer_tenant_storage_bytes": "",
        "vectorizer_tenant_rate_limit_exceeded_total": "",
        "vectorizer_tenant_quota_exceeded_total": ',quota_type="[^"]+"',
    }.items():
        assert re.search(rf'^{name}{{tenant_id="{USER}"{label}}} [1-9]', metrics, re.MULTILINE), name
    for name in ("api_requests_total", "quota_usage", "quota_checks_total", "quota_exceeded_total", "active_tenants"):
        assert f"\nhub_{name}" in metrics


def test_every_protocol_needs_a_key_and_stays_within_its_user(keyed):
    nobody, client, other = keyed.node.client(), keyed("ADMIN"), keyed("ADMIN", OTHER_USER)
    assert {nobody.get(path).status for path in ("/health", "/collections")} == {401}
    assert {nobody.post(path, {}).status for path in ("/mcp", "/graphql", "/cypher")} == {401}
    assert (create(client, "documents").status, cypher(client, "CREATE (:Note)").status) == (200, 200)
    assert [cypher(one, "MATCH (n) RETURN count(n)").json()["rows"] for one in (client, other)] == [[[1]], [[0]]]
    query = ("POST", "/graphql", {"query": "{collections {name}}"}, {"Content-Type": "application/json"})
    listed = [one.ok(*query)["data"] for one in (client, other)]
    assert listed == [{"collections": [{"name": "documents"}]}, {"collections": []}]


def test_a_key_with_a_function_list(keyed):
    assistant = Mcp(keyed("MCP", functions=["list_collections"]))
    assert list(assistant.tools()) == ["list_collections"]
