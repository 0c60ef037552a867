#include "net/vectorizer/hits.hpp"

#include <utility>

#include "base/time_slice.hpp"
#include "net/rest/search_responses.hpp"
#include "net/rest/shapes.hpp"

namespace waggle::vectorizer {

void search_response::begin_hit(const ops::scored_point& hit, bool content_required) {
  end_slice_if_over();
  out_.begin_object().member("id", hit.row.id).member("score", hit.score);
  const auto payload = payloads_.parse(rest::payload_json(hit));
  const auto content = payload ? (*payload)["content"] : json_value();
  if (content.is_string() || content_required) out_.member("content", content.is_string() ? content.as_string() : "");
  out_.member_raw("metadata", rest::payload_json(hit));
}

/// Vectorizer sends `payload`, which Go reads. Rust reads only `content` and `metadata`.
result<void> search_response::write_points(const ops::scored_points& found, const collection_config& config) {
  rest::answer_size size;
  for (const auto& hit : found) size.add_row(hit.row.id.size() + 2 * hit.row.payload.size(), config.dimension);
  if (auto room = size.reserve(scope_, text_); !room) return room;
  out_.begin_array();
  for (const auto& hit : found) {
    begin_hit(hit, false);
    const auto hashes = rest::hashes_for_sdks(hit.row.vector, hit.row.payload, config);
    out_.member_raw("payload", rest::payload_json(hit))
        .member("vector", hashes.empty() ? std::span<const float>(hit.row.vector) : std::span<const float>(hashes))
        .end_object();
    if (auto fits = rest::answer_fits(scope_, text_.size()); !fits) return fits;
  }
  out_.end_array();
  return {};
}

result<void> search_response::write_texts(const ops::collection_hits& found) {
  rest::answer_size size;
  for (const auto& one : found) size.add_row(one.hit.row.id.size() + one.hit.row.payload.size(), 0);
  if (auto room = size.reserve(scope_, text_); !room) return room;
  out_.key("results").begin_array();
  for (const auto& one : found) {
    begin_hit(one.hit, true);
    out_.member("collection", one.collection).member("query_used", one.query_used).end_object();
    if (auto fits = rest::answer_fits(scope_, text_.size()); !fits) return fits;
  }
  out_.end_array().member("total_results", found.size());
  return {};
}

std::string search_response::finish() {
  out_.end_object();
  return std::move(text_);
}

}  // namespace waggle::vectorizer
