# Everything but the sockets is a library, so that tests need none.
mock_hub_deps = [base_dep, boost_dep, fmt_dep, yaml_dep]
mock_hub_lib = static_library('mock_hub',
  custom_target(kwargs: core_unit, output: 'mock_hub.unity.cpp', input: [
    'control_api.cpp', 'events.cpp', 'faults.cpp', 'hub.cpp', 'hub_state.cpp', 'json_access.cpp', 'operations.cpp',
    'routes.cpp', 'sdk_operations.cpp', 'seed_file.cpp', 'shapes.cpp', 'types.cpp', 'usage_book.cpp']),
  cpp_args: cpp.get_supported_arguments('-Wno-stringop-overread'),  # a false positive of GCC 12 at -O1
  override_options: cold_code, include_directories: root_inc, dependencies: mock_hub_deps)
mock_hub_dep = declare_dependency(link_with: mock_hub_lib, include_directories: root_inc, dependencies: mock_hub_deps)
mock_hub_exe = executable('mock-hub',
  custom_target(kwargs: async_unit, output: 'mock_hub_server.unity.cpp', input: [
    'doors.cpp', 'event_sender.cpp', 'main.cpp', 'server.cpp']),
  override_options: cold_code, cpp_args: version_arg,
  dependencies: [mock_hub_dep, asio_ssl_dep, cli11_dep, threads_dep], include_directories: root_inc)
