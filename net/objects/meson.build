# Signing needs no network: a library of its own, for tests.
request_signature_lib = static_library('waggle_request_signature',
  custom_target(kwargs: core_unit, output: 'request_signature.unity.cpp', input: ['request_signature.cpp']),
  include_directories: root_inc, dependencies: auth_dep)
request_signature_dep = declare_dependency(link_with: request_signature_lib, dependencies: auth_dep)
objects_deps = [request_signature_dep, actors_runtime_dep, config_dep, net_http_dep, metrics_dep, openssl_dep, pugixml_dep]
objects_lib = static_library('waggle_objects',
  custom_target(kwargs: async_unit, output: 'objects.unity.cpp', input: ['bucket.cpp', 'bucket_listing.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: objects_deps)
objects_dep = declare_dependency(link_with: objects_lib, dependencies: objects_deps)
