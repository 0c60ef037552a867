audit_chain_deps = [base_dep, openssl_dep]
audit_chain_lib = static_library('waggle_audit_chain',
  custom_target(kwargs: core_unit, output: 'audit_chain.unity.cpp', input: [
    'audit_batch.cpp', 'audit_chain.cpp', 'audit_entry.cpp', 'audit_file.cpp', 'audit_key.cpp', 'audit_pages.cpp',
    'audit_intent.cpp', 'audit_reader.cpp', 'audit_verify.cpp']),
  include_directories: root_inc, dependencies: audit_chain_deps)
audit_chain_dep = declare_dependency(link_with: audit_chain_lib, dependencies: audit_chain_deps)
