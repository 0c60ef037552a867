t = executable('test_mcp',
  custom_target(kwargs: core_unit, output: 'test_mcp.unity.cpp', input: [
    'test_event_store.cpp', 'test_session_book.cpp']),
  dependencies: [mcp_messages_dep, test_dep], include_directories: root_inc)
test('mcp', t)
