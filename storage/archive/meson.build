archive_objects_deps = [apply_dep, json_dep]
archive_objects_lib = static_library('waggle_archive_objects',
  custom_target(kwargs: core_unit, output: 'archive_objects.unity.cpp', input: [
    'object_codec.cpp', 'object_names.cpp', 'state_tree.cpp', 'stream_snapshot.cpp']),
  include_directories: root_inc, dependencies: archive_objects_deps)
archive_objects_dep = declare_dependency(link_with: archive_objects_lib, dependencies: archive_objects_deps)
