#pragma once
// The bytes of a file that is encrypted as a whole and written once (docs/internals/formats/encryption.md): a head with a random salt, then pieces of
// one size, each with its tag. A piece knows its place, and whether it is the last, so that a file can't be cut, put together or changed without
// notice. Pure values; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/seal/cipher.hpp"

namespace waggle::sealed_file {

inline constexpr std::size_t piece_bytes = 1u << 20;  ///< of text
inline constexpr std::size_t head_bytes = 32;

struct layout {
  std::string_view magic;
  std::size_t head_bytes, piece_bytes;
};
inline constexpr layout in_large_pieces{"WGLSEAL1", head_bytes, piece_bytes};
/// For files that are read at random: the head, and each piece with its tag, fill one page.
inline constexpr layout in_pages{"WGLSEAL2", 4096, 4096 - piece_cipher::tag_size};

/// With a fresh salt.
std::string new_head(const layout& as = in_large_pieces);
/// The key of this file; nothing when this is no head.
std::optional<piece_cipher> cipher_of(const secret_key& key, std::string_view head, const layout& as = in_large_pieces);

/// Of a text; an empty one has a piece, too.
inline std::uint64_t pieces_of(std::uint64_t text_bytes, const layout& as = in_large_pieces) {
  return text_bytes == 0 ? 1 : (text_bytes + as.piece_bytes - 1) / as.piece_bytes;
}
/// Of the text in a file; nothing when no text makes such a file.
std::optional<std::uint64_t> text_bytes_of(std::uint64_t file_bytes, const layout& as = in_large_pieces);

}  // namespace waggle::sealed_file
