payload_lib = static_library('payload',
  custom_target(kwargs: core_unit, output: 'payload.unity.cpp', input: [
    'filter.cpp', 'filter_reader.cpp', 'geo.cpp', 'path.cpp', 'payload.cpp',
    'predicate.cpp', 'predicate_reader.cpp', 'row_bitmap.cpp', 'row_bits.cpp', 'value_column.cpp',
    'column_cache.cpp', 'doc_values.cpp',
    'column_postings.cpp', 'column_ranges.cpp', 'id_hash.cpp', 'typed_values.cpp', 'uuid.cpp']),
  custom_target(kwargs: core_unit, output: 'filter_binding.unity.cpp', input: [
    'filter_binder.cpp', 'filter_builder.cpp', 'filter_text.cpp', 'payload_index.cpp']),
  custom_target(kwargs: core_unit, output: 'value_index.unity.cpp', input: [
    'column_builder.cpp', 'column_store.cpp', 'read_counters.cpp', 'saved_column.cpp', 'selected_rows.cpp', 'selection.cpp',
    'stored_column.cpp', 'value_index.cpp']),
  include_directories: root_inc, dependencies: [base_dep, roaring_dep])
payload_dep = declare_dependency(link_with: payload_lib, dependencies: [base_dep])
