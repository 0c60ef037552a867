# The bytes on disk and between nodes need no raft running: a library of its own, for tests and fuzzers.
raft_codecs_lib = static_library('waggle_raft_codecs',
  custom_target(kwargs: core_unit, output: 'raft_codecs.unity.cpp', input: ['log_codec.cpp', 'message_codec.cpp']),
  include_directories: root_inc, dependencies: [base_dep, raft_dep])
# Whoever includes message_codec.hpp also needs raft_dep, for the library's header.
raft_codecs_dep = declare_dependency(link_with: raft_codecs_lib,
  dependencies: [base_dep, raft_dep.partial_dependency(links: true, link_args: true)])
raft_core_lib = static_library('waggle_raft',
  custom_target(kwargs: core_unit, output: 'raft.unity.cpp', input: [
    'log_window.cpp', 'member_codec.cpp', 'offline_log.cpp', 'raft_elections.cpp', 'raft_engine.cpp',
    'raft_interface.cpp', 'raft_lease.cpp', 'raft_log.cpp', 'raft_membership.cpp', 'raft_messages.cpp', 'raft_node.cpp',
    'raft_replicator.cpp', 'raft_retention.cpp', 'rocks_raft_storage.cpp']),
  include_directories: root_inc, dependencies: [raft_codecs_dep, raft_dep, kv_dep])
raft_core_dep = declare_dependency(link_with: raft_core_lib, dependencies: [raft_codecs_dep, kv_dep])
