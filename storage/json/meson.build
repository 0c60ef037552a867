# Only the settings' types. The fuzzers link this library, and clang 14 cannot compile the configuration parser.
json_deps = [config_dep.partial_dependency(includes: true), auth_dep, payload_dep]
json_lib = static_library('waggle_json',
  custom_target(kwargs: core_unit, output: 'json.unity.cpp', input: [
    'collection_request.cpp', 'decoder.cpp', 'point_request.cpp', 'record_reader.cpp', 'schema_request.cpp',
    'vector_request.cpp']),
  include_directories: root_inc, dependencies: json_deps)
json_dep = declare_dependency(link_with: json_lib, dependencies: json_deps)
