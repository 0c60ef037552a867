schema_deps = [payload_dep, text_dep]
schema_lib = static_library('waggle_schema',
  custom_target(kwargs: core_unit, output: 'schema.unity.cpp', input: [
    'collection_schema.cpp', 'notes_document.cpp', 'on_disk_setting.cpp', 'schema_memory.cpp', 'strict_limits.cpp']),
  include_directories: root_inc, dependencies: schema_deps)
schema_dep = declare_dependency(link_with: schema_lib, dependencies: schema_deps)
