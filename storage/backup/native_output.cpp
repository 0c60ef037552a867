#include "storage/backup/native_output.hpp"

namespace waggle {
namespace {
constexpr std::size_t frame_bytes = 256u << 10;  ///< from then on it is closed

void append(byte_writer& w, const merkle_root::hash& root) { w.raw({reinterpret_cast<const char*>(root.data()), root.size()}); }
}  // namespace

result<void> native_output::put(native::frame_kind kind, const std::string& content) {
  if (watch_.stopped()) return failure(ec::shutting_down);
  if (kind != native::frame_kind::entries) (kind == native::frame_kind::graph ? graphs_ : parts_).add(merkle_root::of_leaf(content));
  return out_(native::pack_frame(kind, content));
}

result<void> native_output::begin(std::uint32_t version, const std::string& about) {
  if (auto written = out_(native::header(version)); !written) return written;
  return put(native::frame_kind::about, about);
}

result<void> native_output::add(const point& p) {
  const auto at = page_.size();
  native::append_point(page_, p);
  ++live_;
  return take_entry(at);
}

result<void> native_output::add_gone(std::string_view id) {
  const auto at = page_.size();
  native::append_gone(page_, id);
  return take_entry(at);
}

result<void> native_output::add_graph(const native::graph_piece& piece) {
  if (auto written = put_page(); !written) return written;
  std::string content;
  byte_writer w(content);
  w.fixed(piece.shard.value);
  w.raw(piece.bytes);
  watch_.give_way();
  watch_.did(0, content.size());
  return put(native::frame_kind::graph, content);
}

result<void> native_output::take_entry(std::size_t at) {
  root_.add(merkle_root::of_leaf(byte_reader(std::string_view(page_).substr(at)).text()));
  if (root_.leaves() % 16 == 0) watch_.give_way();
  return page_.size() < frame_bytes ? result<void>() : put_page();
}

result<void> native_output::put_page() {
  if (page_.empty()) return {};
  auto written = put(native::frame_kind::entries, page_);
  watch_.did(2 * (live_ - told_), page_.size());
  told_ = live_;
  page_.clear();
  return written;
}

result<void> native_output::end_collection(std::uint64_t points) {
  if (auto written = put_page(); !written) return written;
  std::string content;
  byte_writer w(content);
  w.fixed(root_.leaves());
  append(w, root_.take());
  if (graphs_.leaves() > 0) append(w, graphs_.take());
  ++collections_;
  auto written = put(native::frame_kind::collection_end, content);
  watch_.did(points > told_ ? 2 * (points - told_) : 0);
  told_ = live_ = 0;
  return written;
}

result<void> native_output::end() {
  std::string content;
  byte_writer w(content);
  w.fixed(collections_);
  append(w, parts_.take());
  return put(native::frame_kind::end, content);
}

}  // namespace waggle
