t = executable('test_audit',
  custom_target(kwargs: core_unit, output: 'test_audit.unity.cpp', input: [
    'test_audit_chain.cpp', 'test_audit_file.cpp', 'test_audit_intent.cpp', 'test_audit_pages.cpp', 'test_audit_reader.cpp']),
  dependencies: [audit_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('audit', t, workdir: meson.project_source_root())
