"""An encrypted single node becomes a cluster, and neither its data nor its secrets are ever plaintext on disk."""

import contextlib
import json
import subprocess

from backup_steps import ctl_ok, new_master_key, restore_over, run_job
from cluster_nodes import Cluster
from earlier_release import mark_unfinalized
from identity_world import IdentityWorld, new_tenant
from mock_hub import bearer
from node import built
from ports import free_port
from traces import check, found, leave

TENANTS = {"auth.enabled": "true", "cluster.enabled": "true", "cluster.trust": "local"}
SINGLE = {"hub.tenant_isolation": "storage"}


def master_key(node):
    return node.settings["tenancy.encryption.key_file"]


def decrypted(node, name):
    return ctl_ok("tenancy", "decrypt", node.data_dir / "_node" / name, key=master_key(node)).decode().strip()


def files_with(directory, *texts):
    files = []
    for file in directory.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            files += [file for text in texts if text.encode() in file.read_bytes()]
    return files


def listening():
    return {"cluster.listen": f"127.0.0.1:{free_port()}"}


def prepare_to_join(make_node, first, operator, name):
    node = make_node(settings=TENANTS | listening() | {"cluster.node_id": name})
    token = node.directory / "token"
    token.touch(mode=0o600)
    token.write_text(operator.ok("POST", "/cluster/tokens")["token"])
    node.settings |= new_master_key(node.directory / "master.key")
    node.settings |= {"cluster.peers": first.settings["cluster.listen"], "cluster.join_token_file": token}
    return node


def join_offline(node):
    config = node.directory / "config.yml"
    encryption = {"enabled": True, "key_file": str(master_key(node))}
    cluster = {
        "enabled": True,
        "trust": "local",
        "listen": node.settings["cluster.listen"],
        "node_id": node.settings["cluster.node_id"],
    }
    config.write_text(
        json.dumps({"auth": {"enabled": True}, "cluster": cluster, "tenancy": {"encryption": encryption}})
    )
    peer, token = node.settings["cluster.peers"], node.settings["cluster.join_token_file"]
    ctl_ok("join", "--config", config, "--data-dir", node.data_dir, "--peer", peer, "--join-token-file", token)


def convert(node, layout):
    """The first attempt is killed after one tenant."""
    words = ["tenancy", "convert", "--to", layout, "--data-dir", node.data_dir]
    environment = {"WAGGLE_TENANCY__ENCRYPTION__KEY_FILE": master_key(node)}
    with subprocess.Popen([built("tools/wagglectl/wagglectl"), *words], env=environment, stderr=subprocess.PIPE) as run:
        assert run.stderr.readline().endswith(b" keys\n")
        run.kill()
    assert found(node.data_dir, "secret") == set()
    ctl_ok(*words, key=master_key(node))
    assert found(node.data_dir, "secret") == set()


def test_an_encrypted_node_becomes_a_cluster(make_node, tmp_path):
    first = make_node(settings=TENANTS | SINGLE | new_master_key(tmp_path / "master.key"))
    world = IdentityWorld(first).start()
    password = decrypted(first, ".root_credentials").split("password: ")[1]
    secrets = (password, decrypted(first, "jwt_secret.key"), "PRIVATE KEY")
    root = bearer({"key": world.token("root", password)})
    kept, erased = new_tenant(), new_tenant()

    def client(node, tenant):
        return node.client(headers=root | {"x-hivehub-user-id": tenant})

    for tenant in (kept, erased):
        leave(client(first, tenant), f"secret-{tenant}")
    assert first.stop() == 0
    convert(first, "collection")
    convert(first, "storage")  # Until it has started as a member, there is a way back.
    check(client(first.start(), kept), f"secret-{kept}")
    assert first.stop() == 0
    first.settings |= listening()
    assert first.spawn().wait() == 78 and "tenancy convert --to collection" in first.log_tail()
    convert(first, "collection")
    del first.settings["hub.tenant_isolation"]
    operator = first.start().client(headers=root)

    second, third = (prepare_to_join(make_node, first, operator, name) for name in ("n2", "n3"))
    second.start()
    join_offline(third)
    assert files_with(tmp_path, *secrets) == []
    third.start()
    Cluster.wait_until(lambda: [n["status"] for n in operator.ok("GET", "/cluster/nodes")["nodes"]] == ["active"] * 3)
    check(client(third, erased), f"secret-{erased}")
    run_job(operator, "/hub/tenant/cleanup", {"tenant_id": erased, "confirm": True})
    Cluster.wait_until(lambda: not list(tmp_path.glob(f"*/data/{erased}/data.key")))
    (backup,) = client(second, kept).ok("GET", "/hub/backups")["backups"]
    restored = restore_over(client(second, kept), backup_id=backup["id"], target_suffix="_old")
    assert restored["restore_result"]["vectors_restored"] == 300

    first.kill9()
    for node in (second, third):  # The token of the single node is valid there.
        Cluster.wait_until(lambda node=node: client(node, kept).get("/collections/docs").status == 200)
        check(client(node, kept), f"secret-{kept}")
    assert found(tmp_path, "secret") == set() and files_with(tmp_path, *secrets) == []


def plaintext_secrets(world):
    return world.root_credentials()[1], (world.node.data_dir / "_node/jwt_secret.key").read_text().strip()


def test_plaintext_secrets_of_an_earlier_release_are_encrypted_at_the_start(make_node, tmp_path):
    node = make_node(settings=TENANTS | SINGLE | new_master_key(tmp_path / "master.key"))
    assert node.start().stop() == 0
    secret, file = decrypted(node, "jwt_secret.key"), node.data_dir / "_node/jwt_secret.key"
    file.write_text(secret + "\n")
    file.with_suffix(".key.copy").unlink()
    mark_unfinalized(node.data_dir)
    node.start()
    assert files_with(tmp_path, secret) == [] and decrypted(node, "jwt_secret.key") == secret


def test_encrypting_existing_data_covers_the_secrets(make_node, tmp_path):
    node = make_node(settings=TENANTS | SINGLE)
    world = IdentityWorld(node).start()
    secrets, token = plaintext_secrets(world), world.token()
    assert node.stop() == 0
    node.settings |= new_master_key(tmp_path / "master.key")
    ctl_ok("tenancy", "encrypt", "--data-dir", node.data_dir, key=master_key(node))
    assert files_with(tmp_path, *secrets) == []
    world.start().client(token).ok("GET", "/auth/keys")
