#pragma once
// How many tokens a subword tokenizer makes of a text, judged without its vocabulary. The estimate errs on the high
// side for WordPiece and byte-pair encodings, but is no bound. Pure; any thread.
#include <cstddef>
#include <string_view>

namespace waggle {

std::size_t estimate_tokens(std::string_view text);
/// The bytes of the longest beginning of `text` that has at most so many tokens and bytes. It ends at a code point.
std::size_t fitting_prefix(std::string_view text, std::size_t tokens, std::size_t bytes);

}  // namespace waggle
