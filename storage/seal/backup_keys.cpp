#include "storage/seal/backup_keys.hpp"

#include <utility>
#include <vector>

#include "base/crypto.hpp"
#include "storage/seal/key_file.hpp"

namespace waggle {
namespace {
constexpr std::string_view link_extension = ".key";

std::string link_binding(const std::string& retired_id) { return "waggle backup key of " + retired_id; }
}  // namespace

std::string master_key_id(const secret_key& master) {
  return hmac_sha256_hex(master.bytes(), "waggle id of a key").substr(0, master_key_id_digits);
}

std::string key_link_name(std::string_view retired_id, std::string_view newer_id) {
  return std::string(retired_id).append("-").append(newer_id).append(link_extension);
}

result<key_links> read_key_links(const std::filesystem::path& parent) {
  const auto directory = parent / key_links_directory;
  key_links links;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(directory, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const auto name = entry->path().filename().string();
    if (!name.ends_with(link_extension) || name.find('-') != master_key_id_digits) continue;
    auto text = key_file::read(entry->path());
    if (!text) return text.error();
    links.emplace(name, std::move(*text));
  }
  if (failed && failed != std::errc::no_such_file_or_directory)
    return key_file::unusable(ec::io_error, directory, failed.message());
  return links;
}

result<void> write_key_links(const std::filesystem::path& parent, const key_links& links) {
  if (links.empty()) return {};
  const auto directory = parent / key_links_directory;
  std::error_code failed;
  std::filesystem::create_directory(directory, failed);
  if (failed) return key_file::unusable(ec::io_error, directory, failed.message());
  std::vector<std::pair<std::filesystem::path, std::string>> changed;
  for (const auto& [name, text] : links)
    if (const auto stored = key_file::read(directory / name); !stored || *stored != text)
      changed.emplace_back(directory / name, text);
  return key_file::replace(changed);
}

backup_keys::backup_keys(const secret_key& master) : current_id_(master_key_id(master)) {
  keys_.emplace(current_id_, master.derive("waggle backup key"));
}

void backup_keys::follow_one(const std::string& name, const std::string& text) {
  const auto retired_id = name.substr(0, master_key_id_digits);
  const auto wrapped = key_file::decode(text);
  if (!wrapped || keys_.contains(retired_id)) return;
  const auto newer = keys_.find(wrapped->front().key_id);
  if (newer == keys_.end()) return;
  auto key = unseal(newer->second.bytes(), wrapped->front().sealed, link_binding(retired_id));
  if (!key) return;
  keys_.emplace(retired_id, secret_key(*key));
  wipe(*key);
}

void backup_keys::follow(const key_links& links) {
  for (std::size_t known = 0; known != keys_.size();) {
    known = keys_.size();
    for (const auto& [name, text] : links) follow_one(name, text);
  }
}

void backup_keys::follow_links_near(const std::filesystem::path& file) {
  const auto directory = std::filesystem::absolute(file).lexically_normal().parent_path();
  // An unreadable directory matters only if it has the file's key, and then opening the file says what is missing.
  for (const auto& parent : {directory, directory.parent_path()})
    if (const auto links = read_key_links(parent)) follow(*links);
}

key_links backup_keys::links_from(const backup_keys& newer) const {
  key_links links;
  for (const auto& [id, key] : keys_) {
    if (id == newer.current_id()) continue;
    const key_file::wrapping wrapped{newer.current_id(), seal(newer.current().bytes(), key.bytes(), link_binding(id))};
    links.emplace(key_link_name(id, newer.current_id()), key_file::encode({wrapped}));
  }
  return links;
}

}  // namespace waggle
