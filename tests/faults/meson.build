# waggled plus a socket through which tests inject faults; never installed.
executable('waggled-faults',
  custom_target(kwargs: async_unit, output: 'fault_socket.unity.cpp', input: ['fault_socket.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: waggled_dep)
