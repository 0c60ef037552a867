packstream_lib = static_library('waggle_packstream',
  custom_target(kwargs: core_unit, output: 'packstream.unity.cpp', input: ['packstream.cpp', 'wire.cpp']),
  include_directories: root_inc, dependencies: [base_dep, graph_query_dep])
packstream_dep = declare_dependency(link_with: packstream_lib, dependencies: [base_dep, graph_query_dep])
# The state machine needs no node: a library of its own, for tests and the fuzzer.
bolt_session_lib = static_library('waggle_bolt_session',
  custom_target(kwargs: core_unit, output: 'bolt_session.unity.cpp', input: [
    'chunks.cpp', 'messages.cpp', 'result_stream.cpp', 'session.cpp', 'status.cpp']),
  include_directories: root_inc, dependencies: packstream_dep)
bolt_session_dep = declare_dependency(link_with: bolt_session_lib, dependencies: packstream_dep)
bolt_lib = static_library('waggle_bolt',
  custom_target(kwargs: async_unit, output: 'bolt.unity.cpp', input: ['connection.cpp', 'statement_stopper.cpp']),
  include_directories: root_inc, dependencies: [bolt_session_dep, net_http_dep])
bolt_dep = declare_dependency(link_with: bolt_lib, dependencies: [bolt_session_dep, net_http_dep])
