"""The metrics that metrics.md asks for and this release has: name, type, labels; and that they count."""
import re
import time

import pytest

from mcp_client import Mcp, McpError

# (type, label names). Contract metrics.md §2, §3.
REQUIRED = {
    "vectorizer_search_requests_total": ("counter", "collection search_type status"),
    "vectorizer_search_latency_seconds": ("histogram", "collection search_type"),
    "vectorizer_search_results_count": ("histogram", "collection search_type"),
    "vectorizer_vectors_total": ("gauge", ""),
    "vectorizer_collections_total": ("gauge", ""),
    "vectorizer_insert_requests_total": ("counter", "collection status"),
    "vectorizer_insert_latency_seconds": ("histogram", ""),
    "vectorizer_memory_usage_bytes": ("gauge", ""),
    "vectorizer_api_errors_total": ("counter", "endpoint error_type status_code"),
    "vectorizer_upsert_queue_depth": ("gauge", "collection"),
    "vectorizer_upsert_in_flight": ("gauge", "collection"),
    "vectorizer_upsert_rejected_total": ("counter", "reason"),
    "vectorizer_alias_operations_total": ("counter", "operation status"),
    "vectorizer_ttl_vectors_expired_total": ("counter", ""),
    "waggle_mcp_sessions": ("gauge", ""),
    "waggle_mcp_tool_calls_total": ("counter", "tool outcome"),
    "waggle_mcp_tool_duration_seconds": ("histogram", "tool"),
    "waggle_graphql_operations_total": ("counter", "type outcome"),
    "waggle_graphql_rejected_total": ("counter", "reason"),
    "waggle_http_requests_total": ("counter", "endpoint method status"),
    "waggle_http_request_duration_seconds": ("histogram", "endpoint"),
    "waggle_http_in_flight": ("gauge", ""),
    "waggle_http_memory_refusals_total": ("counter", "stage"),
    "waggle_http_memory_waiting": ("gauge", ""),
    "waggle_connections_open": ("gauge", ""),
    "vectorizer_tenant_requests_total": ("counter", "tenant_id operation"),
    "vectorizer_tenant_storage_bytes": ("gauge", "tenant_id"),
    "waggle_tenant_cpu_seconds_total": ("counter", "tenant_id"),
    "waggle_tenant_queue_seconds_total": ("counter", "tenant_id"),
    "waggle_tenants": ("gauge", "state"),
    "waggle_tenant_wake_seconds": ("histogram", ""),
    "waggle_tenant_quarantined": ("gauge", ""),
    "waggle_tenant_memory_bytes": ("gauge", "tenant_id"),
    "waggle_usage_drift": ("gauge", "counter"),
    "waggle_usage_events_total": ("counter", "counter"),
    "waggle_wal_fsync_seconds": ("summary", ""),
    "waggle_wal_bytes_total": ("counter", ""),
    "waggle_disk_free_bytes": ("gauge", ""),
    "waggle_storage_full": ("gauge", ""),
    "waggle_checksum_failures_total": ("counter", "kind"),
    "waggle_damage": ("gauge", "kind"),
    "waggle_damage_found_total": ("counter", ""),
    "waggle_groups_stalled": ("gauge", ""),
    "waggle_log_lines_dropped_total": ("counter", ""),
    "waggle_payloads_parsed_total": ("counter", ""),
    "waggle_rows_read_total": ("counter", ""),
    "waggle_scrub_bytes_total": ("counter", ""),
    "waggle_scrub_damaged_files_total": ("counter", ""),
    "waggle_scrub_passes_total": ("counter", ""),
    "waggle_scrub_last_finished_timestamp_seconds": ("gauge", ""),
    "waggle_upgrade_finalized": ("gauge", ""),
    "waggle_upgrade_held": ("gauge", ""),
    "waggle_upgrade_finalize_timestamp_seconds": ("gauge", ""),
    "waggle_raft_term": ("gauge", ""),
    "waggle_raft_commit_index": ("gauge", ""),
    "waggle_raft_leader": ("gauge", ""),
    "vectorizer_replication_lag_ms": ("gauge", ""),
    "vectorizer_replication_operations_pending": ("gauge", ""),
    "waggle_under_replicated_units": ("gauge", ""),
    "waggle_fenced_writes_total": ("counter", ""),
    "waggle_index_build_seconds": ("histogram", ""),
    "waggle_index_points": ("gauge", "kind"),
    "waggle_search_visited_nodes": ("histogram", ""),
    "waggle_write_stalls_total": ("counter", ""),
    "waggle_memory_budget_bytes": ("gauge", ""),
    "waggle_memory_used_bytes": ("gauge", "use"),
    "waggle_memory_pressure_total": ("counter", "action"),
    "waggle_recall_sample": ("histogram", ""),
    "waggle_build_info": ("gauge", "version commit"),
    "waggle_actor_mailbox_depth": ("gauge", "kind"),
    "waggle_actor_restarts_total": ("counter", "kind"),
    "process_cpu_seconds_total": ("counter", ""),
    "process_virtual_memory_bytes": ("gauge", ""),
    "process_resident_memory_bytes": ("gauge", ""),
    "process_open_fds": ("gauge", ""),
    "process_max_fds": ("gauge", ""),
    "process_start_time_seconds": ("gauge", ""),
}
# Those beside the contract.
OWN = {"waggle_jobs_gathered_total", "waggle_data_encrypted", "waggle_cluster_backup_success_timestamp_seconds", "waggle_cluster_backup_failed", "waggle_cluster_backup_tenants_missing", "waggle_cluster_backup_overdue",
       "waggle_raft_log_bytes", "waggle_backups_corrupt_total", "waggle_backup_schedule_runs_total", "waggle_streams_open", "waggle_log_batches_total", "waggle_log_entries_total", "waggle_tenant_accounts_in_memory",
       "waggle_tenant_bytes_total", "waggle_tenant_stores_open", "waggle_usage_recounts_total", "waggle_model_calls_waiting",
       "waggle_embedding_backlog_chunks", "waggle_embedding_stalled_seconds",
       "waggle_offload_fetch_seconds", "waggle_offloaded_tenants", "waggle_offload_blocked_tenants", "waggle_offload_garbage_objects",
       "waggle_archive_enabled", "waggle_archive_age_seconds", "waggle_archive_pending_tenants", "waggle_archive_upload_failures_total", "waggle_archive_repairs_total",
       "waggle_paged_segments", "waggle_block_cache_bytes", "waggle_block_cache_lookups_total", "waggle_block_read_bytes_total",
       "waggle_class_waiting_jobs", "waggle_class_cpu_seconds_total", "waggle_staged_writes_total", "waggle_tenant_work_seconds_total"}
POINTS = 9000  # more than a mutable segment holds
TENANT = "00000000-0000-0000-0000-000000000000"


class Scrape:
    def __init__(self, text):
        self.types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.M))
        self.samples = []  # (name, labels, value)
        for name, labels, value in re.findall(r"^([a-z_]+)(?:\{(.*)\})? (\S+)$", text, re.M):
            self.samples.append((name, dict(re.findall(r'(\w+)="([^"]*)"', labels)), float(value)))

    def value(self, name, **labels):
        found = [v for n, l, v in self.samples if n == name and l == labels]
        assert len(found) == 1, (name, labels, found)
        return found[0]

    def label_names(self, family):
        """Without those of the exposition format."""
        ends = ("_bucket", "_sum", "_count") if self.types[family] in ("histogram", "summary") else ("",)
        names = {tuple(l for l in labels if l not in ("le", "quantile"))
                 for name, labels, _ in self.samples if name in [family + e for e in (*ends, "")]}
        assert len(names) == 1, (family, names)
        return " ".join(names.pop())


def use_other_fronts(client):
    agent = Mcp(client, "2025-06-18")
    agent.open()
    agent.use("list_collections")
    with pytest.raises(McpError):
        agent.use("get_collection_info", name="none")
    for query in ("{collections{name}}", '{vector(collection:"none",id:"1"){id}}', "{"):
        client.post("/graphql", {"query": query}, headers={"Content-Type": "application/json"})
    for name in ("docs", "none"):
        client.post("/qdrant/collections/aliases", {"actions": [{"create_alias": {"collection_name": name, "alias_name": "a"}}]})


@pytest.fixture(scope="module")
def scrape(tmp_path_factory):
    from node import Node
    with Node(tmp_path_factory.mktemp("metrics")).start() as node:
        client = node.client()
        client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})
        for first in range(0, POINTS, 3000):
            points = [{"id": str(n), "vector": [n, 1]} for n in range(first, first + 3000)]
            points[0]["payload"] = {"content": "honey"}
            client.ok("PUT", "/collections/docs/points", {"points": points})
        client.seal("docs")
        client.ok("POST", "/collections/docs/search", {"vector": [5, 1], "limit": 7})
        client.ok("POST", "/collections/docs/search/text", {"query": "nothing"})
        client.ok("POST", "/collections/docs/hybrid_search", {"query": "nothing"})
        assert client.post("/collections/none/search", {"vector": [1]}).status == 404
        assert client.get("/no/such/route").status == 404
        use_other_fronts(client)
        yield Scrape(client.get("/prometheus/metrics").text)
        node.stop()


@pytest.mark.parametrize("name", REQUIRED)
def test_required(scrape, name):
    assert scrape.types.get(name) == REQUIRED[name][0]
    assert scrape.label_names(name) == REQUIRED[name][1]


def test_nothing_else(scrape):
    assert set(scrape.types) == set(REQUIRED) | OWN, "a metric that is in no document"


def test_other_fronts_count(scrape):
    value = scrape.value
    assert value("waggle_mcp_sessions") == 1 and value("waggle_mcp_tool_duration_seconds_count", tool="list_collections") == 1
    assert value("waggle_mcp_tool_calls_total", tool="list_collections", outcome="ok") == 1
    assert value("waggle_mcp_tool_calls_total", tool="get_collection_info", outcome="error") == 1
    assert value("waggle_graphql_rejected_total", reason="document") == 1
    for outcome in ("ok", "error"):
        assert value("waggle_graphql_operations_total", type="query", outcome=outcome) == 1
        assert value("vectorizer_alias_operations_total", operation="create", status=outcome) == 1


def test_points_that_have_ended_are_counted(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 1})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": str(n), "vector": [n, 1]} for n in range(3)]})
    until = time.monotonic() + 60
    while Scrape(client.get("/metrics").text).value("vectorizer_ttl_vectors_expired_total") != 3:
        assert time.monotonic() < until
        time.sleep(0.2)


def test_they_count(scrape):
    value = scrape.value
    assert value("vectorizer_vectors_total") == POINTS and value("vectorizer_collections_total") == 1
    assert value("vectorizer_search_requests_total", collection="", search_type="vector", status="ok") == 1
    assert value("vectorizer_search_requests_total", collection="", search_type="vector", status="error") == 1
    assert value("vectorizer_search_results_count_sum", collection="", search_type="vector") == 7
    assert value("vectorizer_search_results_count_count", collection="", search_type="text") == 1
    assert value("vectorizer_insert_requests_total", collection="", status="ok") == POINTS / 3000
    assert value("vectorizer_api_errors_total", endpoint="unmatched", error_type="route_not_found", status_code="404") == 1
    assert value("vectorizer_api_errors_total", endpoint="/collections/{name}/search", error_type="collection_not_found",
                 status_code="404") == 1
    assert value("vectorizer_upsert_rejected_total", reason="queue_full") == 0
    assert value("waggle_index_points", kind="sealed") == POINTS and value("waggle_index_points", kind="mutable") == 0
    assert value("waggle_index_build_seconds_count") >= 1
    assert value("waggle_search_visited_nodes_count") == 3 and value("waggle_search_visited_nodes_sum") > 0
    assert value("waggle_wal_fsync_seconds_count") >= 4 and value("waggle_wal_fsync_seconds_sum") > 0
    assert value("waggle_wal_bytes_total") > POINTS * 8
    assert value("waggle_tenant_cpu_seconds_total", tenant_id=TENANT) > 0
    assert value("waggle_tenant_queue_seconds_total", tenant_id=TENANT) > 0
    assert value("vectorizer_tenant_requests_total", tenant_id=TENANT, operation="insert_vectors") == POINTS / 3000
    assert value("vectorizer_tenant_storage_bytes", tenant_id=TENANT) > POINTS * 8
    assert value("waggle_tenant_memory_bytes", tenant_id=TENANT) > POINTS * 8
    assert value("waggle_actor_restarts_total", kind="tenant") == 0
    assert value("waggle_tenant_wake_seconds_count") == 1
    assert value("waggle_raft_leader") == 1 and value("waggle_raft_commit_index") >= 4
    assert value("process_resident_memory_bytes") > 1 << 20
