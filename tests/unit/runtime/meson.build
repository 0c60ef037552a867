t = executable('test_runtime',
  custom_target(kwargs: async_unit, output: 'test_runtime.unity.cpp', input: [
    'test_ask.cpp', 'test_ask_actor.cpp', 'test_blocking_pool.cpp', 'test_clock.cpp', 'test_direct_call.cpp',
    'test_fairness.cpp', 'test_fiber_pool.cpp', 'test_jobs.cpp', 'test_long_jobs.cpp', 'test_ready_queue.cpp', 'test_shutdown.cpp',
    'test_tasks.cpp', 'test_wakeups.cpp', 'test_tenant_strand.cpp', 'test_suspend_actor.cpp', 'test_scheduling_classes.cpp']),
  dependencies: [actors_runtime_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('runtime', t, timeout: 120)
