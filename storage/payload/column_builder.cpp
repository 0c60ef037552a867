#include "storage/payload/column_builder.hpp"

#include <utility>

#include "base/work_limit.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {

std::string id_bucket(std::string_view id) {
  constexpr std::size_t buckets = 65'536;
  const auto uuid = canonical_uuid(id);
  return "\"#" + std::to_string(std::hash<std::string_view>()(uuid ? std::string_view(*uuid) : id) % buckets) + '"';
}

column_builder::column_builder(column_key key, const indexed_rows& source, std::span<const column_block> merged,
                               std::uint32_t first, std::uint32_t end, std::size_t bytes_max)
    : key_(std::move(key)),
      source_(source),
      merged_(merged.begin(), merged.end()),
      first_(merged.empty() ? first : merged.front().first),
      end_(end),
      document_([this](std::uint32_t row) { return document(row); }),
      // An empty path reaches the document itself.
      collector_(key_.kind == column_kind::values ? key_.path : payload_path(), key_.words, end, document_, bytes_max) {
  collector_.start_at(first);
}

value_collector::state column_builder::resume(std::chrono::steady_clock::time_point until, std::size_t text_max,
                                              bool for_request) {
  for_request_ = for_request;
  if (!stored_.empty()) collector_.restore(std::exchange(stored_, {}));
  while (saved_ && next_chunk_ < saved_->chunks()) {
    work_limit::check();
    if (!saved_->restore(next_chunk_, collector_)) {
      collector_.cancel_restore();
      saved_.reset();
    }
    ++next_chunk_;
    if (std::chrono::steady_clock::now() >= until) return value_collector::state::going_on;
  }
  if (const auto restored = std::exchange(saved_, nullptr)) restored->finish(collector_);
  for (; next_merged_ < merged_.size(); ++next_merged_) {
    work_limit::check();
    collector_.add_column(*merged_[next_merged_].values);
  }
  return collector_.go_on(until, text_max);
}

column_block column_builder::take() { return {first_, end_, std::make_shared<const value_column>(collector_.take())}; }

std::string_view column_builder::document(std::uint32_t row) {
  if (key_.kind == column_kind::id_buckets) {
    count_rows_read(1);
    derived_ = id_bucket(source_.id(row));
  } else {
    const auto payload = source_.payload(row);
    if (for_request_ && !payload.empty()) count_payloads_parsed(1);
    if (key_.kind == column_kind::values) return payload;
    thread_local json_parser parser;
    const auto parsed = payload.empty() ? parser.parse("{}") : parser.parse_padded(payload);
    if (!parsed) return payload;  // the collector gives up on it
    derived_.clear();
    append_shapes(*parsed);
  }
  const auto size = derived_.size();
  return std::string_view(derived_.append(json_parser::padding, ' ')).substr(0, size);
}

void column_builder::append_shapes(const json_value& payload) {
  const auto add = [this](std::string_view shape) { derived_.append(derived_.empty() ? "[" : ",").append(shape); };
  key_.path.any(payload, [&](const json_value& value) {
    add(value.is_array() ? std::to_string(value.size()) : value.is_null() ? "0" : "1");
    if (any_element(value, [](const json_value& one) { return one.is_null(); }))
      add(value.is_null() ? shape_null : shape_null_in_array);
    return false;
  });
  if (derived_.empty()) add("0");
  derived_ += ']';
}

}  // namespace waggle
