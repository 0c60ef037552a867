seal_lib = static_library('waggle_seal',
  custom_target(kwargs: core_unit, output: 'keys.unity.cpp', input: [
    'guard.cpp', 'key_file.cpp', 'key_ring.cpp', 'sealed_file.cpp']),
  custom_target(kwargs: core_unit, output: 'files.unity.cpp', input: ['cipher.cpp', 'stored_file.cpp']),
  custom_target(kwargs: core_unit, output: 'backup_keys.unity.cpp', input: [
    'backup_keys.cpp', 'key_copies.cpp', 'portable_file.cpp', 'secret_file.cpp']),
  include_directories: root_inc, dependencies: [base_dep, openssl_dep])
seal_dep = declare_dependency(link_with: seal_lib, dependencies: [base_dep, openssl_dep])
