#pragma once
// Writes the frames of a native backup (docs/internals/formats/backup.md) in their order. Memory is bounded by one of them. Blocking; one thread.
//
//   begin ─▶ (begin_collection ─▶ add… ─▶ add_graph… ─▶ end_collection)… ─▶ end
#include <functional>

#include "storage/backup/backup_file.hpp"
#include "storage/backup/native_codec.hpp"
#include "storage/backup/native_merkle.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

class native_output {
 public:
  /// Both outlive it. SHUTTING_DOWN once `watch` says so; it hears of each point twice, as of one that is written as JSON.
  native_output(packed_output& out, const work_watch& watch)
      : native_output([&out](std::string_view bytes) { return out.write(bytes); }, watch) {}
  /// The same for bytes that go into no file.
  using sink = std::function<result<void>(std::string_view)>;
  native_output(sink out, const work_watch& watch) : out_(std::move(out)), watch_(watch) {}

  /// `about`, `head`: JSON.
  result<void> begin(std::uint32_t version, const std::string& about);
  result<void> begin_collection(const std::string& head) { return put(native::frame_kind::collection, head); }
  /// By id.
  result<void> add(const point& p);
  result<void> add_gone(std::string_view id);
  result<void> add_graph(const native::graph_piece& piece);
  std::uint64_t entries() const { return root_.leaves(); }  ///< of the collection so far
  /// `points`: how many it has, also those that need not be here.
  result<void> end_collection(std::uint64_t points);
  result<void> end();

 private:
  result<void> put(native::frame_kind kind, const std::string& content);
  result<void> take_entry(std::size_t at);
  result<void> put_page();

  const sink out_;
  const work_watch& watch_;
  std::string page_;
  merkle_root root_;   ///< of the collection's entries
  merkle_root graphs_;  ///< of its frames with graphs
  merkle_root parts_;  ///< of all frames with neither
  std::uint64_t collections_ = 0;
  std::uint64_t live_ = 0;  ///< points of the collection that were written
  std::uint64_t told_ = 0;  ///< and that `watch_` has heard of
};

}  // namespace waggle
