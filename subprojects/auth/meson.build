project('auth', 'cpp', license: 'Apache-2.0')
deps = [subproject('base').get_variable('base_dep')]
unity = [find_program('waggle-unity'), '@OUTPUT@', '@INPUT@']
auth_lib = static_library('waggle_auth',
  custom_target(command: unity, output: 'auth.unity.cpp', input: [
    'auth/auth_failures.cpp', 'auth/client_address.cpp', 'auth/function_names.cpp', 'auth/ip_address.cpp', 'auth/ip_rules.cpp',
    'auth/nonce_store.cpp', 'auth/permissions.cpp', 'auth/rate_windows.cpp', 'auth/request_signature.cpp']),
  cpp_args: ['-Wno-unused-parameter', '-Wno-missing-field-initializers'], dependencies: deps)
auth_dep = declare_dependency(link_with: auth_lib, include_directories: include_directories('.'), dependencies: deps)
