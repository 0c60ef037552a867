#include "storage/seal/secret_file.hpp"

#include <fstream>
#include <sstream>

#include "base/crypto.hpp"
#include "storage/seal/guard.hpp"

namespace waggle::secret_file {
namespace {
constexpr std::string_view prefix = "sealed ";

failure unusable(const std::filesystem::path& file, std::string_view why) {
  failure error(ec::io_error, file.string() + " " + std::string(why));
  error.log_text = error.message;
  return error;
}

result<secret_key> key_of_secrets(const file_guard& guard) {
  const auto key = guard.keys->key_of({});
  if (!key) return key.error();
  return key->derive("card of a node");
}
}  // namespace

bool is_encrypted(std::string_view stored) { return stored.starts_with(prefix); }

result<std::string> encrypt(const std::filesystem::path& file, std::string_view text) {
  const auto guard = guard_of(file);
  if (!guard) return std::string(text);
  const auto key = key_of_secrets(*guard);
  if (!key) return key.error();
  return std::string(prefix) + base64url_encode(seal(key->bytes(), text, file.filename().string()));
}

result<std::string> decrypt(const std::filesystem::path& file, std::string_view stored) {
  if (!is_encrypted(stored)) return std::string(stored);
  const auto guard = guard_of(file);
  if (!guard) return unusable(file, "is encrypted; configure its master key in tenancy.encryption");
  const auto key = key_of_secrets(*guard);
  if (!key) return key.error();
  stored.remove_prefix(prefix.size());
  const auto bytes = base64url_decode(stored.substr(0, stored.find('\n')));
  auto text = bytes ? unseal(key->bytes(), *bytes, file.filename().string()) : std::nullopt;
  if (!text) return unusable(file, "is damaged, or belongs to another node");
  return std::move(*text);
}

result<std::string> read_stored(const std::filesystem::path& file) {
  std::error_code failed;
  if (!std::filesystem::exists(file, failed) && !failed) return std::string();
  const std::ifstream in(file);
  if (!in) return unusable(file, "can't be read");
  std::ostringstream content;
  content << in.rdbuf();
  auto stored = std::move(content).str();
  while (stored.ends_with('\n') || stored.ends_with('\r')) stored.pop_back();
  return stored;
}

result<std::string> read(const std::filesystem::path& file) {
  const auto stored = read_stored(file);
  if (!stored) return stored.error();
  return decrypt(file, *stored);
}

}  // namespace waggle::secret_file
