// The second file of each data key. Its authenticated wrapping tells a sound file from a damaged one.
#include "base/log.hpp"
#include "storage/seal/key_file.hpp"
#include "storage/seal/key_ring.hpp"

namespace waggle {

bool key_ring::has_key(const std::filesystem::path& directory) {
  std::error_code unknown;
  return std::filesystem::exists(file_in(directory), unknown) || std::filesystem::exists(copy_in(directory), unknown);
}

result<secret_key> key_ring::read(const tenant_id& owner, const std::vector<master>& with) const {
  auto key = unwrap(file_in(directory_of(owner)), owner, with);
  if (key) return key;
  auto copied = unwrap(copy_in(directory_of(owner)), owner, with);
  if (copied || (key.error().code == ec::not_found && copied.error().code != ec::not_found)) return copied;
  return key;
}

result<void> key_ring::keep_copies() {
  const std::lock_guard one(changing_);
  keeps_copies_ = true;
  auto all = owners();
  if (!all) return all.error();
  all->emplace_back();  // the node
  const auto with = masters();
  std::vector<std::pair<std::filesystem::path, std::string>> files;
  for (const auto& owner : *all) {
    auto from = file_in(directory_of(owner)), to = copy_in(directory_of(owner));
    if (!unwrap(from, owner, with)) {
      if (!unwrap(to, owner, with)) continue;
      log_event(log_level::warn, "node", "a damaged or missing file was restored from its copy",
                {{"file", from.string()}});
      from.swap(to);
    }
    const auto sound = key_file::read(from), other = key_file::read(to);
    if (sound && (!other || *other != *sound)) files.emplace_back(to, *sound);
  }
  return key_file::replace(files);
}

}  // namespace waggle
