#include "storage/kv/linked_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <cerrno>
#include <charconv>
#include <random>
#include <utility>

#include "base/log.hpp"
#include "base/mapping_guard.hpp"
#include "storage/kv/directory.hpp"
#include "storage/kv/file_parity.hpp"
#include "storage/kv/rocks_database.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/vector_source.hpp"

namespace waggle {
namespace {
// RocksDB leaves names alone that it cannot parse.
constexpr std::string_view link_name_start = "shard-";

std::string link_file_name(const link_id& link) {
  return std::string(link_name_start) + boost::algorithm::hex_lower(link.shard) + "-" + std::to_string(link.number) +
         ".vectors";
}
}  // namespace

std::optional<link_id> linked_files::id_of(const std::filesystem::path& file) {
  constexpr std::size_t digits = 2 * shard_prefix_bytes, dash_at = link_name_start.size() + digits;
  const auto name = file.filename().string();
  if (name.find_first_not_of("0123456789abcdef", link_name_start.size()) != dash_at) return std::nullopt;
  link_id link{boost::algorithm::unhex(name.substr(link_name_start.size(), digits))};
  std::from_chars(name.data() + dash_at + 1, name.data() + name.size(), link.number);
  return link_file_name(link) == name ? std::optional(link) : std::nullopt;
}

std::vector<link_id> linked_files::list(const std::filesystem::path& directory) {
  std::set<link_id> found;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed)) {
    auto file = it->path();
    if (file.extension() == ".parity") file.replace_extension(".vectors");
    if (auto link = id_of(file)) found.insert(std::move(*link));
  }
  return {found.begin(), found.end()};
}

void linked_files::open(std::filesystem::path directory, std::shared_ptr<damage_registry> damage) {
  damage_ = std::move(damage);
  directory_ = std::move(directory);
  for (auto& link : list(directory_)) links_.insert(std::move(link));
}

std::filesystem::path linked_files::path_of(const link_id& link) const { return directory_ / link_file_name(link); }

std::shared_ptr<const void> linked_files::pin() const {
  const std::lock_guard lock(mutex_);
  return epoch_;
}

std::vector<link_id> linked_files::between(std::string_view begin, std::string_view end) const {
  const std::lock_guard lock(mutex_);
  return {links_.lower_bound({std::string(begin)}),
          end.empty() ? links_.end() : links_.lower_bound({std::string(end)})};
}

result<link_id> linked_files::add(const std::string& shard, const std::filesystem::path& file) {
  // A counter could repeat the number of a file that was lost.
  link_id link{shard, std::random_device()()};
  std::error_code failed;
  std::filesystem::create_hard_link(file, path_of(link), failed);
  if (failed) return to_failure(failed.value(), "link " + file.string());
  const std::lock_guard lock(mutex_);
  links_.insert(link);
  return link;
}

result<void> linked_files::sync() const { return sync_directory(directory_); }

std::shared_ptr<const link_id> linked_files::lend(const link_id& from, const std::string& to_shard) {
  const link_id loan{to_shard, from.number};
  std::unique_lock lock(mutex_);
  const bool is_own = to_shard == from.shard;
  if (is_own && (!links_.contains(from) || recalled_.contains(from) || retired_.contains(from))) return nullptr;
  auto& known = loans_[loan];
  if (!known && is_own) known = std::make_shared<const link_id>(from);
  if (known) return known;
  // It is on loan before `between` lists it.
  auto link = known = std::make_shared<const link_id>(link_id{to_shard, std::random_device()()});
  lock.unlock();
  std::error_code failed, without_parity;
  std::filesystem::create_hard_link(path_of(from), path_of(*link), failed);
  if (!failed && std::filesystem::file_size(parity_of(from), without_parity) == parity_stripe_bytes)
    std::filesystem::create_hard_link(parity_of(from), parity_of(*link), without_parity);
  const bool durable = !failed && sync();
  lock.lock();
  if (!failed) links_.insert(*link);
  if (durable) return link;
  loans_.erase(loan);
  return nullptr;
}

bool linked_files::recall(const link_id& link) {
  const std::lock_guard lock(mutex_);
  // A fork may have borrowed it twice: from its source, and from itself.
  for (auto it = loans_.lower_bound({link.shard}); it != loans_.end() && it->first.shard == link.shard;) {
    if (*it->second == link && it->second.use_count() > 1) return false;
    it = *it->second == link ? loans_.erase(it) : std::next(it);
  }
  recalled_.insert(link);
  return true;
}

void linked_files::end_recall() {
  const std::lock_guard lock(mutex_);
  recalled_.clear();
}

result<void> linked_files::patch(const link_id& link, std::uint64_t offset, std::string_view bytes) {
  const auto path = path_of(link);
  mapping_guard::mark_file_damaged(path);  // the patch hides that its readers have seen other bytes
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
  if (file < 0) return to_failure(errno, "open " + path.string());
  const auto written = ::pwrite(file, bytes.data(), bytes.size(), static_cast<off_t>(offset));
  const int error = written < 0 ? errno : ENOSPC;
  ::close(file);
  const std::lock_guard lock(mutex_);
  links_.insert(link);
  if (std::cmp_not_equal(written, bytes.size())) return to_failure(error, "write " + path.string());
  return {};
}

void linked_files::retire(const link_id& link) {
  const std::lock_guard lock(mutex_);
  if (!retired_.try_emplace(link, epoch_).second) return;
  const auto next = std::make_shared<epoch>();
  std::exchange(epoch_, next)->next = next;
}

bool linked_files::is_retired(const link_id& link) const {
  const std::lock_guard lock(mutex_);
  return retired_.contains(link);
}

bool linked_files::remove(const link_id& link) {
  std::unique_lock lock(mutex_);
  if (const auto it = retired_.find(link); it == retired_.end() || !it->second.expired()) return false;
  lock.unlock();
  std::error_code failed;
  std::filesystem::remove(parity_of(link), failed);
  if (!failed) std::filesystem::remove(path_of(link), failed);
  if (failed) return false;
  lock.lock();
  retired_.erase(link);
  links_.erase(link);
  for (const bool lost : {false, true}) logged_.erase({link, lost});
  return true;
}

damage_report linked_files::report_of(damage_kind kind, const link_id& link, std::string_view detail) const {
  const auto owner = tenant_route::owner_of(kv_family::points, link.shard).value_or(tenant_id());
  collection_id collection;
  for (const char byte : link.shard.substr(owner.bytes.size(), sizeof collection))
    collection.value = collection.value << 8U | static_cast<std::uint8_t>(byte);
  return {kind, owner, collection, link.number == value_reference::no_file ? "" : path_of(link).string(),
          std::string(detail)};
}

void linked_files::report_lost(const link_id& link) const {
  damage_->report(report_of(damage_kind::lost_vectors, link, "this node has no other copy of some vectors"));
}

void linked_files::note_broken(const link_id& link) {
  {
    const std::lock_guard lock(mutex_);
    links_.insert(link);
  }
  const auto found = report_of(damage_kind::corrupt_file, link, broken_link_detail);
  if (damage_->report(found))
    log_event(
        log_level::warn, "store", "a file of vectors is missing or changed; it is restored from the segments",
        {{"tenant", to_string(*found.tenant)}, {"collection", to_string(*found.collection)}, {"file", found.file}});
}

void linked_files::note_damage(const link_id& link, bool lost) {
  mapping_guard::mark_file_damaged(path_of(link));  // a loaded segment may be the same file
  std::unique_lock lock(mutex_);
  links_.insert(link);  // it may have been missing since the start
  if (lost) damaged_.insert(link.shard);
  if (!logged_.emplace(link, lost).second) return;
  lock.unlock();
  if (!lost) damage_->note_repaired();
  const auto owner = tenant_route::owner_of(kv_family::points, link.shard).value_or(tenant_id());
  log_event(lost ? log_level::error : log_level::warn, "store",
            lost ? "vectors in a file are damaged" : "damaged vectors were recovered from parity",
            {{"tenant", to_string(owner)},
             {"collection", boost::algorithm::hex_lower(link.shard.substr(owner.bytes.size(), sizeof(collection_id)))},
             {"file", path_of(link).string()}});
}

void linked_files::forget_damage(const std::string& shard) {
  const std::lock_guard lock(mutex_);
  std::erase_if(logged_, [&shard](const auto& one) { return one.first.shard == shard; });
}

std::set<std::string> linked_files::take_damaged() {
  const std::lock_guard lock(mutex_);
  return std::exchange(damaged_, {});
}

}  // namespace waggle
