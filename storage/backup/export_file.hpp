#pragma once
// One file of an export: written in pieces, synced, and read back in pieces. Everything blocks; one thread at a time.
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "storage/backup/backup_file.hpp"

namespace waggle {

class export_file {
 public:
  /// `level`: of gzip; 0 writes what it gets.
  static result<std::unique_ptr<export_file>> create(const std::filesystem::path& directory, std::string name, int level = 0);

  const std::string& name() const { return name_; }
  /// Known when it is finished.
  const file_facts& facts() const { return facts_; }
  packed_output& out() { return *out_; }
  /// What comes next; `flush` writes it once there is enough.
  std::string text;
  result<void> flush();
  /// It is on the disk.
  result<void> finish();
  /// Reads some megabytes of it again. False: all of it is as it was written.
  result<bool> check_more();

 private:
  export_file(std::filesystem::path path, std::string name, std::unique_ptr<packed_output> out)
      : path_(std::move(path)), name_(std::move(name)), out_(std::move(out)) {}

  const std::filesystem::path path_;
  const std::string name_;
  std::unique_ptr<packed_output> out_;
  file_facts facts_;
  std::optional<file_input> again_;
  sha256_stream read_;
  std::uint64_t read_bytes_ = 0;
  bool whole_ = false;
};

}  // namespace waggle
