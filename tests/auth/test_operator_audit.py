"""What an operator does to a tenant is in that tenant's audit log. The routes come from the node's own document."""

import json
import re
import uuid

import pytest

from identity_world import new_tenant
from usage_history import add_points

CLASS_WORDS = {"read", "write", "delete", "manage", "administer"}
EXAMPLE_TENANT = re.compile(r"(\d)\1{7}-\1{4}-4\1{3}-8\1{3}-\1{12}")
OWN_PATHS = ("/hub/tenant/{id}", "/cluster/tenants/{id}")
OTHER_ACCOUNTS = ("/auth/keys/{id}", "/auth/users/{name}")
PASSWORD = "a password of the tests"


class Scene:
    def __init__(self, world):
        self.world, self.root = world, world.root()
        self.operator_id = self.root.ok("GET", "/auth/me")["user_id"]
        self.acme, self.birch = self.tenant(), self.tenant()

    def tenant(self):
        tenant = new_tenant()
        add_points(self.world.root(**{"x-hivehub-user-id": tenant}), [0])
        return tenant

    def act(self, method, path, body=None):
        """Returns the answer, and the id by which its records are found."""
        mark = str(uuid.uuid4())
        return self.root.request(method, path, body, {"X-Correlation-ID": mark, "User-Agent": "backoffice"}), mark

    def log(self, tenant, query=""):
        """As the tenant reads it."""
        own = self.world.key_client(tenant_id=tenant, permissions=["ADMIN"])
        return own.ok("GET", f"/auth/audit?{query}")["entries"]

    def records(self, tenant, mark):
        found = self.root.ok("GET", f"/auth/audit?tenant_id={tenant}")["entries"]
        return [one for one in found if one["correlation_id"] == mark]


@pytest.fixture
def scene(tenants):
    return Scene(tenants)


def changes(root):
    """The administrative routes that change something: method, path, schema of the body, example."""
    for path, operations in root.ok("GET", "/openapi.json")["paths"].items():
        for method, operation in operations.items():
            if method in ("post", "put", "patch", "delete") and operation["x-waggle-permission"] in "TOA":
                content = operation.get("requestBody", {}).get("content", {}).get("application/json", {})
                yield method.upper(), path, content.get("schema", {}), content.get("example")


def test_every_route_that_names_a_tenant_is_in_its_log_under_a_name_of_its_own(scene):
    actions = {}
    for method, path, schema, example in changes(scene.root):
        members = {"tenant_id", "owner_id"} & set(schema.get("properties", ()))
        if not path.startswith(OWN_PATHS) and (not members or path.startswith(OTHER_ACCOUNTS)):
            continue
        tenant = new_tenant() if path == "/cluster/tenants" else scene.tenant()
        body = json.loads(EXAMPLE_TENANT.sub(scene.birch, json.dumps(example)))
        if not path.startswith(OWN_PATHS):
            body = (body or {}) | dict.fromkeys(members, tenant)
        target = path.replace("{id}", tenant).replace("/collections/{name}", f"/collections/user_{scene.acme}:docs")
        _, mark = scene.act(method, re.sub(r"\{\w+\}", "x", target), body)
        (record,) = scene.records(tenant, mark)
        assert record["actor"]["id"] == scene.operator_id and record["on_behalf_of"] == tenant, path
        assert record["action"] not in CLASS_WORDS | set(actions), (path, actions.get(record["action"]))
        actions[record["action"]] = path
    expected = {"suspend", "resume", "limits", "clone", "erase", "move", "ip_lists", "set_owner"}
    assert {f"tenant.{word}" for word in expected} | {"auth.keys.create", "auth.users.create"} <= set(actions)


def test_every_route_that_names_a_tenants_key_or_user_is_in_its_log(scene):
    checked = 0
    for method, path, _, example in changes(scene.root):
        if not path.startswith(OTHER_ACCOUNTS) or path.endswith("/owner"):  # Those are for accounts without a tenant.
            continue
        checked += 1
        name, _ = scene.world.user(f"annie{checked}", PASSWORD, tenant_id=scene.acme)
        key = scene.world.key(tenant_id=scene.acme)["id"]
        answer, mark = scene.act(method, path.replace("{id}", key).replace("{name}", name), example)
        assert answer.status == 200, (path, answer)
        (record,) = scene.records(scene.acme, mark)
        assert record["action"] == record["function"] and record["target"] in (key, name), path
    assert checked >= 5


def test_the_tenant_sees_who_acted_but_not_from_where(scene):
    for verb in ("suspend", "resume"):
        assert scene.act("POST", f"/hub/tenant/{scene.acme}/{verb}")[0].status == 200
    for query in ("action=suspend", "action=tenant.suspend"):
        (record,) = scene.log(scene.acme, query)
        assert (record["action"], record["function"], record["status"]) == ("tenant.suspend", "tenant.lifecycle", 200)
        assert record["actor"] == {"kind": "jwt", "id": scene.operator_id, "key_prefix": ""}
        assert not {"client_ip", "user_agent"} & set(record)
    both = ["tenant.resume", "tenant.suspend"]
    assert [one["action"] for one in scene.log(scene.acme, "action=tenant.lifecycle")] == both
    assert [one["action"] for one in scene.log(scene.acme, "action=administer") if one["action"] in both] == both
    assert scene.log(scene.birch, "action=suspend") == []
    (acted,) = scene.log(scene.acme, "action=create_collection")
    assert acted["actor"]["id"] == scene.operator_id


def test_a_copy_is_in_both_logs_and_names_neither_tenant_to_the_other(scene):
    target = new_tenant()
    scene.log(target)
    for body in (
        {"migration_type": "clone", "target_tenant_id": target, "dry_run": True},
        {"migration_type": "clone", "target_tenant_id": target},
        {"migration_type": "export"},
    ):
        assert scene.act("POST", f"/hub/tenant/{scene.acme}/migrate", body)[0].status == 200
    source, copy = (scene.log(tenant, "action=tenant.migrate") for tenant in (scene.acme, target))
    assert [one["action"] for one in source] == ["tenant.export", "tenant.clone", "tenant.dry_run"]
    assert [one["action"] for one in copy] == ["tenant.clone", "tenant.dry_run"]
    assert target not in json.dumps(scene.log(scene.acme)) and scene.acme not in json.dumps(scene.log(target))


def test_delete_finds_whatever_was_deleted(scene):
    scene.act("DELETE", f"/collections/docs?user_id={scene.acme}")
    scene.act("DELETE", "/auth/keys/" + scene.world.key(tenant_id=scene.acme)["id"])
    scene.act("POST", "/hub/tenant/cleanup", {"tenant_id": scene.acme, "confirm": True})
    found = scene.root.ok("GET", f"/auth/audit?action=delete&tenant_id={scene.acme}")["entries"]
    assert [one["function"] for one in found] == ["tenant.cleanup", "auth.keys.revoke", "delete_collection"]


def test_a_tenant_cannot_write_into_the_log_of_another(scene):
    birch = scene.world.key_client(tenant_id=scene.birch, permissions=["ADMIN"], name="own")
    mark = {"X-Correlation-ID": "by-birch"}
    assert birch.request("POST", f"/hub/tenant/{scene.acme}/suspend", None, mark).status == 403
    assert birch.request("POST", "/auth/keys", {"name": "x", "tenant_id": scene.acme}, mark).status >= 400
    assert scene.records(scene.acme, "by-birch") == [] and len(scene.records(scene.birch, "by-birch")) == 2
