"""Today's node restores the backups of released versions."""

from released_checks import check_deployment, check_tenant, collection_names

# An incremental backup is uploaded after its base.
KINDS = ("native", "incremental", "json")


def restore_from_nothing(client, backup_id):
    for name in collection_names(client):
        client.ok("DELETE", f"/collections/{name}")
    client.ok("DELETE", "/graph")
    answer = client.ok("POST", "/hub/backups/restore", {"backup_id": backup_id})
    assert answer["success"], answer


def test_backups_in_the_data_directory_restore(upgraded):
    for tenant, client in upgraded.tenants():
        listed = {backup["id"] for backup in client.ok("GET", "/hub/backups")["backups"]}
        assert listed == {backup["id"] for backup in tenant["backups"].values()}
        for kind in KINDS:
            backup = tenant["backups"][kind]
            restore_from_nothing(client, backup["id"])
            check_tenant(client, tenant["expected"][backup["stage"]])


def test_a_new_incremental_backup_builds_on_the_released_ones(upgraded):
    for tenant, client in upgraded.tenants():
        backup = client.ok("POST", "/hub/backups", {"name": "today", "mode": "incremental"})["backup"]
        assert backup["base_id"] == tenant["backups"]["incremental"]["id"]
        restore_from_nothing(client, backup["id"])
        check_tenant(client, tenant["expected"]["final"])


def test_downloaded_backups_restore_on_a_new_node(fresh):
    for tenant, client in fresh.tenants():
        for kind in KINDS:
            backup = tenant["backups"][kind]
            uploaded = client.ok("POST", "/hub/backups/upload", (fresh.directory / backup["file"]).read_bytes())
            restore_from_nothing(client, uploaded["backup"]["id"])
            check_tenant(client, tenant["expected"][backup["stage"]])


def test_the_cluster_backup_restores_on_a_new_node(fresh):
    fresh.run_cluster_job("restore", f"/cluster/backups/{fresh.manifest['cluster_backup']}/restore")
    check_deployment(fresh, "changed")
