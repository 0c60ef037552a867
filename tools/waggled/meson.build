version_hpp = vcs_tag(command: ['git', 'rev-parse', '--short', 'HEAD'], input: 'version.hpp.in', output: 'version.hpp',
  fallback: 'unknown')
waggled_exe = executable('waggled', 'main.cpp', 'node.cpp', 'node_backups.cpp', 'node_metrics.cpp', 'node_peers.cpp', 'node_spread.cpp', 'node_tenants.cpp', 'keeping.cpp', 'providers.cpp', 'reload.cpp', version_hpp,
  cpp_args: ['-DWAGGLE_VERSION="' + meson.project_version() + '"'],
  include_directories: root_inc,
  dependencies: [mimalloc_dep, rest_dep, spread_dep, identity_dep, tenancy_dep, replication_dep, net_config_dep, wagglectl_dep, cli11_dep], install: true)
