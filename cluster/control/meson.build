control_deps = [apply_dep, json_dep, openssl_dep, raft_core_dep]
control_lib = static_library('waggle_control',
  custom_target(kwargs: core_unit, output: 'control.unity.cpp', input: [
    'added_groups.cpp', 'bootstrap_protocol.cpp', 'tenant_balance.cpp', 'store_replacement.cpp', 'upgrade_state.cpp',
    'cluster_view.cpp', 'comparison_book.cpp', 'control_voters.cpp', 'controller_core.cpp', 'copied_state.cpp', 'join_protocol.cpp',
    'member_book.cpp', 'move_protocol.cpp', 'identity_copies.cpp', 'node_secrets.cpp',
    'peer_card.cpp', 'peer_identity.cpp', 'placement.cpp', 'recovery.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: control_deps)
control_dep = declare_dependency(link_with: control_lib, dependencies: control_deps)
