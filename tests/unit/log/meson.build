t = executable('test_log',
  custom_target(kwargs: core_unit, output: 'test_log.unity.cpp', input: ['test_entry_codec.cpp', 'test_lz4_block.cpp']),
  dependencies: [log_dep, test_dep], include_directories: root_inc,
  cpp_args: '-DWAGGLE_GOLDEN_DIR="tests/golden"')
test('log', t, workdir: meson.project_source_root())
