offloaded_objects_deps = [apply_dep, shard_dep]
offloaded_objects_lib = static_library('waggle_offloaded_objects',
  custom_target(kwargs: core_unit, output: 'offloaded_objects.unity.cpp', input: [
    'object_index.cpp', 'object_plan.cpp', 'object_reader.cpp']),
  include_directories: root_inc, dependencies: offloaded_objects_deps)
offloaded_objects_dep = declare_dependency(link_with: offloaded_objects_lib, dependencies: offloaded_objects_deps)
