#pragma once
// Adds a text to the inverted indexes of a mutable segment. For that segment's writer.
#include "storage/text/bm25.hpp"
#include "storage/text/document_terms.hpp"
#include "storage/text/growing_words.hpp"

namespace waggle {

/// Rows ascend. Returns what `analyze_document` does.
document_terms index_document(std::string_view utf8, const text_analysis& analysis, std::uint32_t row,
                              memory_postings& terms, growing_words& words);

}  // namespace waggle
