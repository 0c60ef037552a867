#pragma once
// Cuts a text into points, and puts its stored chunks together again. Pure; any thread.
//
// Neighbouring chunks overlap by the longest end of the first that begins the second. In a text that repeats itself
// this can be too much, so a chunk may carry `overlap_bytes`: a bound on the overlap from that chunk on.
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/apply/point_record.hpp"

namespace waggle::ops {

struct text_options {
  bool auto_chunk = true;
  std::size_t chunk_size = 2048;
  std::size_t chunk_overlap = 256;
};

/// One text of a request: what to store, before it is embedded.
struct text_item : text_options {
  std::string id;  ///< the client's, or a fresh UUIDv4
  bool given_id = false;
  bool integer_id = false;
  std::string text;
  std::string metadata;  ///< compact JSON object or ""
  std::string file_path = "text_input";
  std::int64_t expires_ms = 0;  ///< of each of its points
  bool chunked = false;
  std::vector<point> points;  ///< filled by `cut_text`; their vectors come from the embedding provider
};

/// Fills `item.points`, one per chunk, and `item.chunked`. Each chunk has all of the metadata, so they may take far
/// more than the request did: they take that from `room`, in bytes, or are refused with payload_too_large before any is
/// made.
result<void> cut_text(text_item& item, std::size_t payload_bytes_max, std::size_t& room);

/// About how many bytes of points `cut_text` would make, without reading the text.
std::size_t estimated_chunk_bytes(const text_item& item);

/// The `overlap_bytes` that each chunk needs, if any. `chunks` are views into one text.
std::vector<std::optional<std::size_t>> overlap_bounds(std::span<const std::string_view> chunks);

/// The text as one point: its whole content, the metadata and expiry of the first chunk, the mean of the vectors and
/// the newest version. `chunks` are in order and not empty.
point_record join_chunks(const std::string& id, std::span<const point_record> chunks);

/// `payload` with the content and position that the chunk has in `stored`, and its `file_path` unless one is given.
std::string with_chunk_members(std::string_view stored, std::string_view payload);

/// `payload` with `text` as its content.
result<std::string> with_content(std::string_view payload, std::string_view text, std::size_t payload_max);

}  // namespace waggle::ops
