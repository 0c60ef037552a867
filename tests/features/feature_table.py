"""The table of features. Each row is combined with every other one."""

from collections.abc import Callable
from dataclasses import dataclass

import feature_scenarios as scenarios


@dataclass(frozen=True)
class Feature:
    # None if its options, or what `Tenant` writes and checks under its name, are all there is to it.
    scenario: Callable | None = None
    # What `Deployment` must configure.
    options: tuple = ()
    # A request that uses it, if it needs multi-tenant mode.
    tenant_request: tuple | None = None


MIGRATE = ("POST", "/hub/tenant/{id}/migrate")
FEATURES = {
    "standalone": Feature(options=("standalone",)),
    "cluster": Feature(options=("cluster",)),
    "tenant_databases": Feature(options=("tenant_databases",)),
    "graph": Feature(),
    "named_vectors": Feature(),
    "quantization": Feature(),
    "on_disk": Feature(scenarios.on_disk),
    "aliases": Feature(),
    "item_results": Feature(scenarios.item_results),
    "oauth": Feature(scenarios.oauth, ("oauth",)),
    "key_rotation": Feature(scenarios.key_rotation, ("encryption",)),
    "split": Feature(scenarios.split, ("cluster", "split")),
    "crash": Feature(scenarios.crash),
    "archived_snapshots": Feature(scenarios.archived_snapshots),
    "deleted_collections": Feature(scenarios.deleted_collections),
    "forks": Feature(scenarios.forks),
    "payload_updates": Feature(scenarios.payload_updates),
    "backups": Feature(scenarios.backups),
    "shared_backups": Feature(scenarios.backups, ("shared_backups",)),
    "incremental_backups": Feature(scenarios.incremental_backups),
    "bucket": Feature(scenarios.bucket, ("bucket",)),
    "recovery": Feature(scenarios.recovery, ("recovery",)),
    "snapshots": Feature(scenarios.snapshots),
    "distributed": Feature(scenarios.distributed, ("cluster",)),
    "encryption": Feature(scenarios.encryption, ("encryption",)),
    "cluster_backups": Feature(scenarios.cluster_backups),
    "archive": Feature(scenarios.archive, ("archive",)),
    "stale_reads": Feature(scenarios.stale_reads, ("cluster",)),
    "hibernation": Feature(scenarios.hibernation, tenant_request=("POST", "/hub/tenant/{id}/hibernate")),
    "offloading": Feature(scenarios.offloading, ("offloading",), ("POST", "/hub/tenant/{id}/offload")),
    "clone": Feature(scenarios.clone, tenant_request=MIGRATE),
    "overwriting_clone": Feature(scenarios.overwriting_clone, tenant_request=MIGRATE),
    "export": Feature(scenarios.export, tenant_request=MIGRATE),
    "transfer": Feature(scenarios.transfer, tenant_request=MIGRATE),
    "documents": Feature(scenarios.documents, ("model",)),
    "reembedding": Feature(scenarios.reembedding, ("model",)),
    "quotas": Feature(scenarios.quotas, tenant_request=("PUT", "/hub/tenant/{id}/quota")),
    "tenant_names": Feature(scenarios.tenant_names, tenant_request=("GET", "/cluster/tenants/{id}")),
    "hub_account": Feature(scenarios.hub_account, tenant_request=("GET", "/hub/tenant/{id}/project")),
    "plans": Feature(scenarios.plans, ("plans",)),
    "narrowing": Feature(scenarios.narrowing, ("plans",)),  # That option stands for a node with HiveHub.
    "usage_days": Feature(scenarios.usage_days),
    "erasure": Feature(scenarios.erasure, tenant_request=("POST", "/hub/tenant/cleanup")),
    "tenants": Feature(scenarios.tenants, tenant_request=("GET", "/cluster/tenants")),
}

# Options with which no node starts, and what it says.
REFUSED = {
    frozenset({"cluster", "tenant_databases"}): "can't be storage in a cluster",
    frozenset({"standalone", "offloading"}): "needs multi-tenant mode",
    frozenset({"standalone", "oauth"}): "needs auth.enabled: true or multi-tenant mode",
    frozenset({"standalone", "plans"}): "needs HiveHub",
    frozenset({"encryption", "shared_backups"}): "can't be combined with tenancy.encryption.enabled",
}
