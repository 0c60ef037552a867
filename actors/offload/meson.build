offload_deps = [client_dep, jobs_dep, offloaded_objects_dep]
offload_lib = static_library('waggle_offload',
  custom_target(kwargs: async_unit, output: 'offload.unity.cpp', input: [
    'fetch_cache.cpp', 'fetched_collection.cpp', 'in_place_collection.cpp',
    'object_transfer.cpp', 'offload_context.cpp', 'offload_service.cpp',
    'object_leases.cpp', 'offload_sweeper.cpp', 'offloader.cpp', 'onloader.cpp', 'remote_file.cpp', 'tier_survey.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: offload_deps)
offload_dep = declare_dependency(link_with: offload_lib, dependencies: offload_deps)
