versions_deps = [data_dep, json_dep, text_dep]
versions_lib = static_library('waggle_versions',
  custom_target(kwargs: core_unit, output: 'versions.unity.cpp', input: [
    'chunk_metadata.cpp', 'chunk_numbers.cpp', 'chunk_payloads.cpp', 'version_edits.cpp', 'version_plans.cpp']),
  custom_target(kwargs: async_unit, output: 'stored_document.unity.cpp', input: ['open_steps.cpp', 'stored_document.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: versions_deps)
versions_dep = declare_dependency(link_with: versions_lib, dependencies: versions_deps)
