identity_deps = [local_identity_dep, hub_dep, config_dep, net_http_dep, metrics_dep]
identity_lib = static_library('waggle_identity',
  custom_target(kwargs: async_unit, output: 'identity.unity.cpp', input: [
    'acting_for.cpp', 'authenticator.cpp', 'configured_key.cpp', 'credentials.cpp', 'gateway_rights.cpp',
    'hub_authenticator.cpp', 'local_authenticator.cpp', 'scrape_token.cpp', 'sdk_authenticator.cpp']),
  custom_target(kwargs: async_unit, output: 'oauth.unity.cpp', input: [
    'access_token.cpp', 'issuer_keys.cpp', 'oauth_authenticator.cpp']),
  include_directories: root_inc, dependencies: identity_deps)
identity_dep = declare_dependency(link_with: identity_lib, dependencies: identity_deps)
