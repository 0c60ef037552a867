#pragma once
// The answer of `waggle-extract --listen`. Pure; any thread.
#include "actors/protocol/file_extractor.hpp"
#include "net/embedding/embeddings.hpp"

namespace waggle {

/// 16 MiB of text in which every character is escaped as a line break is, and the rest.
inline constexpr std::size_t extract_answer_bytes_max = std::size_t{33} << 20;

/// A parser may have been subverted by its file, so all but the text is cut to a modest size.
result<extracted_file> read_extract_answer(const embedding_provider& p, std::string_view body);

}  // namespace waggle
