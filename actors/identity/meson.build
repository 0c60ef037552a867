local_identity_deps = [auth_dep, json_dep, argon2_dep, jose_dep, client_dep, config_dep, metrics_dep]
local_identity_lib = static_library('waggle_local_identity',
  custom_target(kwargs: core_unit, output: 'identity_cores.unity.cpp', input: [
    'identity_book.cpp', 'identity_records.cpp', 'jwt.cpp', 'key_bounds.cpp', 'key_lineage.cpp', 'key_scopes.cpp', 'local_key.cpp', 'local_permissions.cpp',
    'login_guard.cpp', 'password.cpp']),
  custom_target(kwargs: async_unit, output: 'local_identity.unity.cpp', input: [
    'first_start.cpp', 'key_changes.cpp', 'local_identity.cpp', 'password_hasher.cpp', 'sessions.cpp',
    'user_changes.cpp', 'account_scopes.cpp']),
  'jws.cpp',  # by itself: Jansson's names and macros begin with json_
  include_directories: root_inc, dependencies: local_identity_deps)
local_identity_dep = declare_dependency(link_with: local_identity_lib, dependencies: local_identity_deps)
