"""The metrics that metrics.md asks of a node in cluster mode beside those of every node (tests/contract/test_metrics.py) and those of
its door (test_door_metrics.py): name, type, labels."""
import re
import time

BOTH = {  # with and without the prefix vectorizer_: metrics.md §1
    "hub_api_requests_total": ("counter", "tenant_id endpoint method status"),
    "hub_api_latency_seconds": ("histogram", "endpoint"),
    "hub_quota_checks_total": ("counter", "tenant_id quota_type result"),
    "hub_quota_check_latency_seconds": ("histogram", ""),
    "hub_quota_exceeded_total": ("counter", "tenant_id quota_type"),
    "hub_quota_usage": ("gauge", "tenant_id quota_type"),
    "hub_active_tenants": ("gauge", ""),
    "hub_usage_reports_total": ("counter", "status"),
    "hub_backup_operations_total": ("counter", "operation status"),
}
REQUIRED = {
    **BOTH,
    **{"vectorizer_" + name: of for name, of in BOTH.items()},
    "vectorizer_tenant_requests_total": ("counter", "tenant_id operation"),
    "vectorizer_tenant_storage_bytes": ("gauge", "tenant_id"),
    "vectorizer_tenant_rate_limit_exceeded_total": ("counter", "tenant_id"),
    "vectorizer_tenant_quota_exceeded_total": ("counter", "tenant_id quota_type"),
    "waggle_hub_client_requests_total": ("counter", "operation outcome"),
    "waggle_hub_breaker_state": ("gauge", "operation"),
    "waggle_hub_singleflight_joined_total": ("counter", ""),
    "waggle_hub_cache_entries": ("gauge", "cache"),
    "waggle_hub_calls_per_request_ratio": ("gauge", ""),
    "waggle_tenants": ("gauge", "state"),
    "waggle_tenant_wake_seconds": ("histogram", ""),
    "waggle_tenant_quarantined": ("gauge", ""),
    "waggle_tenant_cpu_seconds_total": ("counter", "tenant_id"),
    "waggle_tenant_memory_bytes": ("gauge", "tenant_id"),
}


def test_names_types_and_labels(start_world):
    world = start_world(**{"quotas.defaults.collection_count": "1", "rate_limiting.default_requests_per_minute": "3",
                           "hub.usage_report_interval": "10"})
    assert world.client("birch").get("/hub/backups?user_id=" + world.users["birch"]).status == 200
    client = world.client("acme")
    for name in ("docs", "more", "again", "too-fast"):
        client.post("/collections", {"name": name, "dimension": 2})
    text, until = "", time.monotonic() + 60
    while "\nhub_usage_reports_total{" not in text:
        assert time.monotonic() < until, "nothing was reported"
        time.sleep(0.1)
        text = world.service().get("/metrics").text
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.M))
    labels = {}
    for name, all_of_it in re.findall(r"^([a-z_]+)(?:\{(.*)\})? \S+$", text, re.M):
        labels[name] = " ".join(l for l in re.findall(r'(\w+)="', all_of_it) if l != "le")
    shown = {name: (kind, labels.get(name, labels.get(name + "_count"))) for name, kind in types.items() if name in REQUIRED}
    assert shown == REQUIRED
    assert '\nhub_backup_operations_total{operation="list",status="success"} 1\n' in text
