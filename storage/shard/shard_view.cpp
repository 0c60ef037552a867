// Questions about views other than searches: those are in vector_search.cpp, text_search.cpp, sparse_search.cpp.
#include "storage/shard/shard_view.hpp"

#include <algorithm>

#include "storage/shard/ranking.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle {
namespace {

using plain_views = std::span<const shard_view* const>;

std::vector<const shard_view*> plain(shard_view::views shards) {
  std::vector<const shard_view*> out;
  out.reserve(shards.size());
  for (const auto& view : shards) out.push_back(view.get());
  return out;
}

std::size_t count_rows(plain_views shards, const filter* accept) {
  std::size_t matched = 0;
  std::uint64_t asked = 0;
  const row_acceptor acceptor(accept, asked);
  if (acceptor.accepts_all()) {
    for (const auto* view : shards) matched += view->live_count();
    return matched;
  }
  for (const auto& part : parts_of(shards, accept))
    part.for_each_visible([&](std::uint32_t row) { matched += acceptor(part, row); });
  return matched;
}

std::vector<found_row> matching_rows(plain_views shards, const filter* accept, std::size_t limit,
                                     std::string_view after_id) {
  struct candidate {
    std::string_view id;
    const searched_part* part;
    std::uint32_t row;
    bool operator<(const candidate& other) const { return id < other.id; }
  };
  std::vector<candidate> first;  // greatest id on top
  std::uint64_t asked = 0;
  const row_acceptor acceptor(accept, asked);
  const auto parts = parts_of(shards, accept);
  for (const auto& part : parts) {
    if (limit == 0) break;
    part.for_each_visible([&](std::uint32_t row) {
      const candidate c{part.rows().row(row).id, &part, row};
      if (c.id <= after_id || (first.size() == limit && !(c < first.front())) || !acceptor(part, row)) return;
      if (first.size() == limit) {
        std::pop_heap(first.begin(), first.end());
        first.pop_back();
      }
      first.push_back(c);
      std::push_heap(first.begin(), first.end());
    });
  }
  std::sort(first.begin(), first.end());
  std::vector<found_row> out;
  out.reserve(first.size());
  for (const auto& c : first) {
    work_limit::check();
    out.push_back({c.part->part->rows, c.part->rows().row(c.row)});
  }
  return out;
}

}  // namespace

std::size_t shard_view::count(views shards, const filter* accept) {
  const auto* line = line_of(shards);
  return line ? scatter::count(*line, accept) : count_rows(plain(shards), accept);
}
std::size_t shard_view::count(const filter* accept) const {
  const shard_view* self = this;
  return count_rows({&self, 1}, accept);
}

std::vector<found_row> shard_view::matching(views shards, const filter* accept, std::size_t limit,
                                            std::string_view after_id, bool vectors) {
  const auto* line = line_of(shards);
  return line ? scatter::matching(*line, accept, limit, after_id, vectors) : matching_rows(plain(shards), accept, limit, after_id);
}
std::vector<found_row> shard_view::matching(const filter* accept, std::size_t limit, std::string_view after_id) const {
  const shard_view* self = this;
  return matching_rows({&self, 1}, accept, limit, after_id);
}

file_figures shard_view::files(views shards) {
  if (const auto* line = line_of(shards)) return scatter::files(*line);
  file_figures all;
  for (const auto& view : shards)
    for (const auto& part : view->parts()) {
      ++all.runs;
      const auto* file = part.rows->file();
      if (file) all.encodings |= std::uint64_t{1} << static_cast<unsigned>(file->vectors_as());
      if (!file || !file->graph()) continue;
      ++all.graphs;
      all.rows_in_graphs += part.live;
    }
  return all;
}

}  // namespace waggle
