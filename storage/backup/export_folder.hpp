#pragma once
// A tenant's collections as files that other programs read (docs/operations/tenants.md#export-a-tenant): a directory that
// appears when it is whole. Everything blocks; one thread at a time.
//
//   {export_dir}/{tenant}/{name}.part/ ─▶ docs.jsonl, … ─▶ read back ─▶ manifest.json, SHA256SUMS ─▶ {export_dir}/{tenant}/{name}/
#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/backup/copy_job.hpp"
#include "storage/backup/export_file.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

class export_folder {
 public:
  export_folder(const std::filesystem::path& exports, const copy_job& job);
  /// One path segment that can't lead elsewhere.
  static bool is_name(std::string_view text);
  /// What a crash has left of all exports below a directory.
  static void remove_unfinished(const std::filesystem::path& exports);

  const std::filesystem::path& path() const { return final_; }
  /// All of this job's files. CONFLICT: those of another one have the name.
  result<bool> is_there() const;
  /// Begins anew, whatever an earlier attempt has left. STORAGE_FULL, IO_ERROR, as all others.
  result<void> begin();
  /// The next collection, which outlives its writing. Its points come by `write_more`.
  result<void> open(const tenant_view& view, const viewed_collection& what);
  /// Collections as one file, written at once. SHUTTING_DOWN once `stop` says so.
  result<void> write_backup(const tenant_view& view, const std::vector<const viewed_collection*>& what, const std::atomic<bool>& stop);
  /// Some megabytes. False: what was opened is on the disk, and was read back.
  result<bool> write_more();
  /// All of it appears under its name.
  result<void> publish(std::int64_t now_ms);
  void discard();

 private:
  struct collection_writer {
    const viewed_collection& what;
    point_cursor points;
    std::uint64_t written = 0;
  };
  struct entry {
    collection_record record;
    std::uint64_t points = 0;
    std::vector<std::string> files;
  };
  result<void> has_room(std::uint64_t bytes) const;
  result<bool> write_points();
  std::string manifest(std::int64_t now_ms) const;
  /// At once, and without a look back.
  result<void> write_small(const std::string& name, std::string_view text);

  const std::filesystem::path final_, part_;
  const tenant_id tenant_;
  const std::string job_;
  const export_format format_;
  std::unique_ptr<collection_writer> now_;
  std::vector<std::unique_ptr<export_file>> open_;  ///< the lines first, and the vectors if they are apart
  std::vector<entry> collections_;
  struct finished_file {
    std::string name;
    file_facts facts;
  };
  std::vector<finished_file> files_;
};

}  // namespace waggle
