t = executable('test_peers',
  custom_target(kwargs: async_unit, output: 'test_peers.unity.cpp', input: [
    'test_controller.cpp', 'test_growth_plans.cpp', 'test_peer_trust.cpp', 'test_placement.cpp', 'test_proposal_reply.cpp',
    'test_raft_transport.cpp', 'test_state_copy.cpp', 'test_upgrade_state.cpp', 'test_zones.cpp']),
  dependencies: [peers_dep, test_dep], include_directories: root_inc)
test('peers', t, workdir: meson.project_source_root())
