executable('grpc-translate',
  custom_target(kwargs: core_unit, output: 'grpc_translate.unity.cpp', input: ['translate.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: grpc_typed_dep)
