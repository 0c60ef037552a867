bridge_lib = static_library('waggle_bridge',
  custom_target(kwargs: async_unit, output: 'bridge.unity.cpp', input: [
    'database.cpp', 'embedding_wire.cpp', 'embeddings.cpp', 'ledger.cpp', 'node_records.cpp', 'record_reader.cpp',
    'refusal.cpp', 'request_scope.cpp', 'tenant_roll.cpp']),
  include_directories: root_inc,
  dependencies: [tenancy_dep, net_http_dep, text_dep])
bridge_dep = declare_dependency(link_with: bridge_lib, dependencies: [tenancy_dep, net_http_dep, text_dep])
