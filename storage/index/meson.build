# The kernels keep vectors in arrays, which SVE forbids, so arm64 has NEON alone. On x86-64, later versions of Highway
# and of GCC are held to the targets that version 1.0 has with GCC 12, for which the kernels are tuned.
hwy_args = ['-DHWY_BROKEN_EMU128=1']
if host_machine.cpu_family() != 'x86_64'
  hwy_args = ['-DHWY_COMPILE_ONLY_STATIC']
elif hwy_dep.version().version_compare('>=1.1')
  hwy_args += ['-DHWY_DISABLED_TARGETS=(HWY_SSE2|HWY_AVX3_DL|HWY_AVX3_ZEN4|HWY_AVX3_SPR)']
endif
# No unity build here: the search loops are tuned to the inlining that each file gets by itself.
index_lib = static_library('waggle_index',
  'binary_codes.cpp', 'coded_bounds.cpp', 'graph_build.cpp', 'graph_search.cpp', 'graph_view.cpp', 'kernels.cpp', 'vector_block.cpp', 'rotation.cpp', 'vector_codes.cpp', 'vector_scorer.cpp',
  'graph_walk.cpp', 'packed_links.cpp', 'product_codes.cpp', 'row_sketch.cpp', 'sketch_scan.cpp', 'vnni.cpp',
  'batch_scan.cpp', 'checked_graph.cpp', 'duplicate_rows.cpp', 'four_bit_codes.cpp', 'graph_calibration.cpp', 'neighbor_selector.cpp', 'spare_cores.cpp',
  'distance_panel.cpp', 'link_candidates.cpp', 'panel_kernels.cpp', 'row_partition.cpp', 'stored_codes.cpp',
  cpp_args: hwy_args + ['-fno-trapping-math'],  # same results, and loops that clamp floats are vectorised
  dependencies: [base_dep, faiss_dep, hwy_dep, threads_dep], include_directories: root_inc,
  override_options: get_option('debug') ? [] : ['optimization=3'])  # searches are what all tests wait for
index_dep = declare_dependency(link_with: index_lib, dependencies: [base_dep, faiss_dep, hwy_dep, threads_dep])
