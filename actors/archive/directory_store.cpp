#include "actors/archive/directory_store.hpp"

#include <algorithm>
#include <fstream>

#include "actors/runtime/jobs.hpp"
#include "base/clock.hpp"
#include "base/uuid.hpp"
#include "cluster/control/peer_card.hpp"
#include "storage/kv/directory.hpp"

namespace waggle {
namespace {
namespace fs = std::filesystem;
constexpr std::string_view uploads_folder = "uploads";

failure unusable_directory(std::string why) {
  failure unusable(ec::not_ready, "archive.dir cannot be used; see the node's log");
  unusable.log_text = std::move(why);
  return unusable;
}

result<void> make_durable_directory(const fs::path& path) {
  if (fs::is_directory(path)) return {};
  if (auto made = make_durable_directory(path.parent_path()); !made) return made;
  fs::create_directory(path);
  return sync_directory(path.parent_path());
}

/// A page ends with a directory, so that none is read for each of its pages.
void list_below(const fs::path& root, const std::string& folder, std::string_view prefix, std::string_view after,
                small_object_store::listing& page) {
  constexpr std::size_t page_objects = 4096;
  std::vector<std::string> names;
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(root / folder, failed))
    names.push_back(folder + entry.path().filename().string() + (entry.is_directory(failed) ? "/" : ""));
  if (failed && failed != std::errc::no_such_file_or_directory) throw fs::filesystem_error("list", root, failed);
  std::ranges::sort(names);
  for (const auto& name : names) {
    const bool is_folder = name.ends_with('/');
    if (!name.starts_with(prefix) || (name <= after && !(is_folder && after.starts_with(name)))) continue;
    page.has_more = page.has_more || (is_folder && page.objects.size() >= page_objects);
    if (page.has_more) return;
    if (is_folder)
      list_below(root, name, prefix, after, page);
    else if (const auto bytes = fs::file_size(root / name, failed); !failed)
      page.objects.push_back({name, bytes});
    else if (failed != std::errc::no_such_file_or_directory)
      throw fs::filesystem_error("list", root / name, failed);
  }
}
}  // namespace

/// In the class of backups, so that a share that hangs holds no thread of a request.
template <class Work>
auto directory_store::run(Work work) {
  return run_in(rt_, work_class::backup, tenant_id(), [work = std::move(work)]() -> decltype(work()) {
    try {
      auto done = work();
      return done ? std::move(done) : unusable_directory(done.error().log_text);
    } catch (const fs::filesystem_error& thrown) {
      return unusable_directory(thrown.what());
    }
  });
}

/// A crash leaves one behind. No upload takes this long.
void directory_store::remove_stale_uploads() {
  constexpr std::chrono::microseconds age_max = std::chrono::hours(1);
  const auto now_us = system_clock().steady_us();
  if (now_us < next_sweep_us_) return;
  next_sweep_us_ = now_us + age_max.count();
  std::error_code gone;
  for (const auto& file : fs::directory_iterator(root_ / uploads_folder))
    if (const auto written = file.last_write_time(gone); !gone && fs::file_time_type::clock::now() - written > age_max)
      fs::remove(file, gone);
}

result<bool> directory_store::write(const std::string& key, const std::string& content, bool must_be_new) {
  if (const auto parent = (root_ / "..").lexically_normal(); !fs::is_directory(parent))
    return unusable_directory("The directory " + parent.string() + " does not exist");
  const auto path = root_ / key, upload = root_ / uploads_folder / new_uuid_v4();
  for (const auto& folder : {path.parent_path(), upload.parent_path()})
    if (auto made = make_durable_directory(folder); !made) return made.error();
  remove_stale_uploads();
  if (auto written = write_file(upload, content); !written) return written.error();
  std::error_code failed;
  if (must_be_new)
    fs::create_hard_link(upload, path, failed);
  else
    fs::rename(upload, path, failed);
  fs::remove(upload);
  if (failed == std::errc::file_exists) return false;
  if (failed) throw fs::filesystem_error("write", path, failed);
  if (auto synced = sync_directory(path.parent_path()); !synced) return synced.error();
  return true;
}

directory_store::reply<void> directory_store::put_small(std::string key, std::string content) {
  return run([this, key = std::move(key), content = std::move(content)]() -> result<void> {
    const auto written = write(key, content, false);
    return written ? result<void>() : written.error();
  });
}

directory_store::reply<bool> directory_store::create(std::string key, std::string content) {
  return run([this, key = std::move(key), content = std::move(content)] { return write(key, content, true); });
}

directory_store::reply<std::optional<std::string>> directory_store::get_range(std::string key, std::uint64_t offset,
                                                                              std::size_t length) {
  return run([path = root_ / key, offset, length]() -> result<std::optional<std::string>> {
    if (!fs::exists(path)) return std::optional<std::string>();
    const std::uint64_t size = fs::file_size(path);
    std::string bytes(std::min<std::uint64_t>(length, size - std::min(size, offset)), '\0');
    std::ifstream file(path, std::ios::binary);
    if (!file.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), std::ssize(bytes)))
      return unusable_directory(path.string() + " can't be read");
    return std::optional(std::move(bytes));
  });
}

directory_store::reply<void> directory_store::remove_small(std::string key) {
  return run([path = root_ / key] {
    fs::remove(path);
    std::error_code not_empty;
    fs::remove(path.parent_path(), not_empty);
    return result<void>();
  });
}

directory_store::reply<void> directory_store::destroy(std::string key) {
  return run([path = root_ / key] { return fs::remove(path) ? sync_directory(path.parent_path()) : result<void>(); });
}

directory_store::reply<small_object_store::listing> directory_store::list(std::string prefix, std::string after) {
  return run([this, prefix = std::move(prefix), after = std::move(after)]() -> result<listing> {
    listing page;
    list_below(root_, prefix.substr(0, prefix.rfind('/') + 1), prefix, after, page);
    return page;
  });
}

}  // namespace waggle
