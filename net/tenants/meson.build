tenants_deps = [bridge_dep, hub_dep, usage_dep]
tenants_lib = static_library('waggle_tenants',
  custom_target(kwargs: async_unit, output: 'tenants.unity.cpp', input: [
    'collection_transfer.cpp', 'ended_points.cpp', 'history_upkeep.cpp', 'hub_events.cpp', 'inactive_users.cpp',
    'migration_plan.cpp', 'overridden_limits.cpp', 'standing_book.cpp', 'stored_collection.cpp',
    'tenant_keeper.cpp', 'tenant_migration.cpp', 'tenant_standing.cpp', 'tenant_traces.cpp']),
  override_options: cold_code, include_directories: root_inc,
  dependencies: tenants_deps)
tenants_dep = declare_dependency(link_with: tenants_lib, dependencies: tenants_deps)
