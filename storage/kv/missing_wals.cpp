#include "storage/kv/missing_wals.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <limits>

#include "base/log.hpp"

namespace waggle {
namespace {
std::uint64_t leading_number(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string wal_file_name(std::uint64_t number) {
  constexpr std::size_t digits_min = 6;
  const auto digits = std::to_string(number);
  return std::string(digits_min - std::min(digits_min, digits.size()), '0') + digits + ".log";
}
}  // namespace

missing_wals::missing_wals(const std::shared_ptr<rocksdb::FileSystem>& base, std::string directory)
    : FileSystemWrapper(base), directory_(std::move(directory)) {}

rocksdb::Status missing_wals::open(const std::function<rocksdb::Status()>& open_database) {
  auto status = open_database();
  while (status.IsCorruption() && add_placeholder(status)) status = open_database();
  const std::lock_guard lock(mutex_);
  if (status.ok() && !placeholders_.empty())
    log_event(log_level::info, "rocksdb", "the manifest lists an obsolete WAL; no data is missing",
              {{"directory", directory_}, {"file", *placeholders_.begin()}});
  placeholders_.clear();
  return status;
}

bool missing_wals::add_placeholder(const rocksdb::Status& refusal) {
  constexpr std::string_view prefix = "Corruption: Missing WAL with log number: ";
  const auto message = refusal.ToString();
  if (!message.starts_with(prefix)) return false;
  const auto number = leading_number(message.substr(prefix.size()));
  // The manifest lists closed WALs only. If none follows this one, the active WAL is lost as well.
  std::vector<std::string> names;
  const auto follows = [number](const auto& name) { return name.ends_with(".log") && leading_number(name) > number; };
  if (!target()->GetChildren(directory_, {}, &names, nullptr).ok() || std::ranges::none_of(names, follows))
    return false;
  const std::lock_guard lock(mutex_);
  return placeholders_.insert(wal_file_name(number)).second;
}

bool missing_wals::is_placeholder(const std::string& path) {
  const std::lock_guard lock(mutex_);
  return !placeholders_.empty() && placeholders_.contains(std::filesystem::path(path).filename().string());
}

rocksdb::IOStatus missing_wals::GetChildren(const std::string& directory, const rocksdb::IOOptions& options,
                                            std::vector<std::string>* names, rocksdb::IODebugContext* context) {
  auto status = target()->GetChildren(directory, options, names, context);
  const std::lock_guard lock(mutex_);
  if (status.ok()) names->insert(names->end(), placeholders_.begin(), placeholders_.end());
  return status;
}

rocksdb::IOStatus missing_wals::GetFileSize(const std::string& path, const rocksdb::IOOptions& options,
                                            std::uint64_t* size, rocksdb::IODebugContext* context) {
  if (!is_placeholder(path)) return target()->GetFileSize(path, options, size, context);
  *size = std::numeric_limits<std::uint64_t>::max();  // At least what the manifest recorded.
  return rocksdb::IOStatus::OK();
}

rocksdb::IOStatus missing_wals::NewSequentialFile(const std::string& path, const rocksdb::FileOptions& options,
                                                  std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                                  rocksdb::IODebugContext* context) {
  if (is_placeholder(path)) return rocksdb::IOStatus::Corruption("Missing WAL with unflushed writes", path);
  return target()->NewSequentialFile(path, options, file, context);
}

}  // namespace waggle
