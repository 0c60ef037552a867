#include "storage/kv/format_version.hpp"

#include <rocksdb/env.h>

#include <algorithm>
#include <optional>
#include <sstream>
#include <string>

#include "base/checksum.hpp"
#include "storage/format_gate.hpp"
#include "storage/kv/directory.hpp"
#include "storage/kv/rocks_database.hpp"

namespace waggle {
namespace {

constexpr const char* version_file_name = "format_version";

std::string version_line(const format_version& version) {
  const auto fields = std::to_string(version.active) + " " + std::to_string(version.program) + " " +
                      std::to_string(version.upgraded_ms);
  return fields + " " + std::to_string(crc32c(fields)) + "\n";
}

std::optional<format_version> read_version_file(const std::filesystem::path& file) {
  std::string line;
  if (!rocksdb::ReadFileToString(rocksdb::Env::Default(), file, &line).ok()) return std::nullopt;
  format_version version;
  std::istringstream(line) >> version.active >> version.program >> version.upgraded_ms;
  return line == version_line(version) ? std::optional(version) : std::nullopt;
}

format_version find_format_version(const std::filesystem::path& node_directory) {
  if (const auto saved = read_version_file(node_directory / version_file_name)) return *saved;
  std::error_code failed;
  for (const auto* name : {"kv", "kv.old", version_file_name})
    if (std::filesystem::exists(node_directory / name, failed) || failed) return {};
  return {format_gate::newest, 0, 0};
}

}  // namespace

format_version load_format_version(const std::filesystem::path& data_dir) {
  const auto version = find_format_version(data_dir / "_node");
  format_gate::active_version() = std::max(version.active, format_gate::oldest);
  return version;
}

result<void> save_format_version(const std::filesystem::path& data_dir, const format_version& version) {
  const auto file = (data_dir / "_node" / version_file_name).string();
  auto* env = rocksdb::Env::Default();
  constexpr bool sync = true;
  auto status = rocksdb::WriteStringToFile(env, version_line(version), file + ".new", sync);
  if (status.ok()) status = env->RenameFile(file + ".new", file);
  if (!status.ok()) return to_failure(status, "write " + file);
  return sync_directory(data_dir / "_node");
}

}  // namespace waggle
