log_lib = static_library('waggle_log',
  custom_target(kwargs: core_unit, output: 'log.unity.cpp', input: ['config_codec.cpp', 'entry_codec.cpp', 'entry_prefix.cpp', 'limits_codec.cpp', 'lz4_block.cpp']),
  include_directories: root_inc, dependencies: [base_dep, lz4_dep, vector_codec_dep])
log_dep = declare_dependency(link_with: log_lib, dependencies: [base_dep, vector_codec_dep])
