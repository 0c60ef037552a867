# Each suite is a doctest program; `./waggle check` runs them all and adds up their counts.
doctest_main = static_library('doctest_main', 'support/doctest_main.cpp', override_options: cold_code, dependencies: doctest_dep)
# Tests themselves compile sooner with less optimising; what they test is built as for a release.
test_dep = declare_dependency(link_with: doctest_main, dependencies: doctest_dep,
  compile_args: ['-Og', '-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS'])
subdir('support')
foreach suite : ['base', 'seal', 'kv', 'log', 'payload', 'text', 'schema', 'index', 'shard', 'apply', 'raft', 'replication', 'data', 'runtime', 'audit',
                 'auth', 'backups', 'bolt', 'config', 'graphql', 'graph', 'graph_query', 'http', 'hub', 'identity', 'mcp', 'peers', 'query', 'rest', 'tenants', 'usage', 'wagglectl', 'mock_hub']
  subdir('unit' / suite)
endforeach
subdir('sim')
subdir('faults')
if get_option('fuzzers')
  subdir('fuzz')
else
  # Never built: it gives clang-tidy the flags of this fuzzer, and of its neighbours.
  static_library('fuzz_flags', 'fuzz/fuzz_grpc.cpp', build_by_default: false,
    include_directories: root_inc, dependencies: [grpc_codec_dep, graph_query_dep])
endif
subdir('mcp/fixture_node')
subdir('qdrant_grpc')
subdir('graph_query')
