# Translating messages needs no node: a library of its own, for tests and fuzzers.
grpc_codec_lib = static_library('waggle_grpc_codec',
  custom_target(kwargs: core_unit, output: 'grpc_codec.unity.cpp', input: [
    'collection_messages.cpp', 'methods.cpp', 'parsed_message.cpp', 'point_messages.cpp',
    'query_messages.cpp', 'request_decoder.cpp', 'response_encoder.cpp', 'schema.cpp', 'shared_messages.cpp',
    'status.cpp']),
  include_directories: root_inc, dependencies: [base_dep, http_reading_dep])
grpc_codec_dep = declare_dependency(link_with: grpc_codec_lib, dependencies: [base_dep, http_reading_dep])
grpc_typed_lib = static_library('waggle_grpc_typed',
  custom_target(kwargs: core_unit, output: 'grpc_typed.unity.cpp', input: [
    'message_fields.cpp', 'typed_filter.cpp', 'typed_methods.cpp', 'typed_reads.cpp', 'typed_values.cpp',
    'typed_writes.cpp']),
  include_directories: root_inc, dependencies: [grpc_codec_dep, qdrant_requests_dep])
grpc_typed_dep = declare_dependency(link_with: grpc_typed_lib, dependencies: [grpc_codec_dep, qdrant_requests_dep])
grpc_lib = static_library('waggle_grpc',
  custom_target(kwargs: async_unit, output: 'grpc.unity.cpp', input: [
    'call.cpp', 'connection.cpp', 'http2_session.cpp', 'message_reader.cpp']),
  custom_target(kwargs: async_unit, output: 'grpc_points.unity.cpp', input: ['method_codec.cpp', 'protobuf_results.cpp']),
  include_directories: root_inc, dependencies: [grpc_typed_dep, qdrant_dep, net_http_dep, nghttp2_dep])
grpc_dep = declare_dependency(link_with: grpc_lib, dependencies: [grpc_typed_dep, qdrant_dep, net_http_dep, nghttp2_dep])
