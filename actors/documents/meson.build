documents_deps = [operations_dep, jobs_dep]
documents_lib = static_library('waggle_documents',
  custom_target(kwargs: async_unit, output: 'documents.unity.cpp', input: [
    'document_reads.cpp', 'document_writes.cpp', 'version_drafts.cpp']),
  custom_target(kwargs: async_unit, output: 'embedding_jobs.unity.cpp', input: [
    'backlog_worker.cpp', 'embedding_jobs.cpp', 'model_calls.cpp']),
  custom_target(kwargs: async_unit, output: 'reembedding.unity.cpp', input: [
    'reembedding.cpp', 'replacement_plan.cpp', 'replacement_settings.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: documents_deps)
documents_dep = declare_dependency(link_with: documents_lib, dependencies: documents_deps)
