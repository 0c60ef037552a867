"""Vectors that are stored once survive backups, conversion and encryption, and erasure leaves none."""

import contextlib

import pytest

from cluster_nodes import Cluster
from shared_vectors import check, fill, links, wait_until_shared
from test_encryption import Place


def files_with(node, row):
    found = []
    for path in node.data_dir.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            if row.tobytes()[:64] in path.read_bytes():
                found.append(path)
    return found


@pytest.mark.parametrize("layout", ["collection", "storage"])
def test_erasure_leaves_no_file_and_a_backup_has_the_vectors(start_world, tmp_path, layout):
    world = start_world(**{"hub.tenant_isolation": layout, "backup.backup_dir": tmp_path / "backups"})
    rows = fill(world.client("acme"))
    wait_until_shared(world.node)
    backup = world.client("acme").ok("POST", "/hub/backups", {"name": "daily", "format": "native"})["backup"]
    assert links(world.node)[0] in files_with(world.node, rows[7])
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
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
    Cluster.wait_until(lambda: not links(at.node))
    at.node.restart()
    check(at.world.client("acme"), rows)
