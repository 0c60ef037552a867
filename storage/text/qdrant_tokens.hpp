#pragma once
// Two steps of token_steps.hpp with Qdrant's results. `Qdrant/bm25` needs them, because its vectors hold hashes of
// tokens, and Qdrant may have made the stored ones. Text is valid UTF-8. Any thread.
#include <string>

namespace waggle {

void fold_like_qdrant(std::string& token);
/// Requires `has_stemmer(language)`.
void stem_like_qdrant(std::string& token, const std::string& language);

}  // namespace waggle
