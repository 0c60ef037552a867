# The bytes on disk and between nodes need no raft running: a library of its own, for tests and fuzzers.
raft_codecs_lib = static_library('waggle_raft_codecs',
  custom_target(kwargs: core_unit, output: 'raft_codecs.unity.cpp', input: ['log_codec.cpp', 'message_codec.cpp']),
  include_directories: root_inc, dependencies: [base_dep, raft_dep])
raft_codecs_dep = declare_dependency(link_with: raft_codecs_lib, dependencies: [base_dep, raft_dep])
raft_core_lib = static_library('waggle_raft',
  custom_target(kwargs: core_unit, output: 'raft.unity.cpp', input: [
    'log_window.cpp', 'offline_log.cpp', 'raft_core.cpp', 'raft_driver.cpp', 'raft_elections.cpp',
    'raft_leadership.cpp', 'rocks_raft_storage.cpp']),
  include_directories: root_inc, dependencies: [raft_codecs_dep, kv_dep])
raft_core_dep = declare_dependency(link_with: raft_core_lib, dependencies: [raft_codecs_dep, kv_dep])
