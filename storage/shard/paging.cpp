#include "storage/shard/paging.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <chrono>
#include <unordered_set>

#include "base/limits.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/recall_sampler.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/space_search.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {
namespace {

constexpr std::size_t second_depth_min = 100, depth_growth = 4;

/// How a query was first searched. It fits one atomic word, so searches share the table without a lock.
struct first_search {
  static constexpr unsigned tag_bits = 26, limit_bits = 15, minute_bits = 10;
  std::uint64_t tag : tag_bits;
  std::uint64_t limit : limit_bits;  ///< 0: the slot is empty
  std::uint64_t automatic_ef : 13;
  std::uint64_t minute : minute_bits;  ///< of that search, or of the latest page after it
};
static_assert(limits::ef_search_max < 1U << 13);

constexpr std::uint64_t bit_mask(unsigned bits) { return (std::uint64_t{1} << bits) - 1; }

/// The collection, if a search of it may be approximate.
std::optional<shard_key> approximate_collection(shard_view::views shards) {
  if (const auto* line = shard_view::line_of(shards)) return line->collection();
  for (const auto& view : shards) {
    for (const auto& part : view->parts()) {
      if (const auto* file = part.rows->file(); file && file->graph()) return file->header().key;
    }
  }
  return std::nullopt;
}

std::uint64_t query_hash(const shard_key& key, const vector_query& query) {
  const std::hash<std::string_view> bytes;
  std::uint64_t hash = bytes({reinterpret_cast<const char*>(query.vector.data()), query.vector.size_bytes()});
  const std::uint64_t filter_hash = bytes(query.accept ? query.accept->text() : std::string_view());
  for (const auto part : {std::hash<tenant_id>()(key.owner), key.collection.value, filter_hash, query.ef}) {
    hash = finish_hash(hash ^ part);
  }
  return hash;
}

/// Looks the query up, and records this search as its first if there is none.
first_search first_search_of(const shard_key& key, const shard_view& view, const vector_query& query,
                             page_depth depth) {
  static std::array<std::atomic<std::uint64_t>, 1U << 16> table;
  const auto own_limit = depth == page_depth::own ? finish_hash(query.limit) : 0;
  const auto hash = finish_hash(query_hash(key, query) ^ own_limit ^ (view.choice() ? 0 : view.ef_search()));
  const auto tag = hash >> (64 - first_search::tag_bits);
  const auto minute =
      static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch() / std::chrono::minutes(1));
  auto& slot = table[hash % table.size()];
  for (auto seen = slot.load(std::memory_order_relaxed);;) {
    auto first = std::bit_cast<first_search>(seen);
    // Only a first page starts over, so a slow reader keeps its sequence.
    const bool expired = query.offset == 0 && ((minute - first.minute) & bit_mask(first_search::minute_bits)) > 1;
    if (first.limit == 0 || first.tag != tag || expired) {
      first.tag = tag;
      first.limit = std::min(query.limit, bit_mask(first_search::limit_bits));
      first.automatic_ef = view.choice() ? view.ef_search() : 0;
    } else if (query.offset == 0) {
      return first;
    }
    first.minute = minute & bit_mask(first_search::minute_bits);
    if (slot.compare_exchange_weak(seen, std::bit_cast<std::uint64_t>(first), std::memory_order_relaxed)) return first;
  }
}

/// The page, from searches of growing depth. The first has `depth`.
result<search_hits> cut_page(shard_view::views shards, const vector_query& query, std::size_t depth,
                             std::size_t automatic_ef) {
  const auto end = query.offset + query.limit;
  vector_query step = query;
  step.vectors = query.vectors && shard_view::line_of(shards) != nullptr;
  std::unordered_set<std::string_view> taken(query.exclude.begin(), query.exclude.end());
  search_hits page;
  auto& sequence = page.hits;
  while (true) {
    step.limit = depth + query.exclude.size();
    auto found = search_unpaged(shards, step, automatic_ef);
    if (!found) return found;
    found->explain.visited_nodes += page.explain.visited_nodes;
    found->explain.distances += page.explain.distances;
    page.explain = std::move(found->explain);
    for (auto& hit : found->hits) {
      if (sequence.size() < std::min(depth, end) && taken.insert(hit.row.id).second) sequence.push_back(std::move(hit));
    }
    if (sequence.size() == end || sequence.size() < depth) break;
    depth = std::max(second_depth_min, depth_growth * depth);
    // No graph search goes deeper, and the exact order is the same at any depth.
    if (depth > limits::ef_search_max) {
      step.exact = true;
      depth = end;
    }
  }
  const auto skipped = static_cast<std::ptrdiff_t>(std::min(query.offset, sequence.size()));
  sequence.erase(sequence.begin(), sequence.begin() + skipped);
  std::ranges::sort(sequence, hit_precedes);
  if (query.vectors) read_vectors(sequence);
  return page;
}

}  // namespace

result<search_hits> search_unpaged(shard_view::views shards, const vector_query& query, std::size_t automatic_ef) {
  if (shards.empty()) return search_hits{};
  if (const auto* line = shard_view::line_of(shards)) return scatter::search(*line, query);
  if (const auto views = views_in_space(shards, query.space)) {
    if (query.space != nullptr && query.space->layout.kind != vector_kind::dense) return search_exactly(*views, query);
    vector_query dense = query;
    dense.space = nullptr;
    return search_unpaged(*views, dense, automatic_ef);
  }
  vector_query pinned = query;
  if (query.ef == 0 && shards.front()->choice()) pinned.ef = automatic_ef;
  auto hits = shard_view::search_alone(shards, pinned);
  if (auto* sampler = shards.front()->sampler(); sampler && hits) sampler->saw(shards, query, *hits);
  return hits;
}

result<search_hits> search_page(shard_view::views shards, const vector_query& query, page_depth start) {
  if (query.limit == 0) return search_unpaged(shards, query);
  vector_query changed = query;
  if (query.space != nullptr && query.space->layout.kind != vector_kind::dense) {
    const auto weighted = query.space->idf ? weighted_by_idf(shards, query) : std::vector<float>();
    if (query.space->idf) changed.vector = weighted;
    changed.exact = true;
    if (query.offset == 0 && query.exclude.empty() && !query.vectors) return search_unpaged(shards, changed);
    return cut_page(shards, changed, query.offset + query.limit, 0);
  }
  if (const auto views = shard_view::line_of(shards) ? std::nullopt : views_in_space(shards, query.space)) {
    changed.space = nullptr;
    return search_page(*views, changed, start);
  }
  std::size_t depth = query.offset + query.limit, automatic_ef = 0;
  // A trace is to show the search that was asked for, whatever came before it.
  const bool traced = query.time != nullptr && query.offset == 0;
  if (const auto key = query.exact || traced ? std::nullopt : approximate_collection(shards)) {
    const auto first = first_search_of(*key, *shards.front(), query, start);
    if (start == page_depth::remembered) depth = first.limit;
    automatic_ef = first.automatic_ef;
  }
  if (query.offset == 0 && depth == query.limit && query.exclude.empty()) {
    return search_unpaged(shards, query, automatic_ef);
  }
  return cut_page(shards, query, depth, automatic_ef);
}

}  // namespace waggle
