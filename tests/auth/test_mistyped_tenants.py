"""An operator's command refuses a mistyped UUID, or warns of it."""

import json

from identity_world import new_tenant
from operator_commands import wagglectl

BACKUP = {
    "collections": [{"name": "docs", "dimension": 2, "metric": "Cosine", "vectors": [{"id": "v", "data": [1, 2]}]}]
}


def test_commands_refuse_an_unknown_tenant_and_leave_no_trace(tenants):
    known, typo, token = new_tenant(), new_tenant(), tenants.token()
    tenants.root().ok("POST", f"/collections?user_id={known}", {"name": "docs", "dimension": 2})
    for words in (
        *(("tenant", verb, typo) for verb in ("suspend", "resume", "hibernate", "wake", "show", "cleanup", "export")),
        *(("tenant", verb, typo, "--to", known) for verb in ("clone", "transfer")),
    ):
        done = wagglectl(tenants.node, token, *words)
        assert done.returncode == 5 and "TENANT_NOT_FOUND" in done.stderr, done
    assert tenants.root().ok("GET", f"/hub/tenant/{typo}/exists") == {"tenant_id": typo, "exists": False}


def test_a_backup_without_a_tenant_names_its_option(tenants):
    assert "`backup` takes --user UUID" in wagglectl(tenants.node, tenants.token(), "backup", "create", "daily").stderr


def test_scripts_can_still_prepare_a_new_tenant(tenants, tmp_path):
    known, token = new_tenant(), tenants.token()
    tenants.root().ok("POST", f"/collections?user_id={known}", {"name": "docs", "dimension": 2})
    file = tmp_path / "backup.json"
    file.write_text(json.dumps(BACKUP))
    for words in (
        ("tenant", "clone", known, "--to"),
        ("tenant", "quota", "--vector-count", "5"),
        ("tenant", "ip-lists"),
        ("backup", "upload", file, "--user"),
        ("backup", "list", "--user"),
        ("collections", "list", "--tenant"),
        ("cypher", "CREATE ()", "--tenant"),
        ("graph", "stats", "--tenant"),
    ):
        tenant = new_tenant()
        done = wagglectl(tenants.node, token, *words, tenant)
        assert done.returncode == 0 and f"warning: tenant {tenant}" in done.stderr, done
    quiet = wagglectl(tenants.node, token, "backup", "--user", new_tenant(), "upload", file, "--new-tenant")
    assert quiet.returncode == 0 and "warning" not in quiet.stderr


def test_commands_that_expect_new_tenants_warn(tenants):
    tenant, token = new_tenant(), tenants.token()
    for words in (
        ("audit", "tail", "--tenant", tenant),
        ("move", tenant, "--to", "2", "--with-shard"),
        ("shards", "--tenant", tenant),
        ("migrate", "plan", "--default-owner", tenant),
        ("migrate", "plan", "--default-owner", new_tenant(), "--map", f"docs={tenant}"),
        ("backup", "drill", new_tenant(), "--scratch-user", tenant),
        ("keys", "create", "first", "--tenant", tenant),
    ):
        assert f"warning: tenant {tenant}" in wagglectl(tenants.node, token, *words).stderr, words
    assert "warning" not in wagglectl(tenants.node, token, "keys", "create", "second", "--tenant", tenant).stderr
    tenants.root().ok("POST", f"/hub/tenant/{tenant}/suspend")


def test_commands_that_fail_on_a_new_tenant_say_why(tenants, tmp_path):
    token, file = tenants.token(), tmp_path / "empty.csv"
    file.touch()
    for words in (
        ("tenant", "transfer", new_tenant(), "--to"),
        ("collections", "snapshots", "docs", "--tenant"),
        ("collections", "delete-snapshot", "docs", "1", "--tenant"),
        ("graph", "import", "--nodes", file, "--tenant"),
    ):
        tenant = new_tenant()
        assert f"warning: tenant {tenant}" in wagglectl(tenants.node, token, *words, tenant).stderr, words


def test_hivehub_knows_the_tenants_that_the_node_has_not_seen(make_world, hub):
    world = make_world(hub.environment, **hub.settings()).start()
    root, tenant = world.root(), hub.user("acme")
    assert root.post(f"/hub/tenant/{new_tenant()}/suspend").code == "TENANT_NOT_FOUND"
    root.ok("POST", f"/hub/tenant/{tenant}/suspend")
    hub.fault("status", status=503)
    root.ok("POST", f"/hub/tenant/{tenant}/resume")
    done = wagglectl(world.node, world.token(), "accounts", "settle", "user", "nobody", "--tenant", new_tenant())
    assert done.returncode == 1 and "HUB_UNAVAILABLE" in done.stderr
