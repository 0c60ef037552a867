# No unity build here: the search loops are tuned to the inlining that each file gets by itself.
index_lib = static_library('waggle_index',
  'binary_codes.cpp', 'coded_bounds.cpp', 'graph_build.cpp', 'graph_search.cpp', 'graph_view.cpp', 'kernels.cpp', 'vector_block.cpp', 'rotation.cpp', 'vector_codes.cpp', 'vector_scorer.cpp',
  'graph_walk.cpp', 'packed_links.cpp', 'product_codes.cpp', 'row_sketch.cpp', 'sketch_scan.cpp', 'vnni.cpp',
  'batch_scan.cpp', 'checked_graph.cpp', 'duplicate_rows.cpp', 'four_bit_codes.cpp', 'graph_calibration.cpp', 'neighbor_selector.cpp', 'spare_cores.cpp',
  'distance_panel.cpp', 'link_candidates.cpp', 'panel_kernels.cpp', 'row_partition.cpp', 'stored_codes.cpp',
  cpp_args: '-fno-trapping-math',  # same results, and loops that clamp floats are vectorised
  dependencies: [base_dep, faiss_dep, hwy_dep, threads_dep], include_directories: root_inc,
  override_options: get_option('debug') ? [] : ['optimization=3'])  # searches are what all tests wait for
index_dep = declare_dependency(link_with: index_lib, dependencies: [base_dep, faiss_dep, hwy_dep, threads_dep])
