version_cpp = vcs_tag(command: ['git', 'rev-parse', '--short=7', 'HEAD'], input: 'version.cpp.in', output: 'version.cpp',
  fallback: 'unknown')
waggled_exe = executable('waggled',
  custom_target(kwargs: async_unit, output: 'node.unity.cpp', input: [
    'keeping.cpp', 'node.cpp', 'node_backups.cpp', 'node_metrics.cpp', 'node_peers.cpp', 'node_spread.cpp',
    'node_tenants.cpp', 'providers.cpp', 'reload.cpp']),
  custom_target(kwargs: async_unit, output: 'main.unity.cpp', input: ['main.cpp']),
  version_cpp,
  cpp_args: version_arg,
  include_directories: root_inc,
  dependencies: [mimalloc_dep, routes_dep, spread_dep, identity_dep, tenancy_dep, replication_dep, net_config_dep, wagglectl_dep, cli11_dep], install: true)
