#pragma once
// Questions about rows, for shards in other groups (ADR 0046): each is asked for its best, and of those the best are taken. The answer is that of shards
// that are here; BM25 first adds up the shards' statistics. Threads as `shard_line` says; all that ask throw `shards_failed`.
#include "base/codec.hpp"
#include "storage/shard/shard_view.hpp"
#include "storage/shard_line.hpp"

namespace waggle::scatter {

search_hits search(const shard_line& line, const vector_query& query);
text_statistics statistics(const shard_line& line, std::string_view text);
search_hits search_text(const shard_line& line, const text_query& query);
search_hits search_sparse(const shard_line& line, const sparse_vector& query, std::size_t limit, const filter* accept);
/// As in space_search.hpp.
text_statistics sparse_statistics(const shard_line& line, const vector_query& query);
std::size_t count(const shard_line& line, const filter* accept);
std::vector<found_row> matching(const shard_line& line, const filter* accept, std::size_t limit, std::string_view after_id, bool vectors);
file_figures files(const shard_line& line);

/// The other end of the line, for `shard_topic::rows`. CPU work. BAD_REQUEST; PAYLOAD_TOO_LARGE if the rows take more than `bytes_max`.
result<std::string> answer(shard_view::views shards, std::string_view question, std::size_t bytes_max = SIZE_MAX);

// For front ends that have questions of their own:
/// Asks all shards, and calls `take(byte_reader&)` with each answer, all of which it has to read.
template <class Take>
void gather(const shard_line& line, shard_topic topic, const std::string& question, Take take) {
  const auto answers = line.ask_all(topic, question);
  if (!answers) throw shards_failed{answers.error()};
  for (const auto& one : *answers) {
    byte_reader r(one);
    take(r);
    if (!r.done()) throw shards_failed{failure::internal("a shard's answer can't be read")};
  }
}
void write_filter(byte_writer& w, const filter* accept);
filter read_filter(byte_reader& r);
/// `vector`: with the numbers of its vectors, which are in memory.
void write_row(byte_writer& w, const row_fields& row, bool vector);
/// Weighs rows before `write_row` copies them.
template <class Found>
result<void> rows_fit(const std::vector<Found>& rows, bool vectors, std::size_t bytes_max) {
  std::size_t bytes = 0;
  for (const auto& one : rows)
    bytes += one.row.id.size() + one.row.payload.size() + (vectors ? one.row.vector.size_bytes() + one.row.vectors.named_bytes() : 0) + 8 * one.row.sparse.values.size();
  if (bytes <= bytes_max) return {};
  return failure(ec::payload_too_large, "A shard's part of the answer is larger than " + std::to_string(bytes_max >> 20) + " MiB; ask for fewer points");
}
found_row read_row(byte_reader& r);
void write_optional(byte_writer& w, const std::optional<float>& value);
std::optional<float> read_optional(byte_reader& r);

}  // namespace waggle::scatter
