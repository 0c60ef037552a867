"""An erasure takes a tenant's backups and exports with it, unless it is told to keep them."""

import json

import pytest

from operator_commands import wagglectl
from sdk_hub import fill


@pytest.mark.parametrize(
    ("flags", "outcome"), [([], "erased"), (["--delete-backups"], "erased"), (["--keep-backups"], "kept")]
)
def test_the_certificate_says_what_became_of_backups_and_exports(world, flags, outcome):
    for name in ("acme", "birch"):
        fill(world.client(name), "docs", 3)
        world.client(name).ok("POST", "/hub/backups", {"name": "last"})
        body = {"migration_type": "export", "format": "jsonl"}
        assert world.service().ok("POST", f"/hub/tenant/{world.users[name]}/migrate", body)["success"]

    operator = world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")
    words = ["--output", "json", "tenant", "cleanup", world.users["acme"], "--yes", *flags]
    certificate = json.loads(json.loads(wagglectl(world.node, operator["key"], *words).stdout)["certificate"])
    assert certificate["backups"] == outcome
    assert ("exports" in certificate["remains"]) == (outcome == "kept")
    for name, is_kept in (("acme", outcome == "kept"), ("birch", True)):
        assert (world.node.data_dir / "_node" / "exports" / world.users[name]).exists() == is_kept
        assert bool(world.client(name).ok("GET", "/hub/backups")["backups"]) == is_kept
        assert bool(world.client(name).ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]) == is_kept
