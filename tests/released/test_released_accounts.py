"""Releases up to 0.2.0 did not record in which mode a key or user was made."""

import pytest

from identity_world import IdentityWorld, new_tenant
from operator_commands import doctor, wagglectl

LOCAL_TRUST = {"hub.enabled": "false", "cluster.enabled": "true", "cluster.trust": "local"}


def archives(mode):
    return pytest.mark.parametrize(
        "unpacked", [f"{release}/{mode}" for release in ("8520bde", "595121a")], indirect=True
    )


def unsettled(deployment):
    return {one["name"]: one["state"] for one in deployment.operator().ok("GET", "/auth/unsettled")["accounts"]}


@archives("standalone")
@pytest.mark.parametrize("mode", [LOCAL_TRUST, {"hub.enabled": "true"}], ids=["local", "hub"])
@pytest.mark.parametrize("upgrade_first", [False, True])
def test_a_switch_locks_them(unpacked, mode, upgrade_first):
    credentials, listing = unpacked.manifest["credentials"], f"/collections?user_id={new_tenant()}"
    if upgrade_first:
        with unpacked:
            unpacked.client(credentials["reader_key"]).ok("GET", "/collections")
    unpacked.node.settings |= mode
    with unpacked:
        unpacked.operator().ok("POST", listing, {"name": "docs", "dimension": 2})
        assert unpacked.client(credentials["reader_key"]).get(listing).status == 403
        assert unpacked.node.client().post("/auth/login", credentials["user"]).status == 403
        unpacked.node.restart()
        assert unsettled(unpacked) == {"reader": "locked", "annie": "locked"}


@archives("multi-tenant")
def test_possible_operators_keep_working_and_fail_doctor(upgraded):
    credentials, listing = (
        upgraded.manifest["credentials"],
        f"/collections?user_id={upgraded.manifest['hub_users'][0]['id']}",
    )
    readers = [upgraded.client(credentials["reader_key"]), upgraded.log_in(**credentials["user"])]
    assert all(reader.ok("GET", listing)["collections"] for reader in readers)
    assert unsettled(upgraded) == {"reader": "unconfirmed", "annie": "unconfirmed"}
    token = IdentityWorld(upgraded.node).token("root", upgraded.manifest["root_password"])
    for finding, decision in zip(doctor(upgraded.node, token, "accounts"), ("--operator", "--remove"), strict=True):
        assert finding["result"] == "fault"
        command = finding["remedy"].split("`")[1].split()[1:]
        assert wagglectl(upgraded.node, token, *command, decision).returncode == 0
    assert doctor(upgraded.node, token, "accounts") == []
    assert [reader.get(listing).status for reader in readers] == [200, 401]


@archives("multi-tenant")
def test_an_unconfirmed_key_makes_only_unconfirmed_keys(upgraded):
    key = upgraded.client(upgraded.manifest["credentials"]["reader_key"])
    path = f"/auth/keys/{key.ok('GET', '/auth/me')['key_id']}/permissions"
    upgraded.operator().ok("PUT", path, {"permissions": ["read", "manage_api_keys"]})
    key.ok("POST", "/auth/keys", {"name": "child", "operator": True})
    assert unsettled(upgraded)["child"] == "unconfirmed"


@archives("multi-tenant")
def test_under_local_trust_a_key_without_a_tenant_is_locked(unpacked):
    unpacked.node.settings |= LOCAL_TRUST
    with unpacked:
        assert unpacked.client(unpacked.manifest["credentials"]["reader_key"]).get("/auth/me").status == 403
        assert unsettled(unpacked) == {"reader": "locked", "annie": "unconfirmed"}
