test_http = executable('test_http',
  custom_target(kwargs: async_unit, output: 'test_http.unity.cpp', input: [
    'http_support.cpp', 'test_byte_pool.cpp', 'test_reader.cpp', 'test_server.cpp', 'test_stream.cpp', 'test_time.cpp', 'test_tls.cpp']),
  dependencies: [net_http_dep, openssl_dep, zlib_dep, threads_dep, test_dep], include_directories: root_inc)
test('http', test_http)

# Built on request: a measurement, not a test.
executable('bench_http', 'bench_http.cpp', dependencies: [net_http_dep], include_directories: root_inc, build_by_default: false)
