#pragma once
// The contract's shared JSON shapes: C (collection), V (vector), BR (rest.md §1). Pure; any thread.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/operations/write_request.hpp"
#include "actors/operations/write_support.hpp"
#include "base/text_out.hpp"

namespace waggle::rest {

/// "cosine" | "euclidean" | "dot_product".
std::string_view similarity_name(metric m);

/// What a number of a vector takes in the codes that searches go by: 32 for floats.
std::uint32_t bits_of(const collection_config& config);

/// An RFC 3339 member; null when `unix_ms` is 0 = not known.
void write_time(json_writer& w, std::string_view name, std::int64_t unix_ms);
/// Writes the members of C into the open object.
void write_collection_members(json_writer& w, const collection_summary& c);
void write_collection(json_writer& w, const collection_summary& c);

/// V. `version` is the point's sequence number. `hashes`, if there are any, are shown as `data`.
void write_vector(json_writer& w, const point_record& p, const collection_config& collection, const std::vector<std::string>& chunk_ids = {},
                  std::span<const float> hashes = {});
/// What Vectorizer's SDKs get for a text that is stored without a vector; empty for any other point.
std::vector<float> hashes_for_sdks(std::span<const float> stored, std::string_view payload, const collection_config& collection);
/// The member `created_collection`, if the write has created one.
void write_created(json_writer& w, const ops::write_result& done);

inline constexpr std::size_t response_bytes_max = 256u << 20;
/// PAYLOAD_TOO_LARGE beyond `response_bytes_max`.
result<void> answer_fits(std::size_t bytes);
/// The same, and reserves the memory.
result<void> answer_fits(call_context& scope, std::size_t bytes);

/// The size of rows as JSON, before they are written. A number's length is not known, so there are two figures.
struct answer_size {
  std::size_t least = 0, likely = 0;
  void add_row(std::size_t text_bytes, std::size_t numbers) {
    least += text_bytes + 2 * numbers;
    likely += text_bytes + 13 * numbers + 160;
  }
  /// Makes room for the rows at the end of `out`. Errors: as `answer_fits`.
  result<void> reserve(call_context& scope, std::string& out) const;
};

/// BR. `done_member`: inserted, updated or deleted. `id_member` names each item's id.
std::string write_batch(call_context& scope, const ops::write_result& a, std::string_view collection, std::string_view operation, std::string_view done_member,
                        std::int64_t duration_ms, std::string_view id_member = "id");

}  // namespace waggle::rest
