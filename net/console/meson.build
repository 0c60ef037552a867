console_files = custom_target(output: 'files.cpp', depfile: 'files.d',
  command: [find_program('/usr/bin/python3', 'python3'), files('embed.py'), meson.current_source_dir() / 'ui', '@OUTPUT@', '@DEPFILE@'])
console_lib = static_library('waggle_console',
  custom_target(kwargs: async_unit, output: 'console.unity.cpp', input: ['routes.cpp']), console_files,
  cpp_args: '-Wno-overlength-strings', include_directories: root_inc, dependencies: rest_dep, override_options: cold_code)
console_dep = declare_dependency(link_with: console_lib, dependencies: rest_dep)
