runtime_lib = static_library('waggle_runtime',
  custom_target(kwargs: hot_unit, output: 'runtime.unity.cpp', input: [
    'actor_clock.cpp', 'ask.cpp', 'completion.cpp', 'round_budget.cpp', 'suspend_actor.cpp', 'direct_call.cpp', 'fair_queue.cpp', 'request_cost.cpp',
    'ready_queue.cpp', 'reply_port.cpp', 'runtime.cpp', 'scheduler.cpp', 'scheduling_classes.cpp', 'spare_memory.cpp',
    'tenant_strand.cpp', 'thread_pool.cpp']),
  custom_target(kwargs: async_unit, output: 'tasks.unity.cpp', input: [
    'async_event.cpp', 'fault_injection.cpp', 'fiber_pool.cpp', 'fiber_stack.cpp', 'slice_timer.cpp', 'supervised.cpp', 'task_group.cpp']),
  dependencies: [caf_dep, asio_dep, boost_dep, base_dep, threads_dep, mimalloc_headers],
  include_directories: root_inc, cpp_args: hot_args)
actors_runtime_dep = declare_dependency(link_with: runtime_lib,
  dependencies: [caf_dep, asio_dep, boost_dep, base_dep, threads_dep])
