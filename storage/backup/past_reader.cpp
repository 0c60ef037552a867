#include "storage/backup/past_reader.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/backup/native_codec.hpp"

namespace waggle {

result<archive_part> past_reader::next() {
  archive_part part;
  part.end = at_ == view_->collections().size();
  if (part.end) return part;
  const auto& now = view_->collections()[at_];
  if (only_ && std::ranges::count(*only_, now.record.config.name) == 0) {
    part.ended = finish_collection();
    return part;
  }
  if (now.record.spread && !now.line) {
    part.ended = finish_collection();
    part.ended->problem = "This distributed collection has no point-in-time recovery for that time, which is before the upgrade was finalized or has just left the window; choose a later one, or restore a backup";
    return part;
  }
  if (!points_) points_.emplace(*view_, now);
  std::string encoded;
  for (std::size_t bytes = 0; bytes < page_bytes && part.points.size() < page_points;) {
    const auto p = points_->next();
    if (!p) return p.error().code == ec::shutting_down ? p.error() : unreadable(now.record.config.name, p.error());
    if (!*p) {
      part.ended = finish_collection();
      break;
    }
    if (hash_) {
      encoded.clear();
      native::append_point(encoded, **p);
      root_.add(merkle_root::of_leaf(byte_reader(encoded).text()));
    }
    ++count_;
    bytes += logical_bytes(**p);
    bytes_ += logical_bytes(**p);
    part.points.push_back(**p);
  }
  return part;
}

archived_collection past_reader::finish_collection() {
  const auto& record = view_->collections()[at_++].record;
  archived_collection was;
  was.config = record.config;
  was.notes = record.notes;
  was.ttl_seconds = record.ttl_seconds;
  was.aliases = record.aliases;
  was.points = std::exchange(count_, 0);
  was.bytes = std::exchange(bytes_, 0);
  if (hash_) was.merkle_root = to_hex(root_.take());
  points_.reset();
  return was;
}

}  // namespace waggle
