"""Without HiveHub, a backend with an operator's key creates, names and serves its tenants."""

import json
import subprocess

import pytest

from backup_steps import new_master_key
from earlier_release import mark_unfinalized
from identity_world import new_tenant
from mock_hub import bearer
from operator_commands import wagglectl

LOCAL = {"cluster.enabled": "true", "cluster.trust": "local"}
TENANTS = "/cluster/tenants"


def operator_key(world):
    return world.key(operator=True, permissions=["ADMIN"])["api_key"]


@pytest.fixture
def backend(tenants):
    return tenants.client(operator_key(tenants))


def create(client, name, **more):
    return client.ok("POST", TENANTS, {"name": name, **more})["tenant_id"]


def names(client, query=""):
    return {row["tenant_id"]: row["name"] for row in client.ok("GET", TENANTS + query)["tenants"]}


def put(client, *ids):
    return client.post("/collections/docs/points", {"points": [{"id": id, "vector": [1, 0]} for id in ids]})


def erase(client, tenant):
    client.ok("POST", "/hub/tenant/cleanup", {"tenant_id": tenant, "confirm": True})


def test_a_backend_provisions_a_tenant_with_one_key(tenants):
    key = operator_key(tenants)
    backend = tenants.client(key)
    assert backend.ok("GET", TENANTS)["total"] == 0
    made = backend.ok("POST", TENANTS, {"name": "Acme", "limits": {"vector_count": 2}})
    acme = made["tenant_id"]
    assert (made["name"], made["vectors"], made["quota"]["vectors"]["limit"]) == ("Acme", 0, 2)
    listed = backend.ok("GET", TENANTS)
    assert listed == {"tenants": [{name: made[name] for name in made if name != "quota"}], "total": 1}
    assert backend.ok("GET", f"/hub/tenant/{acme}/stats")["name"] == "Acme"
    assert backend.ok("GET", f"/cluster/usage?tenant_id={acme}")["created_at"] == made["created_at"] is not None

    own = tenants.key_client(backend, tenant_id=acme, permissions=["READ_WRITE"])
    assert put(own, "a", "b").status == 200 and put(own, "c").code == "QUOTA_EXCEEDED"
    backend.ok("PUT", f"/hub/tenant/{acme}/quota", {"limits": {"vector_count": 10**9}})
    assert put(tenants.client(key, **{"x-hivehub-user-id": acme}), "c").status == 200
    backend.ok("PUT", f"/hub/tenant/{acme}/quota", {"limits": {"vector_count": 3}})
    assert put(own, "d").code == "QUOTA_EXCEEDED"

    backend.ok("PATCH", f"{TENANTS}/{acme}", {"name": "Acme GmbH"})
    tenants.node.kill9()
    tenants.node.start()
    backend = tenants.client(key)
    now = backend.ok("GET", f"{TENANTS}/{acme}")
    assert (now["name"], now["created_at"], now["vectors"]) == ("Acme GmbH", made["created_at"], 3)
    assert now["quota"]["vectors"]["limit"] == 3
    assert names(backend, "?name=Acme%20GmbH") == {acme: "Acme GmbH"} and names(backend, "?name=Acme") == {}
    assert backend.post(TENANTS, {"name": "Acme GmbH"}).status == 409
    assert create(backend, "Acme") != acme


def test_a_backends_requests_are_the_tenants_and_those_of_support_are_not(tenants):
    key = operator_key(tenants)
    operator = tenants.client(key)
    acme = create(operator, "acme")
    backend, support = tenants.client(key, **{"x-hivehub-user-id": acme}), tenants.root(**{"x-hivehub-user-id": acme})

    def search(client):
        return client.post("/collections/docs/query", {"vector": [1, 0]})

    assert [put(backend, "a").status, search(backend).status, search(support).status] == [200] * 3
    used = backend.ok("GET", "/hub/usage/statistics")["stats"]
    assert (used["api_requests"], used["search_count"]) == (2, 1)

    operator.ok("POST", f"/hub/tenant/{acme}/suspend")
    assert search(backend).code == "TENANT_SUSPENDED" and search(support).status == 200
    backend.ok("POST", "/hub/backups", {"name": "last"})
    backend.ok("DELETE", f"/auth/keys/{tenants.key(tenant_id=acme)['id']}")
    operator.ok("POST", f"/hub/tenant/{acme}/resume")

    operator.ok("PUT", f"/hub/tenant/{acme}/quota", {"limits": {"requests_per_day": 1}})
    assert "RATE_LIMIT_EXCEEDED" in [search(backend).code for _ in range(3)]
    assert [search(support).status, backend.get("/auth/keys").status] == [200, 200]


def test_a_backend_creates_no_tenant_by_acting_for_it(tenants):
    key = operator_key(tenants)
    operator = tenants.client(key)
    erased, typo, with_key, with_data = create(operator, "acme"), new_tenant(), new_tenant(), new_tenant()
    acting = {id: tenants.client(key, **{"x-hivehub-user-id": id}) for id in (erased, typo, with_key, with_data)}
    put(acting[erased], "a")
    acting[erased].ok("POST", "/hub/backups", {"name": "last"})
    operator.ok("POST", "/hub/tenant/cleanup", {"tenant_id": erased, "confirm": True, "delete_backups": False})
    for tenant in (erased, typo):
        for answer in (
            put(acting[tenant], "a"),
            acting[tenant].get("/collections"),
            acting[tenant].post("/auth/keys", {"name": "n"}),
            acting[tenant].post("/cypher", {"query": "CREATE ()"}),
            operator.post(f"/collections?user_id={tenant}", {"name": "docs", "dimension": 2}),
            operator.post("/hub/backups", {"name": "b", "user_id": tenant}),
        ):
            assert (answer.status, answer.code) == (404, "TENANT_NOT_FOUND"), answer
    assert [len(acting[tenant].ok("GET", "/hub/backups")["backups"]) for tenant in (erased, typo)] == [1, 0]
    assert acting[erased].ok("GET", "/hub/usage/statistics")["stats"]["vectors_inserted"] == 1
    assert acting[typo].get("/hub/usage/statistics").code == "TENANT_NOT_FOUND"
    tenants.node.restart()
    assert typo not in names(tenants.client(key))

    tenants.key(tenant_id=with_key)
    put(tenants.root(**{"x-hivehub-user-id": with_data}), "a")
    create(tenants.client(key), "acme", tenant_id=erased)
    for tenant in (erased, with_key, with_data):
        assert put(tenants.client(key, **{"x-hivehub-user-id": tenant}), "b").status == 200


def test_a_single_tenant_node_refuses_to_act_for_a_tenant(world, make_node):
    header, without_keys = {"x-hivehub-user-id": new_tenant()}, make_node()
    without_keys.start()
    for client in (world.root(**header), without_keys.client(headers=header)):
        for answer in (
            put(client, "a"),
            client.get("/qdrant/collections"),
            client.post("/cypher", {"query": "RETURN 1"}),
        ):
            assert answer.status == 400 and "single-tenant" in answer.text, answer


def test_tenants_keys_outlive_the_operators_key_that_issued_them(tenants):
    issuer = tenants.key(operator=True, permissions=["ADMIN"])
    backend = tenants.client(issuer["api_key"])
    own = tenants.key_client(backend, tenant_id=create(backend, "acme"))
    tenants.root().ok("DELETE", f"/auth/keys/{issuer['id']}")
    assert backend.get(TENANTS).status == 401 and own.get("/collections").status == 200


def test_only_an_operator_who_acts_for_nobody_manages_tenants(tenants, backend):
    acme = create(backend, "acme")
    admin = tenants.key_client(backend, tenant_id=acme, permissions=["ADMIN"])
    acting = tenants.root(**{"x-hivehub-user-id": acme})
    for client in (admin, acting, tenants.key_client(operator=True, permissions=["READ_WRITE"])):
        assert client.post(TENANTS, {"name": "other"}).code == "FORBIDDEN"
        assert client.request("PATCH", f"{TENANTS}/{acme}", {"name": "other"}).code == "FORBIDDEN"
        assert client.get(f"{TENANTS}?name=acme").code == client.get(f"{TENANTS}/{acme}").code == "FORBIDDEN"
        assert client.post("/auth/keys", {"name": "n", "operator": True}).status in (400, 403)
    assert names(backend) == {acme: "acme"}


@pytest.mark.parametrize("by_id", [False, True])
def test_a_retry_gets_the_same_tenant_and_changes_nothing(backend, by_id):
    body = {"name": "acme", "limits": {"vector_count": 5}} | ({"tenant_id": new_tenant()} if by_id else {})
    headers = {} if by_id else {"X-Waggle-Request-Id": "sign-up-1"}
    acme = backend.request("POST", TENANTS, body, headers).json()["tenant_id"]
    assert acme == body.get("tenant_id", acme)
    backend.ok("PUT", f"/hub/tenant/{acme}/quota", {"limits": {"vector_count": 9}})
    again = backend.request("POST", TENANTS, body, headers).json()
    assert (again["tenant_id"], again["quota"]["vectors"]["limit"]) == (acme, 9)
    assert backend.request("POST", TENANTS, body | {"limits": {}}, headers).status == 409
    assert names(backend) == {acme: "acme"}


def test_another_customer_with_the_same_name_never_gets_the_tenant(tenants, backend):
    acme, unnamed = create(backend, "acme"), new_tenant()
    tenants.key(tenant_id=unnamed)
    for body, headers, reason, holder in (
        ({"name": "acme"}, {}, "name_taken", acme),
        ({"name": "acme"}, {"X-Waggle-Request-Id": "2"}, "name_taken", acme),
        ({"name": "acme", "tenant_id": new_tenant()}, {}, "name_taken", acme),
        ({"name": "other", "tenant_id": acme}, {}, "tenant_exists", acme),
        ({"name": "other", "tenant_id": unnamed}, {}, "tenant_exists", unnamed),
    ):
        refused = backend.request("POST", TENANTS, body, headers)
        assert (refused.status, refused.json()["details"]) == (409, {"reason": reason, "tenant_id": holder})
    assert backend.request("PATCH", f"{TENANTS}/{unnamed}", {"name": "acme"}).status == 409
    assert backend.ok("PATCH", f"{TENANTS}/{unnamed}", {"name": "birch"})["created_at"] is None
    assert backend.ok("PATCH", f"{TENANTS}/{acme}", {"name": "acme"})["name"] == "acme"
    assert names(backend) == {acme: "acme", unnamed: "birch"}


def test_bad_input_changes_nothing(backend):
    acme = create(backend, "acme")
    controls = [f"a{c}b" for c in "\0\n\x1b\x7f\x85\u2028\u202e\u2066"]
    for name in ("", " a", "a ", "é" * 65, new_tenant(), new_tenant().upper(), 7, None, *controls):
        assert backend.post(TENANTS, {"name": name}).code == "VALIDATION_ERROR", name
        assert backend.request("PATCH", f"{TENANTS}/{acme}", {"name": name}).code == "VALIDATION_ERROR", name
    for more in (
        {"limits": {"vectors": 1}},
        {"limits": {"vector_count": -1}},
        {"limits": 3},
        {"tenant_id": "b"},
        {"tenant_id": "00000000-0000-0000-0000-000000000000"},
        {"expires_at": "2200-01-01T00:00:00Z"},
    ):
        assert backend.post(TENANTS, {"name": "b", **more}).status == 400, more
    unknown = f"{TENANTS}/{new_tenant()}"
    assert backend.get(unknown).code == backend.request("PATCH", unknown, {"name": "b"}).code == "TENANT_NOT_FOUND"
    assert backend.get(f"{TENANTS}/acme").code == "INVALID_USER_ID"
    assert backend.get(f"{TENANTS}?name=acme&cursor={acme}").code == "VALIDATION_ERROR"
    assert names(backend) == {acme: "acme"} and names(backend, "?name=") == {}


def test_pages_hold_each_tenant_once(backend):
    made = sorted(create(backend, f"t{n}") for n in range(7))
    found, cursor = [], ""
    while cursor is not None:
        page = backend.ok("GET", f"{TENANTS}?limit=3{cursor}")
        assert page["total"] == 7
        found += [row["tenant_id"] for row in page["tenants"]]
        cursor = f"&cursor={page['next_cursor']}" if "next_cursor" in page else None
    assert found == made


def files_with(node, text):
    command = ["grep", "-rlsF", text, node.directory]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.split()


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_an_erasure_takes_the_name_with_it(make_world, isolation):
    world = make_world(**LOCAL, **{"hub.tenant_isolation": isolation}).start()
    backend, name = world.root(), "Zyxwvut-Qponmlk"
    acme = create(backend, f"{name}-1")
    backend.ok("PATCH", f"{TENANTS}/{acme}", {"name": name})
    assert names(backend, f"?name={name}") and files_with(world.node, name)
    erase(backend, acme)
    assert files_with(world.node, name) == []
    erased = backend.ok("GET", f"{TENANTS}/{acme}")
    assert (erased["name"], erased["created_at"], erased["state"]) == (None, None, "deleted")
    assert backend.request("PATCH", f"{TENANTS}/{acme}", {"name": name}).code == "TENANT_NOT_FOUND"
    assert backend.ok("POST", TENANTS, {"name": name, "tenant_id": acme})["state"] in ("active", "hibernated")
    assert put(world.key_client(tenant_id=acme, permissions=["READ_WRITE"]), "a").status == 200
    erase(backend, acme)
    assert create(backend, name) != acme


def test_an_encrypted_node_has_no_name_in_plaintext(make_world, tmp_path):
    settings = LOCAL | new_master_key(tmp_path / "master.key") | {"hub.tenant_isolation": "storage"}
    world = make_world({"VECTORIZER_ADMIN_PASSWORD": "the first password"}, **settings).start()
    token, name = world.token("root", "the first password"), "Zyxwvut-Qponmlk"
    acme = create(world.client(token), name)
    assert files_with(world.node, name) == []
    world.node.restart()
    assert names(world.client(token)) == {acme: name} and files_with(world.node, name) == []


def test_names_and_overwriting_wait_for_the_finalization(make_world):
    world = make_world(**LOCAL)
    mark_unfinalized(world.node.data_dir)
    backend, old = world.start().root(), new_tenant()
    put(world.root(**{"x-hivehub-user-id": old}), "a")
    clone = {"migration_type": "clone", "target_tenant_id": new_tenant(), "overwrite": True}
    requests = (
        ("POST", TENANTS, {"name": "a"}),
        ("PATCH", f"{TENANTS}/{old}", {"name": "b"}),
        ("POST", f"/hub/tenant/{old}/migrate", clone),
    )
    for request in requests:
        refused = backend.request(*request)
        assert refused.status == 409 and "upgrade finalize" in refused.text, refused
    assert wagglectl(world.node, world.token(), "upgrade", "finalize").returncode == 0
    for request in requests:
        backend.ok(*request)


def test_hivehub_creates_the_tenants_and_the_node_may_name_them(make_world, hub):
    hub.start()
    world = make_world(hub.environment, **hub.settings()).start()
    operator, user = world.root(), hub.user("acme")
    refused = operator.post(TENANTS, {"name": "acme"})
    assert (refused.status, refused.json()["details"]) == (403, {"reason": "tenants_created_by_hub"})
    assert operator.request("PATCH", f"{TENANTS}/{new_tenant()}", {"name": "acme"}).code == "TENANT_NOT_FOUND"
    operator.ok("PATCH", f"{TENANTS}/{user}", {"name": "acme"})
    assert names(operator) == {user: "acme"}
    own = world.node.client(headers=bearer(hub.key(user, "READ_ONLY")))
    assert own.ok("GET", f"/hub/tenant/{user}/stats")["name"] == "acme"


@pytest.fixture
def ctl(tenants):
    key = operator_key(tenants)

    def run(*words, code=0):
        done = wagglectl(tenants.node, key, "--output", "json", *words)
        assert done.returncode == code, done
        return json.loads(done.stdout) if done.stdout.startswith("{") else done.stdout + done.stderr

    return run


def test_commands_take_a_name_for_the_id(tenants, ctl):
    name = "=Bée & <Söhne>, 100%/+?#'\""
    assert "would send POST" in ctl("tenant", "create", name, "--dry-run")
    acme = ctl("tenant", "create", name, "--vector-count", "7")["tenant_id"]
    assert acme in ctl("tenant", "create", name, code=6)
    assert name in wagglectl(tenants.node, tenants.token(), "tenant", "list").stdout
    assert ctl("tenant", "show", name)["quota"]["vectors"]["limit"] == 7
    assert ctl("tenant", "rename", name, "acme")["tenant_id"] == acme
    assert "No tenant is named" in ctl("tenant", "suspend", name, code=5)
    assert ctl("tenant", "quota", "acme", "--vector-count", "5000000")["vectors"]["limit"] == 5_000_000
    assert ctl("keys", "create", "app", "--tenant", "acme")["tenant_id"] == acme
    assert [key["name"] for key in ctl("keys", "list", "--tenant", "acme")["keys"]] == ["app"]
    assert ctl("backup", "list", "--user", "acme")["backups"] == []
    plan = ("migrate", "plan", "--dry-run", "--default-owner", "acme")
    assert acme in ctl(*plan).values()
    assert "No tenant is named 'birch'" in ctl(*plan, "--map", "docs=acme,notes=birch", code=5)
    assert ctl("tenant", "cleanup", "acme")["tenant_id"] == acme
    birch = new_tenant()
    for _ in range(2):
        assert ctl("tenant", "create", "birch", "--id", birch)["tenant_id"] == birch


def test_commands_act_for_a_tenant(ctl, tmp_path):
    for name in ("acme", "birch"):
        ctl("tenant", "create", name)
        ctl("collections", "create", "docs", "--dimension", "2", "--tenant", name)
    source = tmp_path / "points.jsonl"
    source.write_text("".join(json.dumps({"id": f"p{n}", "vector": [1, n]}) + "\n" for n in range(3)))
    ctl("import", source, "--collection", "docs", "--tenant", "acme", "--limit", "2")
    assert ctl("import", source, "--collection", "docs", "--tenant", "birch", "--resume")["accepted"] == 3
    assert len(ctl("query", "docs", "--vector", "[1,0]", "--tenant", "acme")["results"]) == 2
    ctl("cypher", "CREATE ()", "--tenant", "acme")
    ctl("collections", "delete", "docs", "--tenant", "acme")
    assert ctl("collections", "show", "docs", "--tenant", "birch")["vector_count"] == 3
    ctl("collections", "create", "docs", "--tenant", new_tenant(), code=5)
    ctl("keys", "list", "--tenant", "", code=2)
    assert len(ctl("tenant", "list")["tenants"]) == 2


def test_commands_say_what_was_done_to_whom(tenants, ctl):
    def table(*words):
        return wagglectl(tenants.node, tenants.token(), *words).stdout.splitlines()

    acme = ctl("tenant", "create", "acme", "--vector-count", "010")["tenant_id"]
    quota = ctl("tenant", "quota", "acme", "--storage-bytes", "1MiB")
    assert quota["overrides"]["limits"] == {"vector_count": 10, "storage_bytes": 1 << 20}
    assert "--operator" in ctl("keys", "create", "backend", "--permission", "ADMIN", code=1)
    key = ctl("keys", "create", "app", "--tenant", "acme", "--permission", "READ_WRITE")
    tenants.user("annie", tenant_id=acme)
    put(tenants.client(key["api_key"]), "a")

    rows = {line.split()[4]: line.split() for line in table("audit", "tail", "--tenant", "acme", "--limit", "99")[1:]}
    assert rows["tenant.create"][-2:] == ["operator", "vector_count=10"]
    assert rows["tenant.limits"][-2:] == ["operator", "storage_bytes=1048576"]
    assert (rows["auth.keys.create"][5], rows["auth.users.create"][5]) == (key["id"], "annie")
    assert [row[-2] for row in rows.values() if row[3] == key["id"]] == ["-"]
    for words in ((), ("--tenant", "acme")):
        assert {line.split()[-1] for line in table("usage", *words)[1:]} == {"acme"}
