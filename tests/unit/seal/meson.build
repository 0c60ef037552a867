t = executable('test_seal',
  custom_target(kwargs: core_unit, output: 'test_seal.unity.cpp', input: [
    'test_ciphers.cpp', 'test_encrypted_store.cpp', 'test_key_ring.cpp']),
  'test_encrypted_links.cpp',
  dependencies: [kv_dep, segment_dep, test_dep], include_directories: [root_inc, include_directories('../kv')])
test('seal', t, timeout: 120)
