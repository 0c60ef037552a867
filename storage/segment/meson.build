segment_lib = static_library('waggle_segment',
  custom_target(kwargs: core_unit, output: 'reading.unity.cpp', input: [
    'carried_graph.cpp', 'segment.cpp', 'segment_format.cpp', 'stored_rows.cpp', 'vector_locations.cpp']),
  custom_target(kwargs: core_unit, output: 'writing.unity.cpp', input: ['file_io.cpp', 'graph_checkpoint.cpp', 'link_reuse.cpp', 'segment_writer.cpp', 'space_rows.cpp',
    'sealed_writer.cpp', 'text_section.cpp', 'written_vectors.cpp']),
  custom_target(kwargs: core_unit, output: 'verifying.unity.cpp', input: ['payload_file.cpp', 'row_checksums.cpp', 'segment_reads.cpp', 'segment_verify.cpp']),
  custom_target(kwargs: core_unit, output: 'paging.unity.cpp', input: [
    'block_cache.cpp', 'block_reader.cpp', 'direct_file.cpp', 'graph_codes.cpp', 'index_file.cpp', 'paged_copy.cpp', 'paged_sections.cpp',
    'paged_segment.cpp', 'segment_file.cpp', 'segment_trailer.cpp', 'stored_index.cpp']),
  dependencies: [base_dep, vector_codec_dep, seal_dep, index_dep, text_dep, payload_dep], include_directories: root_inc)
segment_dep = declare_dependency(link_with: segment_lib, dependencies: [base_dep, vector_codec_dep, seal_dep, index_dep, text_dep, payload_dep])
