#include "storage/backup/cluster_folder.hpp"

#include "storage/backup/cluster_encryption.hpp"
#include "storage/kv/directory.hpp"

namespace waggle {
namespace fs = std::filesystem;
namespace {
constexpr std::string_view part_end = ".part";

bool is_id(std::string_view text) {
  std::array<std::uint8_t, 16> parsed;
  return parse_uuid(text, parsed);
}

/// Begun long ago. What is younger another cluster may be at work on.
bool is_left(const fs::path& path) {
  constexpr std::chrono::hours young{24};
  const auto name = path.filename().string();
  if (!name.ends_with(part_end) || !is_id(std::string_view(name).substr(0, name.size() - part_end.size()))) return false;
  std::error_code missing;
  const auto written = fs::last_write_time(path / "tenants", missing);
  return missing || fs::file_time_type::clock::now() - written > young;
}

failure not_possible(const fs::path& path, const std::error_code& why) {
  failure f(why == std::errc::no_space_on_device ? ec::storage_full : ec::io_error, "backup.cluster_dir can't be used: " + why.message());
  f.log_text = path.string() + ": " + why.message();
  return f;
}
}  // namespace

std::string cluster_file::name() const {
  if (kind == cluster_file_kind::manifest) return "manifest.json";
  return kind == cluster_file_kind::control ? "control.wgc" : "tenants/" + to_string(tenant) + ".wgb";
}

fs::path cluster_folder::path(const cluster_file& file) const {
  return (file.unfinished ? unfinished(file.backup) : root_ / file.backup) / file.name();
}

result<void> cluster_folder::begin(const std::string& backup, bool first) const {
  std::error_code why;
  fs::create_directories(root_, why);
  if (why) return not_possible(root_, why);
  if (first)
    for (const auto& one : fs::directory_iterator(root_, why))
      if (is_left(one.path()))
        if (auto gone = remove_directory(one.path()); !gone) return gone;
  const auto directory = unfinished(backup);
  fs::create_directories(directory / "tenants", why);
  if (!why) fs::permissions(directory, fs::perms::owner_all, why);
  return why ? not_possible(directory, why) : result<void>();
}

result<void> cluster_folder::finish(const std::string& backup) const {
  const auto directory = unfinished(backup);
  for (const auto& one : {directory / "tenants", directory})
    if (auto synced = sync_directory(one); !synced) return synced;
  std::error_code why;
  fs::rename(directory, root_ / backup, why);
  if (why) return not_possible(directory, why);
  // The master key may have been rotated since the first file was written. A later rotation finds the backup itself.
  if (auto added = add_key_links(path({backup, cluster_file_kind::manifest})); !added) return added;
  return sync_directory(root_);
}

result<void> cluster_folder::remove(const std::string& backup, bool only_unfinished) const {
  if (auto gone = remove_directory(unfinished(backup)); !gone || only_unfinished) return gone;
  std::error_code why;
  // Without its manifest it is none, whatever happens next.
  fs::remove(path({backup, cluster_file_kind::manifest}), why);
  return why ? not_possible(root_, why) : remove_directory(root_ / backup);
}

std::vector<std::string> cluster_folder::all() const {
  std::vector<std::string> ids;
  std::error_code none;
  for (const auto& one : fs::directory_iterator(root_, none)) {
    auto name = one.path().filename().string();
    std::error_code missing;
    if (is_id(name) && fs::exists(one.path() / "manifest.json", missing)) ids.push_back(std::move(name));
  }
  return ids;
}

}  // namespace waggle
