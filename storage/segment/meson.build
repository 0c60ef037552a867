segment_lib = static_library('waggle_segment',
  'carried_graph.cpp', 'file_io.cpp', 'segment.cpp', 'segment_format.cpp', 'segment_writer.cpp', 'stored_rows.cpp',
  dependencies: [base_dep, seal_dep, index_dep, text_dep, payload_dep], include_directories: root_inc)
segment_dep = declare_dependency(link_with: segment_lib, dependencies: [base_dep, seal_dep, index_dep, text_dep, payload_dep])
