tenancy_deps = [graph_dep, jobs_dep, metering_dep]
tenancy_lib = static_library('waggle_tenancy',
  custom_target(kwargs: async_unit, output: 'tenancy.unity.cpp', input: [
    'memory_reclaimer.cpp', 'tenant_directory.cpp', 'tenant_state.cpp']),
  custom_target(kwargs: async_unit, output: 'lifecycle.unity.cpp', input: [
    'ended_points.cpp', 'history_upkeep.cpp', 'hub_events.cpp', 'inactive_users.cpp',
    'standing_book.cpp', 'tenant_census.cpp', 'tenant_keeper.cpp', 'tenant_registry.cpp', 'tenant_standing.cpp', 'tenant_traces.cpp']),
  custom_target(kwargs: async_unit, output: 'disk.unity.cpp', input: ['damage_monitor.cpp', 'disk_reclaimer.cpp', 'segment_purge.cpp', 'tenant_costs.cpp', 'vector_sharing.cpp']),
  custom_target(kwargs: async_unit, output: 'scrub.unity.cpp', input: ['scrubber.cpp', 'quarantine_scrub.cpp', 'segment_scrub.cpp']),
  include_directories: root_inc, dependencies: tenancy_deps)
tenancy_dep = declare_dependency(link_with: tenancy_lib, dependencies: tenancy_deps)
