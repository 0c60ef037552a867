#include "base/key_digest.hpp"

#include <cryptopp/siphash.h>

#include <memory>
#include <optional>

#include "base/checksum.hpp"
#include "base/crypto.hpp"

namespace waggle {
namespace {
const CryptoPP::byte* bytes_of(std::string_view text) { return reinterpret_cast<const CryptoPP::byte*>(text.data()); }

struct last_digests {
  using tag = std::array<std::uint8_t, 16>;
  struct slot {
    tag of;
    std::array<std::uint8_t, 32> digest;
  };
  CryptoPP::SipHash<2, 4, true> mac{bytes_of(random_bytes(sizeof(tag))), sizeof(tag)};
  std::array<std::optional<slot>, 256> slots;  ///< by the first byte of the tag
};
}  // namespace

std::array<std::uint8_t, 32> key_digest(std::string_view secret) {
  thread_local const auto last = std::make_unique<last_digests>();
  last_digests::tag tag;
  last->mac.Update(bytes_of(secret), secret.size());
  last->mac.TruncatedFinal(tag.data(), tag.size());
  auto& slot = last->slots[tag[0]];
  if (!slot || slot->of != tag) slot = {tag, sha256(secret)};
  return slot->digest;
}

}  // namespace waggle
