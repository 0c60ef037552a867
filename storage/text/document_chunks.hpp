#pragma once
// Cuts a document at pages and headings, and then at paragraphs, sentences, lines and words (ADR 0113). Pure; any
// thread.
#include <cstddef>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/text/document_sections.hpp"

namespace waggle {

/// Of what a model gets for one chunk.
struct chunk_limits {
  std::size_t bytes = 0;
  std::size_t tokens = 0;  ///< by `estimate_tokens`
  /// Cutting stops once a document has more chunks than this.
  std::size_t chunks = std::numeric_limits<std::size_t>::max();
};

/// What a document is called. Either may be empty.
struct document_names {
  std::string_view file, title;
};

struct document_chunk {
  std::string_view content;
  std::size_t body = 0;  ///< where the text for the model begins in `content`: behind front matter and headings
  std::string heading;   ///< such as "Hives > Winter"
  /// The document's names and the heading, and on a second line the header of the table in which the chunk begins.
  /// Without one, the model reads the heading.
  std::string context = {};

  std::string model_input() const;
};

/// The contents are views that make up `text`, in order. None if it is all white space.
/// `earlier`: the contents of the previous version's chunks, in order. Those that the text still has are cut alike, so
/// an edit changes only the chunks that it touches.
std::vector<document_chunk> cut_document(std::string_view text, text_syntax syntax, chunk_limits limits,
                                         std::span<const std::string_view> earlier = {}, document_names names = {});

}  // namespace waggle
