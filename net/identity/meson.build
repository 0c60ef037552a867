# Keys, tokens, passwords and who may give what need no node: a library of its own, for tests.
identity_cores_deps = [auth_dep, apply_dep, json_dep, argon2_dep]
identity_cores_lib = static_library('waggle_identity_cores',
  custom_target(kwargs: core_unit, output: 'identity_cores.unity.cpp', input: [
    'identity_book.cpp', 'identity_records.cpp', 'jwt.cpp', 'local_key.cpp', 'local_permissions.cpp',
    'login_guard.cpp', 'password.cpp']),
  include_directories: root_inc, dependencies: identity_cores_deps)
identity_cores_dep = declare_dependency(link_with: identity_cores_lib, dependencies: identity_cores_deps)
identity_deps = [identity_cores_dep, client_dep, hub_dep, config_dep, net_http_dep, metrics_dep]
identity_lib = static_library('waggle_identity',
  custom_target(kwargs: async_unit, output: 'identity.unity.cpp', input: [
    'acting_for.cpp', 'authenticator.cpp', 'credentials.cpp', 'first_start.cpp', 'hub_authenticator.cpp',
    'key_changes.cpp', 'local_authenticator.cpp', 'local_identity.cpp', 'password_hasher.cpp', 'scrape_token.cpp',
    'sessions.cpp', 'user_changes.cpp']),
  include_directories: root_inc, dependencies: identity_deps)
identity_dep = declare_dependency(link_with: identity_lib, dependencies: identity_deps)
