t = executable('test_hub',
  custom_target(kwargs: core_unit, output: 'test_hub.unity.cpp', input: [
    'test_circuit_breaker.cpp', 'test_expiring_cache.cpp', 'test_hub_access_keys.cpp', 'test_hub_wire.cpp',
    'test_item_breakers.cpp', 'test_sdk_meanings.cpp']),
  dependencies: [hub_cores_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('hub', t)
