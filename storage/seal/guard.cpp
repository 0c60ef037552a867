#include "storage/seal/guard.hpp"

#include <algorithm>
#include <mutex>
#include <vector>

namespace waggle {
namespace {
namespace fs = std::filesystem;

struct entry {
  fs::path directory;
  std::shared_ptr<key_ring> keys;  ///< none: open
  bool by_owner = false;
  bool portable = false;
};

struct table {
  std::mutex lock;
  std::vector<entry> entries;
};
table& known() {
  static table all;
  return all;
}

fs::path plain(const fs::path& path) {
  auto whole = fs::absolute(path).lexically_normal();
  return whole.has_filename() ? whole : whole.parent_path();  // "a/b/" is "a/b"
}

void put(entry fresh) {
  auto& all = known();
  const std::lock_guard guard(all.lock);
  std::erase_if(all.entries, [&](const entry& e) { return e.directory == fresh.directory; });
  all.entries.push_back(std::move(fresh));
}

/// What of `path` is behind `directory`; nothing when it does not lie there.
std::optional<fs::path> behind(const fs::path& directory, const fs::path& path) {
  const auto [end, rest] = std::mismatch(directory.begin(), directory.end(), path.begin(), path.end());
  if (end != directory.end()) return std::nullopt;
  fs::path left;
  for (auto part = rest; part != path.end(); ++part) left /= *part;
  return left;
}
}  // namespace

void guard_data(const fs::path& data_dir, std::shared_ptr<key_ring> keys) { put({plain(data_dir), std::move(keys), true}); }
void guard_files(const fs::path& directory, std::shared_ptr<key_ring> keys) { put({plain(directory), std::move(keys), false}); }
void guard_portable(const fs::path& directory, std::shared_ptr<key_ring> keys) { put({plain(directory), std::move(keys), false, true}); }
void leave_open(const fs::path& directory) { put({plain(directory), nullptr, false}); }

std::optional<file_guard> guard_of(const fs::path& file) {
  auto& all = known();
  const std::lock_guard guard(all.lock);
  if (all.entries.empty()) return std::nullopt;
  const auto path = plain(file);
  const entry* nearest = nullptr;
  fs::path left;
  for (const auto& e : all.entries)
    if (auto rest = behind(e.directory, path); rest && (!nearest || e.directory.native().size() > nearest->directory.native().size())) {
      nearest = &e;
      left = std::move(*rest);
    }
  if (!nearest || !nearest->keys) return std::nullopt;
  file_guard found{nearest->keys, {}, nearest->portable};
  tenant_id owner;
  if (nearest->by_owner && !left.empty() && parse_uuid(left.begin()->string(), owner.bytes)) found.owner = owner;
  return found;
}

}  // namespace waggle
