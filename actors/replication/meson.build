replication_lib = static_library('waggle_replication',
  custom_target(kwargs: async_unit, output: 'replication.unity.cpp', input: [
    'disk_guard.cpp', 'group_state.cpp', 'membership.cpp', 'replica.cpp', 'replica_parking.cpp', 'replica_upkeep.cpp',
    'fork_files.cpp', 'work_charges.cpp']),
  include_directories: root_inc, dependencies: [protocol_dep, raft_core_dep, segment_dep])
replication_dep = declare_dependency(link_with: replication_lib, dependencies: [protocol_dep, raft_core_dep, segment_dep])
