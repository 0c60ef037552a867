"""The black-box tests that run against a node built with ThreadSanitizer."""

FOLDERS = (
    "tests/archive",
    "tests/cluster",
    "tests/backups",
    "tests/faults",
    "tests/graph",
    "tests/hub",
    "tests/offload",
)

# The instrumented node is too slow for these. Every check runs them against the release build.
NEED_RELEASE_SPEED = (
    # They assert how long the node takes.
    "tests/backups/test_jobs.py::test_it_reads_no_faster_than_it_may",
    "tests/hub/test_audit_read.py::test_few_records_among_a_million_of_others",
    # Their input takes longer to process than the client waits.
    "tests/backups/test_uploads.py::test_a_large_file_from_the_command_line",
    "tests/cluster/test_backups_by_replicas.py::test_a_follower_writes_it[False-json]",
    "tests/cluster/test_backups_by_replicas.py::test_a_follower_writes_it[True-json]",
    "tests/cluster/test_spread_answers.py::test_a_write_that_no_log_would_take_is_refused",
    # Its shard is read again through parity, byte by byte, within one search's deadline.
    "tests/hub/test_shared_vector_files.py::test_encrypted_vectors_are_stored_once_and_erased",
    # It starts 128 reads within one read's deadline.
    "tests/faults/test_distributed_faults.py::test_reads_that_wait_for_a_stalled_node_hold_up_no_other_tenant",
    # Each step of its six moves must commit within 2 s, beside writers on every node.
    "tests/cluster/test_tenant_moves.py::test_it_moves_and_nobody_notices",
    # It needs idle moments between the requests of seven clients.
    "tests/hub/test_tenant_lifecycle.py::test_no_request_fails_or_is_lost_when_tenants_sleep",
)

DESELECTIONS = tuple(f"--deselect={test}" for test in NEED_RELEASE_SPEED)
