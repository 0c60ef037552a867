#include "storage/backup/cluster_encryption.hpp"

#include "storage/backup/backup_file.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {

bool is_readable_here(const std::filesystem::path& file, std::uint64_t bytes) {
  const auto in = file_input::open(file);
  return in && in->bytes() == bytes;
}

bool is_as_written_here(const std::filesystem::path& file, std::uint64_t bytes) {
  const bool encrypts = guard_of(file).has_value();
  const auto in = file_input::open(file);
  return in && in->bytes() == bytes && (in->cipher() || !encrypts);
}

result<void> add_key_links(const std::filesystem::path& manifest) {
  const auto guard = guard_of(manifest);
  if (!guard) return {};
  const auto in = file_input::open(manifest);
  if (!in && in.error().code == ec::io_error) return in.error();
  if (!in || !in->cipher()) return {};
  const auto keys = guard->keys->of_backups();
  return write_key_links(manifest.parent_path(), keys.links_from(keys));
}

result<void> add_key_links_to_all(const cluster_folder& folder) {
  result<void> outcome;
  for (const auto& id : folder.all())
    if (const auto added = add_key_links(folder.path({id, cluster_file_kind::manifest})); !added) outcome = added;
  return outcome;
}

}  // namespace waggle
