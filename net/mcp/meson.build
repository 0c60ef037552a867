# tool_table.cpp and the tools' runners are objects of their own: tests/mcp/fixture_node replaces them at link time.
# Messages and tools need no node: a library of their own, for tests and fuzzers.
mcp_messages_lib = static_library('waggle_mcp_messages',
  custom_target(kwargs: core_unit, output: 'tool_table.unity.cpp', input: ['tool_table.cpp']),
  custom_target(kwargs: core_unit, output: 'mcp_messages.unity.cpp', input: [
    'event_store.cpp', 'message.cpp', 'refusal.cpp', 'revision.cpp', 'schema.cpp', 'session_book.cpp',
    'core_table.cpp', 'tool_arguments.cpp', 'tool_result.cpp', 'tool_text.cpp']),
  include_directories: root_inc, dependencies: [base_dep, http_reading_dep])
mcp_messages_dep = declare_dependency(link_with: mcp_messages_lib, dependencies: [base_dep, http_reading_dep])
mcp_lib = static_library('waggle_mcp',
  custom_target(kwargs: async_unit, output: 'tool_run.unity.cpp', input: [
    'collection_tools.cpp', 'core_tools.cpp', 'fused_search.cpp', 'point_tools.cpp', 'search_tools.cpp', 'tool_run.cpp']),
  custom_target(kwargs: async_unit, output: 'mcp.unity.cpp', input: [
    'endpoint.cpp', 'listening.cpp', 'live_answer.cpp', 'protected_resource.cpp', 'resources.cpp', 'tools.cpp']),
  include_directories: root_inc, dependencies: [mcp_messages_dep, graph_front_dep, rest_dep])
mcp_dep = declare_dependency(link_with: mcp_lib, dependencies: [mcp_messages_dep, graph_front_dep, rest_dep])
