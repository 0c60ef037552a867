# What lies on the disk of a node about its cluster: a library of its own, for what is done to a stopped node.
peer_files_deps = [apply_dep, raft_core_dep, net_http_dep, openssl_dep]
peer_files_lib = static_library('waggle_peer_files', 'comparison_book.cpp', 'copied_state.cpp', 'first_contact.cpp', 'join.cpp', 'member_book.cpp', 'peer_card.cpp', 'peer_identity.cpp', 'placement.cpp', 'recovery.cpp',
  include_directories: root_inc, dependencies: peer_files_deps)
peer_files_dep = declare_dependency(link_with: peer_files_lib, dependencies: peer_files_deps)
# GCC 12 takes Asio's coroutine frames for a new/delete mismatch (GCC bug 104475).
peers_lib = static_library('waggle_peers', 'audit_witness.cpp', 'cluster_audit.cpp', 'cluster_roll.cpp', 'group_changes.cpp', 'membership.cpp', 'membership_upkeep.cpp', 'move_book.cpp', 'move_witness.cpp', 'peer_door.cpp', 'peer_lines.cpp',
  'peer_trust.cpp', 'peer_wire.cpp', 'passed_stream.cpp', 'placer.cpp', 'request_forwarder.cpp', 'state_comparison.cpp', 'state_copy.cpp', 'tenant_mover.cpp', 'write_concern.cpp',
  cpp_args: cpp.get_supported_arguments('-Wno-mismatched-new-delete'), cpp_pch: '../../actors/pch.hpp', include_directories: root_inc,
  dependencies: [peer_files_dep, audit_chain_dep, bridge_dep, replication_dep, net_metrics_dep])
peers_dep = declare_dependency(link_with: peers_lib, dependencies: [peer_files_dep, audit_chain_dep, bridge_dep, replication_dep, net_metrics_dep])
