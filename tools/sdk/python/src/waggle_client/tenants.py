"""Tenants and their keys. The tenant operations need an operator's client that acts for nobody."""

from dataclasses import replace
from typing import Unpack, cast

from .errors import NotFoundError
from .models import Quota
from .operations import Plan, all_pages, with_params, write_call
from .tenant_models import Erasure, IssuedKey, Key, KeyOptions, Limits, Tenant, TenantSummary
from .wire import Call, path_segment, without_none


def create_tenant(
    name: str, *, limits: Limits | None = None, tenant_id: str | None = None, request_id: str | None = None
) -> Plan[Tenant]:
    """Without `tenant_id` the node chooses a UUID. Raises ConflictError if the name or the id is taken."""
    body = without_none({"name": name, "limits": limits, "tenant_id": tenant_id})
    response = yield write_call("POST", "/cluster/tenants", body, request_id)
    return cast(Tenant, response.json())


def get_tenant(tenant_id: str) -> Plan[Tenant]:
    response = yield Call("GET", f"/cluster/tenants/{path_segment(tenant_id)}")
    return cast(Tenant, response.json())


def find_tenant(name: str) -> Plan[TenantSummary | None]:
    """The tenant with exactly this name."""
    # Without the parameter the node would list every tenant.
    if not name:
        raise ValueError("name must not be empty")
    found = yield from all_pages(with_params("/cluster/tenants", {"name": name}), "tenants")
    return cast(TenantSummary, found[0]) if found else None


def list_tenants() -> Plan[list[TenantSummary]]:
    return all_pages("/cluster/tenants", "tenants")


def rename_tenant(tenant_id: str, name: str, *, request_id: str | None = None) -> Plan[Tenant]:
    """Raises ConflictError if the name is taken."""
    response = yield write_call("PATCH", f"/cluster/tenants/{path_segment(tenant_id)}", {"name": name}, request_id)
    return cast(Tenant, response.json())


def set_tenant_limits(tenant_id: str, limits: Limits, *, request_id: str | None = None) -> Plan[Quota]:
    """Raises or lowers the given limits, and keeps the others."""
    # To the node, null would remove all of the tenant's limits.
    body = {"limits": limits or {}}
    response = yield write_call("PUT", f"/hub/tenant/{path_segment(tenant_id)}/quota", body, request_id)
    return cast(Quota, response.json())


def suspend_tenant(tenant_id: str, *, request_id: str | None = None) -> Plan[None]:
    """Refuses the tenant's requests until it is resumed. Its data stays."""
    yield write_call("POST", f"/hub/tenant/{path_segment(tenant_id)}/suspend", None, request_id)


def resume_tenant(tenant_id: str, *, request_id: str | None = None) -> Plan[None]:
    yield write_call("POST", f"/hub/tenant/{path_segment(tenant_id)}/resume", None, request_id)


def delete_tenant(tenant_id: str, *, keep_backups: bool = False, request_id: str | None = None) -> Plan[Erasure]:
    """Erases the tenant's data, backups and exports. This cannot be undone."""
    body = {"tenant_id": tenant_id, "confirm": True, "delete_backups": not keep_backups}
    response = yield write_call("POST", "/hub/tenant/cleanup", body, request_id)
    return cast(Erasure, response.json())


def create_key(name: str, **options: Unpack[KeyOptions]) -> Plan[IssuedKey]:
    """Issues a key of the client's tenant.

    Each request makes a key, so none is repeated after an unknown outcome: look for the name in `list_keys` then.
    """
    call = write_call("POST", "/auth/keys", {"name": name, **options}, None)
    response = yield replace(call, idempotent=False)
    return cast(IssuedKey, response.json())


def list_keys() -> Plan[list[Key]]:
    """The keys of the client's tenant, or all for an operator who acts for nobody."""
    return all_pages("/auth/keys", "keys")


def revoke_key(key_id: str) -> Plan[None]:
    """Also revokes the keys that this one created. Raises NotFoundError if there is none."""
    try:
        yield write_call("DELETE", f"/auth/keys/{path_segment(key_id)}", None, None)
    except NotFoundError as error:
        # An attempt whose response was lost has revoked it.
        if not (error.outcome_unknown and error.code == "KEY_NOT_FOUND"):
            raise
