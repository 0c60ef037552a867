"""What the methods for tenants, their keys and their usage take and return."""

from collections.abc import Sequence
from typing import Any, Literal, NotRequired, TypedDict

from .models import Quota


class Limits(TypedDict, total=False):
    """A tenant's own limits. One that is left out stays as it is, and None returns it to the plan or the default."""

    collection_count: int | None
    vector_count: int | None
    storage_bytes: int | None
    node_count: int | None
    relationship_count: int | None
    graph_storage_bytes: int | None
    requests_per_month: int | None
    requests_per_minute: int | None
    requests_per_hour: int | None
    requests_per_day: int | None


class TenantSummary(TypedDict):
    """`name` and `created_at` are None for a tenant that its first request created."""

    tenant_id: str
    name: str | None
    created_at: str | None
    state: Literal["active", "hibernated", "suspended", "quarantined", "deleting", "deleted"]
    collections: int
    vectors: int
    storage_used_bytes: int


class Tenant(TenantSummary):
    quota: Quota


class Erasure(TypedDict):
    """What was deleted with a tenant. `signature` signs `certificate`, if the node has a signing key."""

    tenant_id: str
    collections_deleted: int
    vectors_deleted: int
    bytes_freed: int
    backups_deleted: int
    receipt: str
    certificate: str
    signature: NotRequired[str]


class Scope(TypedDict):
    collection: str
    permissions: NotRequired[Sequence[str]]


class KeyRateLimits(TypedDict, total=False):
    requests_per_minute: int
    requests_per_hour: int


class KeyOptions(TypedDict, total=False):
    #: Such as ["READ_WRITE"]. By default the key only reads.
    permissions: Sequence[str]
    #: Seconds. By default the key does not expire.
    expires_in: int
    #: Limits the key to these collections.
    scopes: Sequence[Scope]
    allowed_functions: Sequence[str]
    rate_limits: KeyRateLimits
    #: The key belongs to no tenant, and can act for all.
    operator: bool


class IssuedKey(TypedDict):
    """`api_key` is the secret, which the node shows only once. `expires_at` is in Unix seconds."""

    api_key: str
    id: str
    name: str
    tenant_id: NotRequired[str]
    permissions: list[str]
    expires_at: int | None


class Key(TypedDict):
    """Times are in Unix seconds."""

    id: str
    name: str
    tenant_id: str | None
    operator: bool
    permissions: list[str]
    scopes: list[Scope] | None
    allowed_functions: list[str] | None
    active: bool
    created_at: int
    last_used: int | None
    expires_at: int | None


class UsageCounters(TypedDict):
    api_requests: int
    search_count: int
    vectors_inserted: int
    vectors_deleted: int
    collections_created: int
    collections_deleted: int
    storage_added: int
    storage_freed: int
    bytes_in: int
    bytes_out: int
    cpu_us: int
    total_cpu_us: int
    embedded_texts: int
    embedded_bytes: int
    reranked_texts: int
    reranked_bytes: int


class UsageDay(UsageCounters):
    """What a tenant used on a day in UTC, and what it held at the end of that day."""

    day: str
    collection_count: int
    vector_count: int
    storage_bytes: int
    node_count: int
    relationship_count: int
    graph_storage_bytes: int


class UsageHistory(TypedDict):
    """`days` is oldest first. `earlier` and the days add up to `total`."""

    tenant_id: str
    earlier: UsageCounters
    days: list[UsageDay]
    total: UsageCounters


class UnreadableUsage(TypedDict):
    tenant_id: str
    error: str


class ClusterUsage(TypedDict):
    """A tenant whose usage cannot be read is only in `unreadable`."""

    tenants: list[UsageHistory]
    unreadable: list[UnreadableUsage]


class HubCall(TypedDict):
    """`status` is 0 if HiveHub did not respond."""

    method: str
    path: str
    body: NotRequired[Any]
    status: int


class UsageReport(TypedDict):
    """A report as it was sent to HiveHub."""

    tenant_id: str
    period_end: str
    sent_at: str
    protocol: str
    outcome: Literal["acknowledged", "rejected", "unanswered"]
    error: NotRequired[str]
    body: Any
    calls: NotRequired[list[HubCall]]


class ClusterReports(TypedDict):
    """`unreadable` has the ids of the tenants whose reports are missing."""

    reports: list[UsageReport]
    unreadable: list[str]
