protocol_lib = static_library('waggle_protocol',
  custom_target(kwargs: async_unit, output: 'protocol.unity.cpp', input: ['build_pool.cpp', 'call_context.cpp', 'peer_rpc.cpp', 'peer_wire.cpp', 'segment_registry.cpp', 'write_concern.cpp']),
  include_directories: root_inc,
  dependencies: [actors_runtime_dep, apply_dep, config_dep, control_dep, metrics_dep])
protocol_dep = declare_dependency(link_with: protocol_lib, dependencies: [actors_runtime_dep, apply_dep, config_dep, control_dep, metrics_dep])
