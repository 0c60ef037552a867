# Bytes to requests needs no socket: a library of its own, for tests and fuzzers.
http_reading_lib = static_library('waggle_http_reading',
  custom_target(kwargs: hot_unit, output: 'http_reading.unity.cpp', input: [
    'body_coding.cpp', 'byte_pool.cpp', 'proxy_header.cpp', 'request_reader.cpp', 'target.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: [auth_dep, asio_dep, compression_dep, threads_dep])
http_reading_dep = declare_dependency(link_with: http_reading_lib, dependencies: [auth_dep, asio_dep, compression_dep, threads_dep])
net_http_deps = [http_reading_dep, base_dep, auth_dep, metrics_dep, asio_ssl_dep, threads_dep]
net_http_lib = static_library('waggle_net_http',
  custom_target(kwargs: async_unit, output: 'client.unity.cpp', input: [
    'client.cpp', 'https_proxy.cpp', 'liveness_server.cpp', 'name_lookup.cpp']),
  custom_target(kwargs: hot_unit, output: 'server.unity.cpp', input: [
    'error_body.cpp', 'exchange.cpp', 'idle_eviction.cpp', 'proxied_connection.cpp', 'response_writer.cpp', 'server.cpp', 'session.cpp', 'site_policy.cpp',
    'streamed_body.cpp', 'tls.cpp']),
  cpp_args: [version_arg, hot_args],
  include_directories: root_inc, dependencies: net_http_deps)
net_http_dep = declare_dependency(link_with: net_http_lib, dependencies: net_http_deps)
