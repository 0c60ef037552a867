# The chain and its verification need no node: a library of its own, for tools and tests.
audit_chain_lib = static_library('waggle_audit_chain',
  custom_target(kwargs: core_unit, output: 'audit_chain.unity.cpp', input: [
    'audit_chain.cpp', 'audit_entry.cpp', 'audit_key.cpp', 'audit_pages.cpp', 'audit_reader.cpp', 'audit_verify.cpp']),
  include_directories: root_inc, dependencies: [base_dep, openssl_dep])
audit_chain_dep = declare_dependency(link_with: audit_chain_lib, dependencies: [base_dep, openssl_dep])
audit_deps = [audit_chain_dep, actors_runtime_dep, net_metrics_dep]
audit_lib = static_library('waggle_audit',
  custom_target(kwargs: async_unit, output: 'audit.unity.cpp', input: [
    'audit_batch.cpp', 'audit_file.cpp', 'audit_log.cpp']),
  include_directories: root_inc,
  dependencies: audit_deps)
audit_dep = declare_dependency(link_with: audit_lib, dependencies: audit_deps)
