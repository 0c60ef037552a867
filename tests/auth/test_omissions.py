"""What a request leaves out never widens a right or clears a setting."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from identity_world import new_tenant
from operator_commands import wagglectl

ANNIE = {"username": "annie", "password": "a password of the tests"}


def refused_field(answer):
    assert answer.status == 400, answer
    return answer.json()["details"]["field"]


def test_a_user_is_an_operator_only_on_request(tenants):
    root, tenant = tenants.root(), new_tenant()
    for owner in ({}, {"tenant_id": None}, {"operator": False}):
        assert refused_field(root.post("/auth/users", ANNIE | owner)) == "tenant_id"
    assert root.post("/auth/users", ANNIE | {"tenant": tenant}).status == 400
    assert refused_field(root.post("/auth/users", ANNIE | {"tenant_id": tenant, "operator": True})) == "operator"
    assert root.ok("POST", "/auth/users", ANNIE | {"operator": True})["operator"] is True
    tenants.user("bob", tenant_id=tenant)
    checks = json.loads(wagglectl(tenants.node, tenants.token(), "--output", "json", "doctor").stdout)["checks"]
    (operators,) = (found for found in checks if found["check"] == "operators")
    assert operators["detail"] == "user annie, user root can act for every tenant"


def test_a_key_beside_hivehub_is_an_operators_only_on_request(make_world, hub):
    world = make_world(hub.environment, **hub.settings()).start()
    assert refused_field(world.root().post("/auth/keys", {"name": "app"})) == "operator"
    assert wagglectl(world.node, world.token(), "keys", "create", "app").returncode == 1
    assert wagglectl(world.node, world.token(), "keys", "create", "ops", "--operator").returncode == 0
    (key,) = world.root().ok("GET", "/auth/keys")["keys"]
    assert key["operator"] is True
    assert f"key {key['id']} (ops)" in wagglectl(world.node, world.token(), "doctor").stdout


def test_single_tenant_mode_has_no_operators(world):
    for path, body in (("/auth/users", ANNIE), ("/auth/keys", {"name": "ops"})):
        assert refused_field(world.root().post(path, body | {"operator": True})) == "operator"


@pytest.mark.parametrize("restriction", ["scopes", "allowed_functions"])
def test_an_empty_restriction_allows_nothing(world, restriction):
    world.root().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert world.key_client(**{restriction: []}).get("/collections/docs").status in (403, 404)


@pytest.mark.parametrize("option", ["--collection", "--function", "--permission"])
@pytest.mark.parametrize("nothing", ["", ","])
def test_an_empty_option_creates_no_key(world, option, nothing):
    assert wagglectl(world.node, world.token(), "keys", "create", "app", option, nothing).returncode != 0
    assert world.root().ok("GET", "/auth/keys")["keys"] == []


def test_nothing_outlives_an_expiring_key(world):
    lasting, made = world.key(), world.key(permissions=["ADMIN"], expires_in=3600)
    admin = world.client(made["api_key"])
    assert world.key(admin)["expires_at"] == made["expires_at"]
    brief = world.key(admin, expires_in=60)
    assert brief["expires_at"] <= time.time() + 60
    admin.ok("POST", f"/auth/keys/{brief['id']}/rotate")
    for method, path, body in (
        ("POST", "/auth/keys", {"name": "later", "expires_in": 7200}),
        ("POST", f"/auth/keys/{lasting['id']}/rotate", None),
        ("PUT", f"/auth/keys/{lasting['id']}/permissions", {"permissions": ["ADMIN"]}),
        ("POST", "/auth/users", ANNIE),
        ("PUT", "/auth/users/root/password", {"password": ANNIE["password"]}),
    ):
        answer = admin.request(method, path, body)
        assert answer.status == 403 and "expires" in answer.text, path
    admin.ok("DELETE", f"/auth/keys/{lasting['id']}")


def statuses(client, count):
    return [client.get("/collections").status for _ in range(count)]


def test_a_key_passes_on_its_rate_limits(world):
    admin = world.key_client(permissions=["ADMIN"], rate_limits={"requests_per_hour": 3})
    assert admin.post("/auth/keys", {"name": "more", "rate_limits": {"requests_per_hour": 4}}).status == 403
    assert statuses(world.key_client(admin), 4) == [200, 200, 200, 429]


def test_one_rate_limit_of_a_key_leaves_the_other_default(make_world):
    world = make_world(**{"auth.rate_limit_per_hour": 2}).start()
    assert statuses(world.key_client(rate_limits={"requests_per_minute": 100}), 3) == [200, 200, 429]


def test_a_tenants_administrator_learns_that_an_operator_is_needed(tenants):
    tenant = new_tenant()
    admin = tenants.key_client(tenant_id=tenant, permissions=["ADMIN"])
    refused = admin.post(f"/hub/tenant/{tenant}/migrate", {"migration_type": "export"})
    assert refused.status == 403 and "only an operator" in refused.json()["message"]
    assert refused.json()["operator_required"] is True


def test_an_ip_list_that_is_not_named_stays(tenants):
    root, route = tenants.root(), f"/hub/tenant/{new_tenant()}/ip_lists"

    def put(**lists):
        told = root.ok("PUT", route, lists)
        assert told == root.ok("GET", route)
        return told["allowlist"], told["blocklist"]

    put(allowlist=["10.0.0.0/8"])
    assert put(blocklist=["10.6.6.6"]) == (["10.0.0.0/8"], ["10.6.6.6"])
    assert root.put(route, {}).status == 400
    assert put(allowlist=None) == ([], ["10.6.6.6"])
    assert put(blocklist=[]) == ([], [])
    assert put(blocklist=["10.7.7.7"]) == ([], ["10.7.7.7"])


def limits_in(quota):
    return quota["vectors"]["limit"], quota["collections"]["limit"], quota["rate_limits"]["requests_per_minute"]


def test_an_override_that_is_not_named_stays(tenants):
    root, tenant = tenants.root(), new_tenant()
    route = f"/hub/tenant/{tenant}/quota"

    def quota(*options):
        done = wagglectl(tenants.node, tenants.token(), "--output", "json", "tenant", "quota", tenant, *options)
        return limits_in(json.loads(done.stdout))

    quota("--vector-count", "5", "--collection-count", "2")
    assert quota("--requests-per-minute", "60") == (5, 2, 60)
    assert refused_field(root.put(route, {"limits": {}})) == "limits"
    assert limits_in(root.ok("PUT", route, {"limits": {"vector_count": None}})) == (100_000, 2, 60)
    assert quota("--clear", "--vector-count", "7") == (7, 10, 1000)
    assert limits_in(root.ok("PUT", route, {"limits": None})) == (100_000, 10, 1000)


def test_the_expiry_of_overrides_stays_until_it_is_removed(tenants):
    root, end = tenants.root(), int(time.time()) + 3
    ending, lasting = (f"/hub/tenant/{new_tenant()}/quota" for _ in range(2))
    for route in (ending, lasting):
        for limits in ({"vector_count": 5}, {"collection_count": 3}):
            root.ok("PUT", route, {"limits": limits, "expires_at": time.strftime("%FT%TZ", time.gmtime(end))})
        root.ok("PUT", route, {"limits": {"collection_count": 2}})
    root.ok("PUT", lasting, {"expires_at": None})
    time.sleep(max(0, end - time.time()))
    change = {"limits": {"requests_per_minute": 60}}
    assert limits_in(root.ok("PUT", ending, change)) == (100_000, 10, 60)
    assert limits_in(root.ok("PUT", lasting, change)) == (5, 2, 60)


def test_an_expiry_reaches_no_limit_by_omission(tenants):
    root = tenants.root()
    tenant = root.ok("POST", "/cluster/tenants", {"name": "trial"})["tenant_id"]
    route, soon, later = f"/hub/tenant/{tenant}/quota", "2200-01-01T00:00:00.000Z", "2201-01-01T00:00:00.000Z"

    def check(overrides, *refused):
        assert root.ok("PUT", route, overrides)["overrides"] == overrides
        for body in refused:
            assert refused_field(root.put(route, body)) == "expires_at", body
        for path in (f"/cluster/tenants/{tenant}", f"/hub/tenant/{tenant}/stats"):
            assert root.ok("GET", path)["quota"]["overrides"] == overrides
        for verb in ("quota", "show"):
            shown = wagglectl(tenants.node, tenants.token(), "tenant", verb, tenant).stdout
            assert "vector_count=2" in shown and (overrides["expires_at"] or "never") in shown

    check(
        {"limits": {"vector_count": 2}, "expires_at": None},
        {"limits": {"collection_count": 50}, "expires_at": soon},
        {"expires_at": soon},
    )
    check(
        {"limits": {"vector_count": 2, "collection_count": 50}, "expires_at": later},
        {"limits": {"vector_count": 9}, "expires_at": None},
        {"limits": {"vector_count": 9}, "expires_at": soon},
        {"limits": {"requests_per_day": 9}},
    )
    assert root.ok("PUT", route, {"expires_at": soon})["overrides"]["expires_at"] == soon
    assert "overrides" not in root.ok("PUT", route, {"limits": None})


def test_concurrent_overrides_all_stay(tenants):
    route, token = f"/hub/tenant/{new_tenant()}/quota", tenants.token()

    def put(name):
        return tenants.client(token).ok("PUT", route, {"limits": {name: 7}})

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(put, ("vector_count", "collection_count", "requests_per_minute")))
    assert limits_in(put("node_count")) == (7, 7, 7)


def test_without_hivehub_an_operator_raises_limits(make_world):
    low = {"quotas.defaults.vector_count": 1, "rate_limiting.default_requests_per_minute": 1}
    world = make_world(**{"cluster.enabled": "true", "cluster.trust": "local"}, **low).start()
    tenant = new_tenant()
    world.root().ok("PUT", f"/hub/tenant/{tenant}/quota", {"limits": {"vector_count": 3, "requests_per_minute": 100}})
    client = world.key_client(tenant_id=tenant, permissions=["READ_WRITE"])
    writes = [client.put("/collections/docs/points", {"points": [{"id": n, "vector": [1, n]}]}) for n in range(4)]
    assert [answer.code for answer in writes] == [None, None, None, "QUOTA_EXCEEDED"]


def test_a_reindex_keeps_the_settings_that_it_does_not_name(world):
    root, route = world.root(), "/collections/docs/reindex"
    analysis = {"language": "german", "tokenizer": "code", "accent_folding": False, "fields": {"title": 2}}
    root.ok("POST", "/collections", {"name": "docs", "dimension": 2, "text_analysis": analysis})
    analysis["stop_words"] = True
    assert root.ok("POST", route, {"text_analysis": {"stop_words": True}})["text_analysis"] == analysis
    assert refused_field(root.post(route, {"text_analysis": {}})) == "text_analysis"
    root.ok("POST", route, {"text_analysis": {"language": None, "fields": None}})
    del analysis["fields"]
    assert root.ok("GET", "/collections/docs")["text_analysis"] == analysis | {"language": "english"}


def test_a_backup_schedule_keeps_what_is_not_named(world):
    root = world.root()

    def put(**change):
        schedule = root.ok("PUT", "/hub/backups/schedule", change)["schedule"]
        return {name: schedule[name] for name in said}

    said = {"daily_at": "03:30", "mode": "incremental", "full_every": 5, "keep": 9, "collections": ["docs"]}
    assert put(**said) == said
    assert put(keep=3) == said | {"keep": 3}
    assert put(every_hours=6, keep=9, collections=None) == said | {"daily_at": None, "collections": None}
