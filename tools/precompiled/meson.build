# What is compiled once for all folders (docs/internals/build.md).
asio_dep = declare_dependency(link_with: static_library('asio', 'asio.cpp'), dependencies: threads_dep)
asio_ssl_dep = declare_dependency(link_with: static_library('asio_ssl', 'asio_ssl.cpp', dependencies: openssl_dep),
  dependencies: [asio_dep, openssl_dep])

# `core_unit` and `async_unit` are the arguments of a custom_target that joins its inputs into one unity file.
unity_command = [find_program('/usr/bin/python3', 'python3'), files('unity.py'), '@OUTPUT@', '@INPUT@']
foreach name : ['core', 'async']
  unit = {'command': unity_command}
  if use_pch
    # Meson builds a precompiled header per target. To share one, it is copied to where GCC looks for it first.
    header = name + '_pch.hpp'
    owner = static_library(name + '_pch', 'empty.cpp', cpp_pch: '../precompiled' / header,
      include_directories: root_inc, dependencies: base_dep.partial_dependency(compile_args: true))
    shared = custom_target(output: header + '.gch', depends: owner,
      command: ['cp', owner.full_path() + '.p' / header + '.gch', '@OUTPUT@'])
    unit = {'command': unity_command + ['--pch', 'tools/precompiled' / header], 'depends': shared}
  endif
  set_variable(name + '_unit', unit)
endforeach

# The code that every request runs. GCC stops inlining once a large file has grown by 40 %, which costs 3 % of a cheap
# request. `hot_args` raises that limit, but a precompiled header would reset it, so a `hot_unit` has none.
hot_unit = {'command': unity_command}
hot_args = cpp.get_id() == 'gcc' ? ['--param=inline-unit-growth=200'] : []

subdir('craft')
subdir('mimalloc')
