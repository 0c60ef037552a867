#pragma once
// Gives access to intact backup files and incremental chains. A missing or damaged file is fetched from another node or
// the bucket. Coroutines; any worker's.
#include "actors/backup/backup_catalog.hpp"
#include "storage/backup/native_writer.hpp"

namespace waggle {

class backup_files {
 public:
  backup_files(backup_context& with, backup_catalog& catalog) : with_(with), catalog_(catalog) {}

  /// Checked against its checksum, now or a moment ago; brought here from another node if need be. `stop`: nobody needs
  /// it any more; null: somebody does until the node stops.
  backup_reply<void> have_whole(backup_record backup, const std::atomic<bool>* stop = nullptr);
  /// Whoever needs its file next reads all of it, however lately somebody has: a file rots without a new time.
  void doubt(const backup_record& backup);
  /// Bytes of the file, which was found to be whole. BACKUP_CORRUPT.
  backup_reply<std::string> read(backup_record backup, std::uint64_t offset, std::size_t length);
  backup_reply<backup_verdict> verify(backup_record backup);
  boost::asio::awaitable<void> have_two(backup_record backup);

  // Incremental backups and what they add to: native_chain.cpp.
  struct files {
    std::vector<std::filesystem::path> paths;  ///< the newest first
    std::uint64_t bytes = 0;                   ///< of all
  };
  /// Its file and those of all that it adds to, each checked just now.
  backup_reply<files> whole_chain(backup_record backup, const std::atomic<bool>* stop = nullptr);
  /// What the new backup adds to, which it then says; null: it is to have everything.
  backup_reply<std::shared_ptr<const native_base>> base_of(backup_record& about, const backup_kind& kind);
  /// The part that was uploaded, and the files that it adds to. Says which kind of backup it is.
  backup_reply<files> files_of_upload(backup_record& about, const std::atomic<bool>& stop);

 private:
  boost::asio::awaitable<void> mark(backup_record backup, backup_status status);

  backup_context& with_;
  backup_catalog& catalog_;
  counter_cell& corrupt_ =
      with_.metrics.counter("waggle_backups_corrupt_total", "Backups whose file was found to be damaged");
  struct check {
    std::filesystem::file_time_type written;
    std::int64_t at_us = 0;
  };
  std::mutex lock_;
  std::map<std::string, check> checked_;  ///< files found whole, by id
};

}  // namespace waggle
