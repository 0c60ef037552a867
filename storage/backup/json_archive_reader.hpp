#pragma once
// Reads a backup of JSON, gzip or plain, of this program, of Vectorizer 3.x or of somebody who means harm. Blocking; one thread at a time.
#include <set>

#include "base/limits.hpp"
#include "storage/backup/archive_reader.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/compression/zlib_codec.hpp"

namespace waggle {

class json_archive_reader final : public archive_reader {
 public:
  static result<std::unique_ptr<archive_reader>> open(file_input in, bounds limits);
  result<archive_part> next() override;

 private:
  enum class place : std::uint8_t { before, between, members, points, behind };
  json_archive_reader(file_input in, bounds limits);
  /// Patches may have made what is saved here longer than what is taken from clients.
  std::size_t payload_max() const { return limits_.foreign ? limits_.payload_bytes_max : limits::log_entry_bytes_max; }
  result<bool> unpack(std::string& to);
  result<std::string> key();
  result<json_value> parsed();
  /// Up to the collections, or to the end when there are none left.
  result<void> read_top();
  result<void> read_rest_of_top();
  result<void> read_collection_member();
  result<void> read_info();
  result<void> read_points(archive_part& part);
  result<point> read_one_point();
  result<archived_collection> finish_collection();

  file_input in_;
  const bounds limits_;
  json_pieces text_;
  json_parser parser_;
  body_inflater inflater_;
  bool packed_ = false;
  std::uint64_t read_bytes_ = 0, unpacked_bytes_ = 0;
  std::size_t kept_bytes_ = 0;
  place at_ = place::before;
  bool had_collections_ = false;
  std::set<std::string> names_;
  // Of the collection that is being read:
  struct head {
    std::string name, metric, config, sha256;
    std::optional<std::uint64_t> dimension, said_points;
    std::optional<std::size_t> seen_dimension;
    bool some_lack_vector = false;
    std::uint64_t points = 0, bytes = 0;
  };
  head now_;
  content_digest digest_;
};

}  // namespace waggle
