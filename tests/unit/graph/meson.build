t = executable('test_graph',
  custom_target(kwargs: core_unit, output: 'test_graph.unity.cpp', input: [
    'test_graph_commits.cpp', 'test_graph_formats.cpp', 'test_version_chain.cpp']),
  dependencies: [version_chain_dep, test_dep], include_directories: root_inc)
test('graph', t, workdir: meson.project_source_root())
