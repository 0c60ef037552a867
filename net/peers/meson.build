peer_files_deps = [control_dep, net_http_dep, openssl_dep]
peer_files_lib = static_library('waggle_peer_files',
  custom_target(kwargs: async_unit, output: 'peer_files.unity.cpp', input: [
    'first_contact.cpp', 'join.cpp']),
  include_directories: root_inc, dependencies: peer_files_deps)
peer_files_dep = declare_dependency(link_with: peer_files_lib, dependencies: peer_files_deps)
peers_deps = [cluster_dep, peer_files_dep]
peers_lib = static_library('waggle_peers',
  custom_target(kwargs: async_unit, output: 'transport.unity.cpp', input: [
    'bootstrap_listener.cpp', 'message_chunks.cpp', 'raft_outbox.cpp',
    'passed_stream.cpp', 'peer_door.cpp', 'peer_lines.cpp', 'peer_trust.cpp', 'request_forwarder.cpp']),
  include_directories: root_inc, dependencies: peers_deps)
peers_dep = declare_dependency(link_with: peers_lib, dependencies: peers_deps)
