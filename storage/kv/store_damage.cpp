#include "storage/kv/store_damage.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "storage/kv/sync_mark.hpp"

namespace waggle {
namespace {
constexpr std::string_view store_runbook = "docs/operations/runbooks.md#the-store-is-damaged";

failure corrupt_store(std::string text) {
  failure why(ec::corrupt_data);
  why.log_text = std::move(text);
  return why;
}

std::string store_damage_text(const std::string& file, const std::string& detail) {
  return "the store is damaged" + (file.empty() ? "" : " in " + file) + " (" + detail + "); see " +
         std::string(store_runbook);
}

/// The last name with `part` in it, or "".
std::string newest_file(const std::filesystem::path& directory, std::string_view part) {
  std::string newest;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed))
    if (const auto name = it->path().filename().string(); name.find(part) != std::string::npos)
      newest = std::max(newest, name);
  return newest;
}
}  // namespace

std::string file_named_in(std::string_view text) {
  constexpr std::string_view digits = "0123456789", manifest = "MANIFEST-";
  for (const std::string_view extension : {".sst", ".ldb", ".log"})
    if (const auto dot = text.find(extension); dot != std::string_view::npos) {
      const auto begin = text.substr(0, dot).find_last_not_of(digits) + 1;
      // It looks for a missing table under LevelDB's name last.
      if (begin < dot) return std::string(text.substr(begin, dot - begin)) + (extension == ".log" ? ".log" : ".sst");
    }
  if (const auto at = text.find(manifest); at != std::string_view::npos)
    return std::string(text.substr(at, text.find_first_not_of(digits, at + manifest.size()) - at));
  return text.find("CURRENT") != std::string_view::npos ? "CURRENT" : "";
}

bool is_file_damage(const failure& why) {
  const auto says = [&why](std::string_view words) { return why.log_text.find(words) != std::string::npos; };
  const bool unreadable = (says("While pread") || says("While reading")) && says("Input/output error");
  return why.code == ec::corrupt_data || (why.code == ec::io_error && (unreadable || says("No such file")));
}

result<void> check_essential_files(const std::filesystem::path& directory) {
  const bool was_synced = sync_mark::read(directory) > 0;
  if (newest_file(directory, "CURRENT").empty() && (was_synced || !newest_file(directory, ".sst").empty()))
    return corrupt_store((directory / "CURRENT").string() + " is missing");
  if (was_synced && newest_file(directory, ".log").empty())
    return corrupt_store("Missing WAL: there is no " + (directory / "*.log").string());
  return {};
}

std::filesystem::path active_wal(const std::filesystem::path& directory) {
  return directory / newest_file(directory, ".log");
}

failure explain_unopened_store(const std::filesystem::path& directory, const failure& why) {
  // Only its complaints about a WAL's records name no file.
  const auto name = file_named_in(why.log_text);
  const auto file = name.empty() ? active_wal(directory) : directory / name;
  auto explained = corrupt_store(store_damage_text(file.string(), why.log_text));
  explained.reason = failure_reason::store_damaged;
  return explained;
}

void report_store_damage(damage_registry& registry, const std::filesystem::path& directory, const failure& why) {
  if (!is_file_damage(why)) return;
  const auto name = file_named_in(why.log_text);
  const auto file = name.empty() ? name : (directory / name).string();
  if (registry.report({.kind = damage_kind::store, .file = file, .detail = why.log_text}))
    log_event(log_level::error, "store", "the store is damaged",
              {{"file", (directory / name).string()}, {"why", why.log_text}, {"runbook", store_runbook}});
}

std::string known_store_damage(const damage_registry& registry) {
  for (const auto& report : registry.list())
    if (report.kind == damage_kind::store && !report.tenant) return store_damage_text(report.file, report.detail);
  return {};
}

}  // namespace waggle
