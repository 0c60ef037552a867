cluster_deps = [audit_dep, client_dep, control_dep, jobs_dep, replication_dep]
cluster_lib = static_library('waggle_cluster',
  custom_target(kwargs: async_unit, output: 'placement.unity.cpp', input: [
    'audit_witness.cpp', 'cluster_audit.cpp', 'cluster_roll.cpp', 'move_book.cpp', 'move_witness.cpp', 'placer.cpp',
    'tenant_balancer.cpp']),
  custom_target(kwargs: async_unit, output: 'repair.unity.cpp', input: [
    'store_monitor.cpp', 'store_rebuild.cpp', 'vector_repair.cpp']),
  custom_target(kwargs: async_unit, output: 'membership.unity.cpp', input: [
    'cluster_controller.cpp', 'membership.cpp', 'state_comparison.cpp', 'state_copy.cpp', 'tenant_mover.cpp',
    'warm_replicas.cpp']),
  custom_target(kwargs: async_unit, output: 'upgrade.unity.cpp', input: ['upgrade_registry.cpp', 'upgrade_service.cpp']),
  custom_target(kwargs: async_unit, output: 'handover_gate.unity.cpp', input: ['handover_gate.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: cluster_deps)
cluster_dep = declare_dependency(link_with: cluster_lib, dependencies: cluster_deps)
