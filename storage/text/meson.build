# Debian's own interpreter, which finds Debian's modules.
stopword_lists = custom_target(input: 'stopword_lists.py', output: 'stopword_lists.inc', capture: true,
  command: [find_program('/usr/bin/python3'), '-I', '@INPUT@'])
text_lib = static_library('waggle_text', stopword_lists,
  custom_target(kwargs: core_unit, output: 'text.unity.cpp', input: [
    'analysis.cpp', 'analysis_settings.cpp', 'document_indexing.cpp', 'word_forms.cpp',
    'analyzer.cpp', 'begun_lists.cpp', 'bm25.cpp', 'bm25_ranking.cpp', 'chunking.cpp', 'document_terms.cpp',
    'embedding.cpp', 'icu_words.cpp', 'paged_postings.cpp', 'phrases.cpp', 'postings.cpp', 'sealed_scorer.cpp', 'sparse_lists.cpp',
    'field_analyzer.cpp', 'stemmer.cpp', 'stopwords.cpp', 'token_steps.cpp', 'word_lists.cpp']),
  custom_target(kwargs: core_unit, output: 'documents.unity.cpp', input: [
    'document_chunks.cpp', 'document_sections.cpp', 'heading_text.cpp', 'inline_data.cpp', 'text_fields.cpp',
    'token_estimate.cpp', 'utf16.cpp']),
  'candidate_scorer.cpp',
  dependencies: [cmark_dep, icu_dep, stemmer_dep, base_dep], include_directories: root_inc)
text_dep = declare_dependency(link_with: text_lib, dependencies: [icu_dep, stemmer_dep, base_dep])
markdown_fields_lib = static_library('waggle_markdown_fields', 'markdown_fields.cpp',
  override_options: cold_code, dependencies: [text_dep, toml_dep, yaml_dep], include_directories: root_inc)
markdown_fields_dep = declare_dependency(link_with: markdown_fields_lib)
bm25_vectors_deps = [text_dep, cpp.find_library('murmurhash')]
bm25_vectors_lib = static_library('waggle_bm25_vectors',
  custom_target(kwargs: core_unit, output: 'bm25_vectors.unity.cpp', input: ['bm25_vectors.cpp', 'qdrant_tokens.cpp']),
  dependencies: bm25_vectors_deps, include_directories: root_inc)
bm25_vectors_dep = declare_dependency(link_with: bm25_vectors_lib, dependencies: bm25_vectors_deps)
