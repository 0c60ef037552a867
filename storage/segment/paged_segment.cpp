// The parts of `segment` that concern paged files (ADR 0122), and cold ones (ADR 0141).
#include <algorithm>
#include <utility>

#include "storage/segment/index_file.hpp"
#include "storage/segment/paged_sections.hpp"
#include "storage/segment/row_checksums.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/stored_index.hpp"

namespace waggle {

result<void> segment::take_stored_index(byte_reader& indexes) {
  if (!graph_) return {};
  auto index = read_stored_index(indexes, *graph_, vectors_, layout_.find(section::product_codes));
  if (!index) return index.error();
  vectors_as_ = index->vectors_as;
  codes_ = std::move(index->codes);
  vectors_.codes = codes_.get();
  graph_->packed = &packed_.emplace(std::move(*index->links));
  checked_ = std::make_shared<const checked_graph>(*graph_, vectors_, std::move(index->duplicates),
                                                   std::move(index->calibration));
  return {};
}

void segment::take_saved_graph(const saved_graph& saved) {
  if (!graph_) return;
  // A search by rough codes is wider than its `ef` says, and the calibration relies on that.
  const auto widened = [&saved](std::size_t ef) { return ef == checked_graph::must_scan ? ef : ef * saved.reach; };
  auto found = saved.calibration;
  if (saved.reach > 1) found.like_rows.ef = widened(std::max<std::size_t>(found.like_rows.ef, hnsw_params{}.ef_search));
  for (auto& one : found.distant) one.ef = widened(one.ef);
  graph_->reader = paged_.get();
  checked_ = std::make_shared<const checked_graph>(*graph_, vectors_, saved.duplicates, std::move(found));
}

row_fields segment::partial_row(std::size_t number, row_parts parts) const {
  auto fields = unread_row(number);
  if (!paged_) return fields;
  fields.vectors_unread = true;
  if (parts != row_parts::keys) paged_->read_payload(fields);
  if (parts == row_parts::all) paged_->read_vectors(fields);
  return fields;
}

std::span<const float> segment::read_floats(std::span<const float> unread, std::vector<float>& buffer) const {
  return paged_ ? paged_->read_floats(unread, buffer) : unread;
}

std::string_view segment::indexed_payload(std::size_t number) const {
  static thread_local std::string buffer;
  if (paged_) return paged_->read_padded(unread_row(number).payload, buffer);
  checksums_->note_index_read();
  return unread_row(number).payload;
}

std::uint64_t segment::paged_bytes() const { return whole_ != nullptr ? 0 : paged_->bytes(); }

}  // namespace waggle
