// SHA-256 of checksum.hpp and crypto.hpp. A door to OpenSSL: where the processor has no instructions for it, Crypto++ takes half as
// long again, and it is the largest part of what a request costs in cluster mode (ADR 0041).
#define OPENSSL_API_COMPAT 10101  // the EVP interface allocates for each digest
#include <openssl/sha.h>

#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "base/hex.hpp"

namespace waggle {
namespace {
using digest = std::array<std::uint8_t, SHA256_DIGEST_LENGTH>;
}  // namespace

struct sha256_stream::state {
  state() { SHA256_Init(&context); }
  SHA256_CTX context;
};

digest sha256(std::string_view bytes) {
  SHA256_CTX context;
  SHA256_Init(&context);
  SHA256_Update(&context, bytes.data(), bytes.size());
  digest out;
  SHA256_Final(out.data(), &context);
  return out;
}

std::string sha256_hex(std::string_view bytes) { return to_hex(sha256(bytes)); }

sha256_stream::sha256_stream() : state_(std::make_unique<state>()) {}
sha256_stream::~sha256_stream() = default;
sha256_stream::sha256_stream(sha256_stream&&) noexcept = default;
sha256_stream& sha256_stream::operator=(sha256_stream&&) noexcept = default;

void sha256_stream::add(std::string_view bytes) { SHA256_Update(&state_->context, bytes.data(), bytes.size()); }

std::string sha256_stream::take_hex() {
  digest out;
  SHA256_Final(out.data(), &state_->context);
  *state_ = {};
  return to_hex(out);
}

}  // namespace waggle
