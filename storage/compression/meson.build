compression_lib = static_library('waggle_compression',
  custom_target(kwargs: core_unit, output: 'compression.unity.cpp', input: ['gzip_packer.cpp', 'zlib_codec.cpp']),
  include_directories: root_inc, dependencies: [base_dep, zlib_dep])
compression_dep = declare_dependency(link_with: compression_lib, dependencies: [base_dep, zlib_dep])
