embedding_deps = [client_dep, net_http_dep]
embedding_lib = static_library('waggle_embedding',
  custom_target(kwargs: async_unit, output: 'embedding.unity.cpp', input: [
    'embedding_wire.cpp', 'embeddings.cpp', 'extract_wire.cpp', 'fair_semaphore.cpp', 'provider_error.cpp', 'rerank_wire.cpp',
    'embedding_parts.cpp']),
  include_directories: root_inc, dependencies: embedding_deps)
embedding_dep = declare_dependency(link_with: embedding_lib, dependencies: embedding_deps)
