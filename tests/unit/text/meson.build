t = executable('test_text',
  custom_target(kwargs: core_unit, output: 'test_text.unity.cpp', input: [
    'test_analyzer.cpp', 'test_bm25.cpp', 'test_chunking.cpp', 'test_document_terms.cpp', 'test_embedding.cpp',
    'test_lists.cpp', 'test_phrases.cpp', 'test_postings.cpp', 'test_word_lists.cpp']),
  custom_target(kwargs: core_unit, output: 'test_documents.unity.cpp', input: ['test_document_chunks.cpp']),
  dependencies: [text_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('text', t, timeout: 120)
# Prints the figures of storage/text/README.md; reads one text per line from its argument.
executable('bench_text', 'bench_text.cpp', dependencies: text_dep, include_directories: root_inc, build_by_default: false)
