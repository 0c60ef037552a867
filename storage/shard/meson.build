shard_lib = static_library('waggle_shard',
  'build_job.cpp', 'build_plan.cpp', 'byte_arena.cpp', 'ef_choice.cpp', 'match_scan.cpp', 'mutable_segment.cpp', 'ranking.cpp', 'recall_sampler.cpp', 'row_run.cpp',
  'scatter.cpp', 'search_plan.cpp', 'shard_core.cpp', 'shard_view.cpp', 'sketch_excerpts.cpp', 'sparse_search.cpp', 'stored_vectors.cpp', 'text_search.cpp', 'vector_search.cpp',
  dependencies: [segment_dep], include_directories: root_inc)
shard_dep = declare_dependency(link_with: shard_lib, dependencies: [segment_dep])
