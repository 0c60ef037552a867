#include "cluster/control/identity_copies.hpp"

#include <array>
#include <fstream>
#include <mutex>
#include <optional>
#include <sstream>
#include <string>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "cluster/control/peer_card.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {

constexpr std::string_view identity_card = "peer.json", identity_secret = "jwt_secret.key";
constexpr std::array<std::string_view, 3> identity_files = {identity_card, "cluster_id", identity_secret};
constexpr std::uint8_t identity_copy_version = 1;

struct identity_file {
  std::int64_t modified = 0;
  std::string contents;  ///< empty if it cannot be read
  bool operator==(const identity_file&) const = default;
};

std::filesystem::path identity_copy_path(std::filesystem::path file) { return file += ".copy"; }

identity_file read_identity_file(const std::filesystem::path& path) {
  std::error_code missing;
  std::ostringstream contents;
  contents << std::ifstream(path, std::ios::binary).rdbuf();
  return {std::filesystem::last_write_time(path, missing).time_since_epoch().count(), std::move(contents).str()};
}

std::string encode_identity_copy(const identity_file& file) {
  std::string bytes;
  byte_writer out(bytes);
  out.fixed(identity_copy_version);
  out.fixed(file.modified);
  out.text(file.contents);
  out.fixed(crc32c(bytes));
  return bytes;
}

std::optional<identity_file> read_identity_copy(const std::filesystem::path& of) {
  const auto bytes = read_identity_file(identity_copy_path(of)).contents;
  byte_reader in(bytes);
  if (in.fixed<std::uint8_t>() != identity_copy_version) return std::nullopt;
  identity_file copy{in.fixed<std::int64_t>(), std::string(in.text())};
  if (encode_identity_copy(copy) != bytes) return std::nullopt;
  return copy;
}

/// An operator may replace a leaked secret, and on a single node delete it. That must never be undone.
bool is_rotated_secret(const std::filesystem::path& path, const identity_file& found, const identity_file& copy) {
  constexpr std::size_t shortest_secret = 32;
  if (path.filename() != identity_secret || found.modified == copy.modified) return false;
  std::error_code ignored;
  return found.contents.size() >= shortest_secret ||
         !std::filesystem::exists(path.parent_path() / identity_card, ignored);
}

}  // namespace

result<void> restore_identity_files(const std::filesystem::path& node_directory) {
  for (const auto name : identity_files) {
    const auto path = node_directory / name;
    const auto found = read_identity_file(path);
    const auto copy = read_identity_copy(path);
    if (!copy || copy->contents == found.contents || is_rotated_secret(path, found, *copy)) continue;
    if (auto written = write_file(path, copy->contents); !written) return written;
    log_event(log_level::warn, "node", "a damaged or missing file was restored from its copy",
              {{"file", path.string()}});
  }
  return {};
}

void copy_identity_files(const std::filesystem::path& node_directory) {
  if (const auto guard = guard_of(node_directory))
    if (const auto kept = guard->keys->keep_copies(); !kept)
      log_event(log_level::warn, "node", "a file's copy cannot be written", {{"why", kept.error().log_text}});
  for (const auto name : identity_files) {
    const auto path = node_directory / name;
    const auto found = read_identity_file(path);
    if (found.contents.empty()) {
      drop_identity_copy(path);
    } else if (read_identity_copy(path) != found &&
               !write_file(identity_copy_path(path), encode_identity_copy(found))) {
      log_event(log_level::warn, "node", "a file's copy cannot be written", {{"file", path.string()}});
    }
  }
}

void drop_identity_copy(const std::filesystem::path& file) {
  std::error_code ignored;
  std::filesystem::remove(identity_copy_path(file), ignored);
}

}  // namespace waggle
