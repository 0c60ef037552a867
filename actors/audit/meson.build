audit_deps = [audit_chain_dep, actors_runtime_dep, kv_dep, metrics_dep]
audit_lib = static_library('waggle_audit',
  custom_target(kwargs: async_unit, output: 'audit.unity.cpp', input: [
    'audit_journal.cpp', 'audit_log.cpp']),
  include_directories: root_inc, dependencies: audit_deps)
audit_dep = declare_dependency(link_with: audit_lib, dependencies: audit_deps)
