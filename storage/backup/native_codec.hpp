#pragma once
// The bytes of a native backup, `.wgb` (docs/internals/formats/backup.md): its header, its frames, and the entries in them, which are points as
// they are now, or ids that are gone. Pure; any thread. What does not hold: INVALID_BACKUP.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/codec.hpp"
#include "base/error.hpp"
#include "storage/types.hpp"

namespace waggle::native {

inline constexpr std::string_view magic = "WGLBAK\r\n";
inline constexpr std::uint32_t first_version = 1, version_with_graphs = 2, version_with_vectors = 3, version_with_documents = 4;
inline constexpr std::size_t header_bytes = 16;
std::string header(std::uint32_t version);
/// The file says that it is a native backup: whatever is wrong with it is said by its reader.
inline bool is_native(std::string_view first_bytes) { return first_bytes.starts_with(magic); }
/// Its version.
result<std::uint32_t> read_header(std::string_view bytes);

enum class frame_kind : std::uint32_t { about = 1, collection = 2, entries = 3, collection_end = 4, end = 5, graph = 6 };
/// kind · size of what is packed · size unpacked: enough to know where the next frame begins.
inline constexpr std::size_t frame_head_bytes = 12;
/// Beside what is packed.
inline constexpr std::size_t frame_extra_bytes = frame_head_bytes + 4;
struct frame_head {
  frame_kind kind;
  std::uint32_t packed_bytes = 0, bytes = 0;
  std::uint64_t whole() const { return std::uint64_t{packed_bytes} + frame_extra_bytes; }
};
std::string pack_frame(frame_kind kind, std::string_view content);
/// By its first bytes, unchecked but for a kind that there is.
result<frame_head> read_frame_head(std::string_view bytes);
/// What is in a whole frame.
result<std::string> unpack_frame(std::string_view frame, std::size_t bytes_max);

/// What a frame of kind `graph` has.
struct graph_piece {
  shard_id shard;
  std::string bytes;  ///< storage/segment/carried_graph.hpp
};

/// One of a collection's entries, as a view of its frame.
struct entry {
  std::string_view bytes;  ///< all of it, without its size
  std::string_view id;
  bool gone = false;  ///< the point was deleted; nothing else is there
  std::int64_t expires_ms = 0;
};
void append_point(std::string& out, const point& p);
void append_gone(std::string& out, std::string_view id);
/// False when it is none.
bool read_entry(byte_reader& from, entry& out);
/// `foreign`: whoever wrote it may mean harm, so payloads are looked at, too.
result<point> read_point(const entry& from, std::uint32_t dimension, bool foreign, std::size_t payload_bytes_max);

}  // namespace waggle::native
