# hnswlib (Debian's header-only package) is the yardstick, so it is built the way its users build it, for this
# machine's CPU. faiss is the package, ours is the library as shipped.
if cpp.has_header('hnswlib/hnswlib.h')
  yardstick = static_library('bench_yardstick', 'hnswlib_yardstick.cpp', include_directories: root_inc,
    cpp_args: ['-O3', '-march=native', '-DNDEBUG', '-w'])
  executable('bench-search-core', 'bench_search_core.cpp', 'faiss_yardstick.cpp', 'other_graphs.cpp', link_with: yardstick,
    dependencies: [index_dep, base_dep, faiss_dep, cli11_dep], include_directories: root_inc)
endif
