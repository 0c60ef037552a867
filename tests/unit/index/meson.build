t = executable('test_index',
  custom_target(kwargs: core_unit, output: 'test_index.unity.cpp', input: [
    'batch_scan_test.cpp', 'binary_codes_test.cpp', 'coded_bounds_test.cpp', 'codes_test.cpp', 'filtered_walk_test.cpp',
    'graph_sections_test.cpp', 'graph_test.cpp', 'kernels_test.cpp', 'packed_links_test.cpp', 'scan_test.cpp',
    'four_bit_codes_test.cpp', 'parallel_build_test.cpp', 'sketch_test.cpp', 'top_k_test.cpp', 'walk_test.cpp']),
  custom_target(kwargs: core_unit, output: 'test_partition.unity.cpp', input: ['adaptive_width_test.cpp', 'partition_build_test.cpp']),
  dependencies: [index_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('index', t, timeout: 300)
