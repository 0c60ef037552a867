"""Vectors that are stored once survive backups, conversion and encryption, and erasure leaves none."""

import contextlib

import pytest

from cluster_nodes import Cluster
from disk_usage import stored_bytes
from shared_vectors import RAW_BYTES, check, fill, links, wait_until_shared
from test_encryption import Place


def files_with(node, row):
    found = []
    for path in node.data_dir.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            if row.tobytes()[:64] in path.read_bytes():
                found.append(path)
    return found


def test_encrypted_vectors_are_stored_once_and_erased(start_world, tmp_path):
    at = Place(start_world, tmp_path, **{"backup.backup_dir": tmp_path / "backups"})
    world = at.world
    rows = fill(world.client("acme"))
    wait_until_shared(at.node)
    Cluster.wait_until(lambda: stored_bytes(at.node) < 1.2 * RAW_BYTES, 120)
    assert files_with(at.node, rows[7]) == []
    at.node.kill9()
    (segment,) = at.home("acme").rglob("*.segment")
    with segment.open("r+b") as file:
        file.write(bytes(200_000))  # with the salt of its key
    at.node.start()
    check(world.client("acme"), rows)
    assert at.node.logged("damaged vectors were recovered from parity")
    backup = world.client("acme").ok("POST", "/hub/backups", {"name": "daily", "format": "native"})["backup"]
    erasure = {"tenant_id": world.users["acme"], "confirm": True, "delete_backups": False}
    world.service().ok("POST", "/hub/tenant/cleanup", erasure)
    Cluster.wait_until(lambda: not list(at.data_dir.glob("*/kv/shard-*")) and not at.home("acme").exists())
    world.client("acme").ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})
    check(world.client("acme"), rows)


@pytest.mark.parametrize("layout", ["collection", "storage"])
def test_erasure_leaves_no_file_and_a_backup_has_the_vectors(start_world, tmp_path, layout):
    world = start_world(**{"hub.tenant_isolation": layout, "backup.backup_dir": tmp_path / "backups"})
    rows = fill(world.client("acme"))
    wait_until_shared(world.node)
    backup = world.client("acme").ok("POST", "/hub/backups", {"name": "daily", "format": "native"})["backup"]
    assert links(world.node)[0] in files_with(world.node, rows[7])
    erasure = {"tenant_id": world.users["acme"], "confirm": True, "delete_backups": False}
    world.service().ok("POST", "/hub/tenant/cleanup", erasure)
    Cluster.wait_until(lambda: not links(world.node))
    assert files_with(world.node, rows[7]) == []
    assert not list(world.node.data_dir.glob("*/kv/*.parity"))
    world.client("acme").ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})
    check(world.client("acme"), rows)


@pytest.mark.full
def test_conversion_and_encryption(start_world, tmp_path):
    at = Place(start_world, tmp_path, encrypted=False, **{"hub.tenant_isolation": "collection"})
    rows = fill(at.world.client("acme"))

    def offline(*command):
        wait_until_shared(at.node)
        at.node.stop()
        done = at.wagglectl("tenancy", *command, "--data-dir", str(at.data_dir))
        assert done.returncode == 0, done.stderr

    for layout in ("storage", "collection", "storage"):
        offline("convert", "--to", layout)
        assert not links(at.node)
        at.node.settings["hub.tenant_isolation"] = layout
        at.node.start()
        check(at.world.client("acme"), rows)
    offline("encrypt")
    assert files_with(at.node, rows[7]) == []
    at.node.settings.update({"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": str(at.key_file)})
    at.node.start()
    check(at.world.client("acme"), rows)
    at.world.client("acme").seal("docs")
    wait_until_shared(at.node)
    assert files_with(at.node, rows[7]) == []
    at.node.restart()
    check(at.world.client("acme"), rows)
