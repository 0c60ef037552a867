#pragma once
// The names of the archive's objects, which say all that a restore or the collector must know without reading them
// (docs/internals/formats/archive.md). They are relative to the archive's root. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

#include "storage/apply/archive_stream.hpp"

namespace waggle {

inline constexpr std::string_view owners_folder = "owner/", stream_keys_folder = "streams/",
                                  checkpoints_folder = "checkpoints/", batches_folder = "log/", audit_folder = "audit/";
/// The names of annexes' streams begin so.
inline constexpr std::string_view annex_stream_prefix = "annex-";

/// A stream between two erasures. It has one key.
struct stream_name {
  archive_stream stream;
  std::uint64_t generation = 0;
  auto operator<=>(const stream_name&) const = default;

  std::string text() const;
  static std::optional<stream_name> parse(std::string_view text);
  std::string key_object() const { return std::string(stream_keys_folder) + text(); }
  std::string checkpoints_prefix() const { return std::string(checkpoints_folder) + text() + "/"; }
};

/// A stream at one moment: as a whole, or as its changes since the state `parent` of the same timeline.
struct archived_state {
  std::uint64_t timeline = 0;
  std::uint64_t sequence = 0;  ///< above its parent's
  std::uint64_t parent = 0;    ///< 0: it is a base
  std::int64_t time_ms = 0;
  auto operator<=>(const archived_state&) const = default;
};

/// A piece of a state. It is an object of its own or a part of a batch, and is sealed under this name either way.
struct chunk_name {
  stream_name stream;
  archived_state state;
  std::uint64_t number = 0;
  bool is_last = true;

  std::string text() const;
  static std::optional<chunk_name> parse(std::string_view text);
};

/// The small changes of one group's streams. The newest batch sorts first.
struct batch_name {
  std::uint64_t timeline = 0;
  group_id group = {};
  std::uint64_t sequence = 0;
  std::int64_t time_ms = 0;
  /// The first batch with a part that no checkpoint has replaced. 0: as the batch before says.
  std::uint64_t oldest = 0;
  std::uint64_t header_bytes = 0;

  std::string text() const;
  static std::optional<batch_name> parse(std::string_view text);
  static std::string prefix(std::uint64_t timeline);
  static std::string prefix(std::uint64_t timeline, group_id group);
};

/// Lines of a node's audit log.
struct audit_piece_name {
  std::string day = {};      ///< of the file, as 2026-11-21
  std::string log = {};      ///< random, for one node on one timeline
  std::uint64_t offset = 0;  ///< in the file

  std::string text() const;
  static std::optional<audit_piece_name> parse(std::string_view text);
};

/// The newest epoch sorts first.
std::string owner_object_name(std::uint64_t epoch);
std::optional<std::uint64_t> epoch_of_owner_object(std::string_view name);

}  // namespace waggle
