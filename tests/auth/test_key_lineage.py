"""Revoking a key revokes the keys that descend from it."""

import concurrent.futures

import pytest

from operator_commands import wagglectl


@pytest.fixture
def keys(world):
    """A chain of keys, each created by the one before, and one that is unrelated."""
    made = {"unrelated": world.key(permissions=["ADMIN"])}
    creator = None
    for name in ("parent", "child", "grandchild"):
        made[name] = world.key(by=creator, permissions=["ADMIN"])
        creator = world.client(made[name]["api_key"])
    return made


def listed(world, keys):
    """The names of those that are left. Each of them works; trying the others would block the address."""
    ids = {key["id"] for key in world.root().ok("GET", "/auth/keys")["keys"]}
    left = {name for name, key in keys.items() if key["id"] in ids}
    assert all(world.client(keys[name]["api_key"]).get("/collections").status == 200 for name in left)
    return left


def revoke(client, key):
    client.ok("DELETE", f"/auth/keys/{key['id']}")


def rotate(client, key):
    fresh = client.ok("POST", f"/auth/keys/{key['id']}/rotate")
    return {"id": fresh["new_key_id"], "api_key": fresh["new_token"]}


def test_descendants_go_with_a_key(world, keys):
    world.node.restart()
    revoke(world.root(), keys["parent"])
    assert listed(world, keys) == {"unrelated"}
    assert world.client(keys["grandchild"]["api_key"]).get("/collections").code == "AUTH_INVALID_KEY"


def test_ancestors_stay(world, keys):
    revoke(world.root(), keys["child"])
    assert listed(world, keys) == {"unrelated", "parent"}


def test_a_key_retires_its_creator_and_takes_its_place(world, keys):
    revoke(world.client(keys["grandchild"]["api_key"]), keys["child"])
    assert listed(world, keys) == {"unrelated", "parent", "grandchild"}
    revoke(world.root(), keys["parent"])
    assert listed(world, keys) == {"unrelated"}


def test_rotation_hands_descendants_to_the_replacement(world, keys):
    keys["replacement"] = rotate(world.client(keys["child"]["api_key"]), keys["child"])
    revoke(world.client(keys["replacement"]["api_key"]), keys["child"])
    assert listed(world, keys) == {"unrelated", "parent", "replacement", "grandchild"}
    revoke(world.root(), keys["parent"])
    assert listed(world, keys) == {"unrelated"}


@pytest.mark.parametrize("rotated", ["parent", "unrelated"])
def test_a_leaked_key_lives_on_in_no_replacement(world, keys, rotated):
    keys["replacement"] = rotate(world.client(keys["parent"]["api_key"]), keys[rotated])
    revoke(world.root(), keys["parent"])
    assert listed(world, keys) == {"unrelated"}


def test_a_key_does_not_escape_by_rotating_its_creator(world, keys):
    keys["replacement"] = rotate(world.client(keys["grandchild"]["api_key"]), keys["child"])
    revoke(world.root(), keys["parent"])
    assert listed(world, keys) == {"unrelated"}


def test_the_command_names_what_it_revokes(world, keys):
    done = wagglectl(world.node, world.token(), "keys", "revoke", keys["parent"]["id"])
    assert {name for name, key in keys.items() if key["id"] in done.stdout} == {"parent", "child", "grandchild"}


def test_a_key_revokes_none_with_more_rights(world, keys):
    manager = world.key(permissions=["read", "manage_api_keys"])
    client = world.client(manager["api_key"])
    assert client.delete(f"/auth/keys/{keys['parent']['id']}").code == "FORBIDDEN"
    assert listed(world, keys) == set(keys)
    revoke(client, world.key(permissions=["read"]))
    revoke(client, manager)


def test_a_reader_is_told_which_permission_manages_keys(world):
    assert "manage_api_keys" in wagglectl(world.node, world.key()["api_key"], "keys", "create", "more").stderr


def test_a_key_that_is_created_during_the_revocation_goes_too(world):
    root = world.root()
    parent = world.key(by=root, permissions=["ADMIN"])

    def create_until_refused():
        client = world.client(parent["api_key"])
        while client.post("/auth/keys", {"name": "late"}).status < 300:
            pass

    with concurrent.futures.ThreadPoolExecutor() as pool:
        creating = [pool.submit(create_until_refused) for _ in range(3)]
        world.key(by=world.client(parent["api_key"]))
        revoke(root, parent)
        for one in creating:
            one.result()
    assert root.ok("GET", "/auth/keys")["keys"] == []
