"""Either file of a data key opens the data, and neither outlives a rotation or an erasure."""

import os

from test_encryption import Place, check, leave


def test_a_copy_replaces_a_damaged_key_and_follows_its_life(start_world, tmp_path):
    at = Place(start_world, tmp_path)
    leave(at.world.client("acme"), "a")
    at.new_key()
    at.world.service().ok("POST", "/cluster/encryption/rotate")
    keys = {path: path.read_bytes() for path in at.data_dir.glob("*/data.key")}
    assert len(keys) == 2
    for fault in (os.unlink, lambda path: os.truncate(path, 40)):
        at.node.stop()
        for path in keys:
            fault(path)
        at.node.start()
        check(at.world.client("acme"), "a")
        assert {path: path.read_bytes() for path in keys} == keys

    os.link(at.home("acme") / "data.key.copy", seen := tmp_path / "seen")
    at.world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": at.world.users["acme"], "confirm": True})
    assert not at.home("acme").exists() and b"waggle data key" not in seen.read_bytes()
