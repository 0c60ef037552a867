"""An operator's command does not take a mistyped UUID for a new tenant."""

import json

from identity_world import new_tenant
from operator_commands import wagglectl

BACKUP = {
    "collections": [{"name": "docs", "dimension": 2, "metric": "Cosine", "vectors": [{"id": "v", "data": [1, 2]}]}]
}


def test_commands_refuse_an_unknown_tenant_and_leave_no_trace(tenants, tmp_path):
    known, typo, token = new_tenant(), new_tenant(), tenants.token()
    tenants.root().ok("POST", f"/collections?user_id={known}", {"name": "docs", "dimension": 2})
    file = tmp_path / "backup.json"
    file.write_text(json.dumps(BACKUP))
    for words in (
        *(("tenant", verb, typo) for verb in ("suspend", "resume", "hibernate", "wake", "show", "cleanup", "export")),
        *(("tenant", verb, a, "--to", b) for verb in ("clone", "transfer") for a, b in ((known, typo), (typo, known))),
        ("tenant", "quota", typo, "--vector-count", "5"),
        ("tenant", "ip-lists", typo, "--allow", "127.0.0.1"),
        ("backup", "--user", typo, "upload", file),
        ("backup", "create", "daily", "--user", typo),
        ("backup", "--user", typo, "list"),
        ("collections", "list", "--tenant", typo),
        ("collections", "snapshots", "docs", "--tenant", typo),
        ("collections", "delete-snapshot", "docs", "1", "--tenant", typo),
        ("cypher", "CREATE ()", "--tenant", typo),
        ("graph", "import", "--nodes", file, "--tenant", typo),
        ("graph", "stats", "--tenant", typo),
        ("move", typo, "--to", "2", "--with-shard"),
    ):
        done = wagglectl(tenants.node, token, *words)
        assert done.returncode == 5 and "TENANT_NOT_FOUND" in done.stderr, done
    assert tenants.root().ok("GET", f"/hub/tenant/{typo}/exists") == {"tenant_id": typo, "exists": False}
    assert wagglectl(tenants.node, token, "backup", "--user", typo, "upload", file, "--new-tenant").returncode == 0
    assert wagglectl(tenants.node, token, "backup", "--user", typo, "list").returncode == 0


def test_commands_that_expect_new_tenants_warn(tenants):
    tenant, token = new_tenant(), tenants.token()
    for words in (
        ("audit", "tail", "--tenant", tenant),
        ("shards", "--tenant", tenant),
        ("migrate", "plan", "--default-owner", tenant),
        ("migrate", "plan", "--default-owner", new_tenant(), "--map", f"docs={tenant}"),
        ("backup", "drill", new_tenant(), "--scratch-user", tenant),
        ("keys", "create", "first", "--tenant", tenant),
    ):
        assert f"warning: tenant {tenant}" in wagglectl(tenants.node, token, *words).stderr, words
    assert "warning" not in wagglectl(tenants.node, token, "keys", "create", "second", "--tenant", tenant).stderr
    tenants.root().ok("POST", f"/hub/tenant/{tenant}/suspend")


def test_hivehub_knows_the_tenants_that_the_node_has_not_seen(make_world, hub):
    world = make_world(hub.environment, **hub.settings()).start()
    root, tenant = world.root(), hub.user("acme")
    assert root.post(f"/hub/tenant/{new_tenant()}/suspend").code == "TENANT_NOT_FOUND"
    root.ok("POST", f"/hub/tenant/{tenant}/suspend")
    hub.fault("status", status=503)
    root.ok("POST", f"/hub/tenant/{tenant}/resume")
    done = wagglectl(world.node, world.token(), "backup", "--user", new_tenant(), "list")
    assert done.returncode == 1 and "HUB_UNAVAILABLE" in done.stderr
