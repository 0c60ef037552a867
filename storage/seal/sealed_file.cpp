#include "storage/seal/sealed_file.hpp"

#include "base/crypto.hpp"

namespace waggle::sealed_file {

std::string new_head(const layout& as) {
  auto head = std::string(as.magic) + random_bytes(head_bytes - as.magic.size());
  head.resize(as.head_bytes, '\0');
  return head;
}

std::optional<piece_cipher> cipher_of(const secret_key& key, std::string_view head, const layout& as) {
  if (head.size() != as.head_bytes || !head.starts_with(as.magic)) return std::nullopt;
  return piece_cipher(key.derive(head));
}

std::optional<std::uint64_t> text_bytes_of(std::uint64_t file_bytes, const layout& as) {
  if (file_bytes < as.head_bytes + piece_cipher::tag_size) return std::nullopt;
  const auto body = file_bytes - as.head_bytes;
  const auto sealed_piece = as.piece_bytes + piece_cipher::tag_size;
  const auto pieces = (body + sealed_piece - 1) / sealed_piece;
  const auto text = body - pieces * piece_cipher::tag_size;
  // A last piece that is smaller than its tag.
  return pieces_of(text, as) == pieces && text <= body ? std::optional(text) : std::nullopt;
}

}  // namespace waggle::sealed_file
