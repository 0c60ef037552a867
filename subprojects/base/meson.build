project('base', 'cpp', license: 'Apache-2.0')
cpp = meson.get_compiler('cpp')
simdjson_dep = dependency('simdjson')
cryptopp_dep = dependency('libcrypto++')
libcrypto_dep = dependency('libcrypto')
spdlog_dep = dependency('spdlog')
fmt_dep = dependency('fmt')
deps = [simdjson_dep, cryptopp_dep, libcrypto_dep, spdlog_dep, fmt_dep, cpp.find_library('cctz'), cpp.find_library('boost_url')]
base_lib = static_library('waggle_base',
  'base/available_cores.cpp', 'base/checksum.cpp', 'base/codec.cpp', 'base/crypto.cpp', 'base/datetime.cpp', 'base/error.cpp', 'base/float_text.cpp', 'base/ids.cpp', 'base/json.cpp', 'base/log.cpp', 'base/log_line.cpp', 'base/names.cpp', 'base/nearest_name.cpp',
  'base/mapping_guard.cpp', 'base/memory_budget.cpp', 'base/packed_floats.cpp', 'base/sha256.cpp', 'base/system_memory.cpp', 'base/tenant_context.cpp', 'base/text_out.cpp', 'base/time_slice.cpp', 'base/url.cpp', 'base/uuid.cpp',
  dependencies: deps)
base_dep = declare_dependency(link_with: base_lib, include_directories: include_directories('.'),
  dependencies: deps)
