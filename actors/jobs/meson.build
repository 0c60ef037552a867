jobs_lib = static_library('waggle_jobs',
  custom_target(kwargs: async_unit, output: 'jobs.unity.cpp', input: ['durable_job.cpp', 'job_runner.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: protocol_dep)
jobs_dep = declare_dependency(link_with: jobs_lib, dependencies: protocol_dep)
