payload_lib = static_library('payload',
  'datetime.cpp', 'filter.cpp', 'filter_reader.cpp', 'geo.cpp', 'path.cpp', 'payload.cpp', 'predicate.cpp',
  'predicate_reader.cpp', 'row_bitmap.cpp', 'value_column.cpp', 'value_index.cpp',
  include_directories: root_inc, dependencies: [base_dep, roaring_dep])
payload_dep = declare_dependency(link_with: payload_lib, dependencies: [base_dep])
