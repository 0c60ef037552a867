version_cpp = vcs_tag(command: ['git', 'rev-parse', '--short=7', 'HEAD'], input: 'version.cpp.in', output: 'version.cpp',
  fallback: 'unknown')
waggled_deps = [mimalloc_dep, routes_dep, sharding_dep, identity_dep, tenancy_dep, replication_dep, config_dep,
  wagglectl_dep, cli11_dep, embedding_dep, objects_dep]
waggled_lib = static_library('waggled',
  custom_target(kwargs: async_unit, output: 'node.unity.cpp', input: [
    'keeping.cpp', 'learned_protocol.cpp', 'listener_options.cpp', 'node.cpp', 'node_backups.cpp', 'node_memory.cpp', 'node_metrics.cpp', 'node_oauth.cpp', 'node_peers.cpp', 'node_spread.cpp',
    'node_access.cpp', 'node_tenants.cpp', 'node_upgrade.cpp', 'older_peers.cpp', 'private_files.cpp', 'providers.cpp', 'reload.cpp', 'start_checks.cpp']),
  custom_target(kwargs: async_unit, output: 'main.unity.cpp', input: ['descriptor_limit.cpp', 'main.cpp', 'node_archive.cpp', 'node_repair.cpp']),
  version_cpp, cpp_args: version_arg, include_directories: root_inc, dependencies: waggled_deps)
waggled_dep = declare_dependency(link_with: waggled_lib, dependencies: waggled_deps)
# The linker keeps the first copy of an inline function, so the best optimised libraries come first.
waggled_exe = executable('waggled', link_whole: [runtime_lib, http_reading_lib, net_http_lib, rest_lib],
  dependencies: waggled_dep, install: true)
