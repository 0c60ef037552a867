# What lies on the disk of a node about its cluster: a library of its own, for what is done to a stopped node.
peer_files_deps = [apply_dep, raft_core_dep, net_http_dep, openssl_dep]
peer_files_lib = static_library('waggle_peer_files',
  custom_target(kwargs: async_unit, output: 'peer_files.unity.cpp', input: [
    'comparison_book.cpp', 'copied_state.cpp', 'first_contact.cpp', 'join.cpp', 'member_book.cpp', 'peer_card.cpp',
    'peer_identity.cpp', 'placement.cpp', 'recovery.cpp']),
  include_directories: root_inc, dependencies: peer_files_deps)
peer_files_dep = declare_dependency(link_with: peer_files_lib, dependencies: peer_files_deps)
peers_lib = static_library('waggle_peers',
  custom_target(kwargs: async_unit, output: 'transport.unity.cpp', input: [
    'audit_witness.cpp', 'peer_door.cpp', 'peer_lines.cpp', 'peer_trust.cpp', 'peer_wire.cpp',
    'request_forwarder.cpp', 'write_concern.cpp']),
  custom_target(kwargs: async_unit, output: 'placement.unity.cpp', input: [
    'cluster_audit.cpp', 'cluster_roll.cpp', 'move_book.cpp', 'move_witness.cpp', 'passed_stream.cpp', 'placer.cpp']),
  custom_target(kwargs: async_unit, output: 'membership.unity.cpp', input: [
    'group_changes.cpp', 'membership.cpp', 'membership_upkeep.cpp', 'state_comparison.cpp', 'state_copy.cpp',
    'tenant_mover.cpp']),
  include_directories: root_inc,
  dependencies: [peer_files_dep, audit_chain_dep, bridge_dep, replication_dep, net_metrics_dep])
peers_dep = declare_dependency(link_with: peers_lib, dependencies: [peer_files_dep, audit_chain_dep, bridge_dep, replication_dep, net_metrics_dep])
