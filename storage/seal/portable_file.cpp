#include "storage/seal/portable_file.hpp"

#include <utility>

#include "base/crypto.hpp"
#include "base/text_out.hpp"

namespace waggle::portable_file {
namespace {
constexpr std::string_view magic = "WGLFILE2";
constexpr std::size_t id_at = magic.size();
constexpr std::size_t nonce_at = id_at + master_key_id_digits;
constexpr std::size_t key_at = nonce_at + position_cipher::nonce_size;
constexpr std::size_t wrapped_key_bytes = 12 + secret_key::size + 16;  // nonce, key, tag
constexpr std::size_t checksum_at = key_at + wrapped_key_bytes;

/// It tells a damaged key id from a wrong master key.
std::string checksum_of(std::string_view header) {
  return sha256_hex(header.substr(0, checksum_at)).substr(0, stored_file::head_bytes - checksum_at);
}

failure damaged_header() {
  return {ec::backup_corrupt, "The header of the encrypted backup is damaged; use another copy"};
}
}  // namespace

bool is_encrypted(std::string_view first) { return first.starts_with(magic); }

std::string key_id(std::string_view first) {
  if (first.size() < stored_file::head_bytes || !first.substr(checksum_at).starts_with(checksum_of(first))) return {};
  const auto id = first.substr(id_at, master_key_id_digits);
  return id.find_first_not_of("0123456789abcdef") == std::string_view::npos ? std::string(id) : std::string();
}

stored_file::fresh begin(const backup_keys& keys) {
  const auto key = secret_key::random();
  const auto nonce = random_bytes(position_cipher::nonce_size);
  auto header = std::string(magic) + keys.current_id() + nonce;
  header += seal(keys.current().bytes(), key.bytes(), header);
  header += checksum_of(header);
  return {std::move(header), position_cipher(key, nonce)};
}

result<position_cipher> open(const backup_keys& keys, std::string_view first) {
  const auto wrapping = keys.all().find(key_id(first));
  if (wrapping == keys.all().end()) return wrong_key(first, keys.current_id());
  auto bytes = unseal(wrapping->second.bytes(), first.substr(key_at, wrapped_key_bytes), first.substr(0, key_at));
  if (!bytes) return damaged_header();
  const secret_key key(*bytes);
  wipe(*bytes);
  return position_cipher(key, first.substr(nonce_at, position_cipher::nonce_size));
}

failure wrong_key(std::string_view first, std::string_view configured_id) {
  const auto id = key_id(first);
  if (id.empty()) return damaged_header();
  failure error(ec::conflict, failure_reason::wrong_backup_key, "The backup is encrypted with master key " + id);
  if (configured_id.empty())
    error.message += ", but encryption is off; configure that key in tenancy.encryption";
  else
    error.message +=
        ", but tenancy.encryption has key " + std::string(configured_id) +
        "; configure the backup's key or, if it was rotated, put the `keys` directory beside the backup's files";
  error.log_text = error.message;
  json_writer(error.details).begin_object().member("backup_key_id", id).end_object();
  return error;
}

}  // namespace waggle::portable_file
