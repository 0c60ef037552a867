"""The page on clusters, and the migration of one node to a cluster."""

import json

import pytest

from manual import block
from reader_shell import wait_until
from scenes import ACME, BIRCH, active, contents, log_in_as_root, members, start_node, tenant_key, write

pytestmark = pytest.mark.full


def loop_ports(shell, *prefixes):
    """Replacements for ports that a loop writes as 1501$n."""
    ports = {prefix: " ".join(str(shell.ports[prefix * 10 + n]) for n in range(4)) for prefix in prefixes}
    shell.run(" ".join(f"ports{prefix}=({ports[prefix]})" for prefix in prefixes))
    return {f"{prefix}$n": f"${{ports{prefix}[n]}}" for prefix in prefixes}


def join_two_nodes(shell):
    shell.run(block("cluster", "for n in 2 3"), replace=loop_ports(shell, 1501, 1511))
    wait_until(lambda: members(shell) == active("n1", "n2", "n3"))


def groups(shell, options=""):
    return {int(replica["shard_id"]) for replica in shell.ctl(f"shards {options}")["shard_to_node"]}


def test_cluster(shell):
    shell.run(block("cluster", "--data-dir n1"))
    shell.wait_for_node()
    join_two_nodes(shell)
    assert "n3" in shell.run(block("cluster", "wagglectl shards")).of("members")
    assert len(groups(shell)) == 8
    shell.run(block("cluster", "add-groups"))
    assert len(groups(shell)) == 12
    shown = shell.run(block("cluster", "shard_count"))
    assert len(set(json.loads(shown.of("# sharding.groups"))["sharding"]["groups"])) == 4


def test_unattended_cluster(shell):
    shell.run(block("cluster", "join-secret"), replace=loop_ports(shell, 1502, 1512))
    shell.wait_for_node(15021)
    shell.run("export WAGGLE_ENDPOINT=http://127.0.0.1:15021")
    wait_until(lambda: members(shell) == active("u1", "u2", "u3"))


def test_an_encrypted_node_becomes_a_cluster_through_its_backup(shell):
    shell.run("export WAGGLE_BACKUP__CLUSTER_DIR=$PWD/share")
    shell.run(block("encryption", "openssl rand"))
    shell.wait_for_node()
    write(shell, "docs", "a")
    shell.run("wagglectl cluster backup create")
    shell.stop_last_job()
    shell.run("export WAGGLE_TENANCY__ENCRYPTION__ENABLED=true WAGGLE_TENANCY__ENCRYPTION__KEY_FILE=master.key")
    shell.run(block("cluster", "--data-dir n1"))
    shell.wait_for_node()
    shell.run("wagglectl cluster restore $(ls share)")
    assert contents(shell) == {"docs": ["a"]}
    shell.run(block("encryption", "backup upload"), replace={"BACKUP_FILE": "share/*/tenants/*.wgb"})
    assert [backup["vector_count"] for backup in shell.ctl("backup list")["backups"]] == [1]


def test_an_encrypted_node_becomes_a_cluster_in_place(shell):
    shell.run(block("encryption", "openssl rand"))
    shell.wait_for_node()
    write(shell, "docs", "a")
    shell.stop_last_job()
    shell.run(block("encryption", "--to collection"))
    shell.wait_for_node()
    shell.run("export WAGGLE_TENANCY__ENCRYPTION__ENABLED=true")
    join_two_nodes(shell)
    assert contents(shell) == {"docs": ["a"]}


def test_from_one_node_to_a_cluster(shell):
    shell.run("export WAGGLE_AUTH__ENABLED=true WAGGLE_CLUSTER__ENABLED=true WAGGLE_CLUSTER__TRUST=local")
    start_node(shell)
    log_in_as_root(shell)
    keys = {tenant: tenant_key(shell, tenant) for tenant in (ACME, BIRCH)}
    for tenant, key in keys.items():
        write(shell, "docs", tenant, key=key)
    shell.stop_last_job()

    peer_address = {"10.0.0.11:15003": shell.local("127.0.0.1:15102")}
    shell.write("n1.yml", block("migration", "node_id: n1"), replace=peer_address)
    start_node(shell, "--config n1.yml")
    wait_until(lambda: shell.succeeds("wagglectl tenant list"))
    join_two_nodes(shell)
    assert groups(shell) == {0}
    shell.run(block("cluster", "add-groups"))
    for tenant in keys:
        assert groups(shell, f"--tenant {tenant}") - {0}

    for name in ("n2", "n3"):
        shell.run(f"wagglectl drain {name}; wagglectl remove {name}")
    assert members(shell) == active("n1")
    for tenant, key in keys.items():
        assert contents(shell, key) == {"docs": [tenant]}
