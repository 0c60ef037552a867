client_deps = [data_dep, json_dep, metrics_dep, text_dep]
client_lib = static_library('waggle_client',
  custom_target(kwargs: async_unit, output: 'client.unity.cpp', input: [
    'database.cpp', 'ledger.cpp', 'node_records.cpp', 'refusal.cpp', 'snapshot_steps.cpp',
    'embedding_cache.cpp', 'remote_embedding.cpp', 'tenant_grants.cpp', 'tenant_roll.cpp']),
  include_directories: root_inc, dependencies: client_deps)
client_dep = declare_dependency(link_with: client_lib, dependencies: client_deps)
