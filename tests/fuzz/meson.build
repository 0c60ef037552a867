# libFuzzer programs (README.md): built with -Dfuzzers=true, by clang only.
fuzz_targets = {
  'fuzz_backup': [native_backups_dep],
  'fuzz_bolt': [bolt_session_dep],
  'fuzz_cypher': [graph_query_dep],
  'fuzz_filter': [payload_dep, text_dep],
  'fuzz_graphql': [graphql_requests_dep],
  'fuzz_grpc': [grpc_typed_dep],
  'fuzz_http': [http_reading_dep, rest_requests_dep],
  'fuzz_import': [import_readers_dep],
  'fuzz_log_entry': [log_dep],
  'fuzz_qdrant': [qdrant_requests_dep],
  'fuzz_query_text': [text_dep],
  'fuzz_mcp': [mcp_messages_dep],
  'fuzz_record': [records_dep, raft_codecs_dep, raft_dep],
  'fuzz_segment': [segment_dep],
}
foreach name, deps : fuzz_targets
  executable(name, name + '.cpp', dependencies: deps, include_directories: root_inc, link_args: '-fsanitize=fuzzer')
endforeach
executable('fuzz_filter_model', 'fuzz_filter_model.cpp', '../unit/payload/model.cpp', '../unit/payload/naive_filter.cpp',
  dependencies: payload_dep, include_directories: root_inc, link_args: '-fsanitize=fuzzer')
