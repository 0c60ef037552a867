// Searches whose answer merges or rescores the results of plans: of several collections, or of several queries.
#include <algorithm>
#include <set>

#include "actors/operations/diversity.hpp"
#include "actors/operations/empty_results.hpp"
#include "actors/operations/searches.hpp"
#include "storage/payload/predicate.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/phrases.hpp"

namespace waggle::ops {
namespace {

/// Best first; equal scores by collection, then id.
void sort_hits(collection_hits& hits) {
  std::ranges::sort(hits, [](const collection_hit& a, const collection_hit& b) {
    if (a.hit.score != b.hit.score) return a.hit.score > b.hit.score;
    return std::tie(a.collection, a.hit.row.id) < std::tie(b.collection, b.hit.row.id);
  });
}

void append_hits(collection_hits& hits, const std::string& collection, std::string_view query, scored_points& points) {
  for (auto& point : points) hits.push_back({collection, query, std::move(point)});
}

/// The hits behind the diversified ones follow by score.
collection_hits diversified(const collection_hits& pool, double lambda, std::size_t limit) {
  constexpr std::size_t candidates_max = 200;
  std::vector<double> relevance;
  for (const auto& one : std::span(pool).first(std::min(pool.size(), candidates_max)))
    relevance.push_back(one.hit.score);
  const auto similarity = [&pool](std::size_t a, std::size_t b) {
    return redundancy_of(pool[a].hit.row.vector, pool[b].hit.row.vector);
  };
  collection_hits hits;
  for (const auto place : pick_diverse(relevance, similarity, 1 - lambda, limit)) hits.push_back(pool[place]);
  while (hits.size() < std::min(limit, pool.size())) hits.push_back(pool[hits.size()]);
  return hits;
}

bool is_equal_json(const json_value& a, const json_value& b) {
  return a.is_number() && b.is_number() ? exact_number(a) == exact_number(b) : a.to_text() == b.to_text();
}

collection_hits boosted(collection_hits hits, json_value wanted, double weight) {
  json_parser parser;
  for (auto& one : hits) {
    const auto payload = parser.parse(one.hit.row.payload.empty() ? std::string_view("{}") : one.hit.row.payload);
    std::size_t met = 0;
    for (const auto [key, value] : wanted.as_object()) {
      work_limit::check();
      if (payload && is_equal_json((*payload)[key], json_value(value))) ++met;
    }
    const float share = wanted.size() == 0 ? 0 : static_cast<float>(met) / static_cast<float>(wanted.size());
    one.hit.score = static_cast<float>((1 - weight) * one.hit.score + weight * share);
  }
  sort_hits(hits);
  return hits;
}

/// The query, then each of its longer words. A word alone would ignore a phrase or a prefix that the query asks for.
std::vector<std::string> expansions_of(const std::string& query, bool expand) {
  constexpr std::size_t word_bytes_min = 5, queries_max = 6;
  std::vector<std::string> queries{query};
  const auto phrases = phrases_in(query);
  if (!expand || !phrases.empty() || !analyze_query(query, phrases).beginnings.empty()) return queries;
  for (auto& word : word_tokens(query))
    if (word.size() >= word_bytes_min && queries.size() < queries_max && word != query)
      queries.push_back(std::move(word));
  return queries;
}

/// What a search over all collections goes on without: one of them was deleted since, or can't embed the query.
class left_out {
 public:
  /// False: the whole search fails.
  bool take(const std::string& collection, const std::string& provider, const failure& why) {
    const bool embeds = why.code == ec::not_ready || why.code == ec::unsupported_provider || is_provider_rejection(why);
    if (!embeds && why.code != ec::collection_not_found && why.code != ec::unsupported_model) return false;
    if (embeds && provider != "bm25") providers_.emplace(provider, why);
    collections_.emplace(collection, why);
    return true;
  }
  /// An endpoint that failed once isn't waited for again.
  bool has(const std::string& collection, const std::string& provider) {
    if (const auto dead = providers_.find(provider); dead != providers_.end())
      collections_.emplace(collection, dead->second);
    return collections_.contains(collection);
  }
  std::size_t size() const { return collections_.size(); }
  const failure& first() const { return collections_.begin()->second; }
  const std::map<std::string, failure>& all() const { return collections_; }

 private:
  std::map<std::string, failure> collections_, providers_;
};

/// A collection without texts adds nothing to a search of several. It is an error only if all are like that.
class textless_searches {
 public:
  bool take(const failure& why) {
    if (why.reason != failure_reason::no_texts) return false;
    if (count_++ == 0) first_ = why;
    return true;
  }
  result<void> check(std::size_t searches) const {
    if (count_ == searches && first_) return *first_;
    return {};
  }

 private:
  std::size_t count_ = 0;
  std::optional<failure> first_;
};

/// Runs each of `out.queries` in each of `out.searched`. With `providers`, a collection that fails may be left out.
reply<void> gather_hits(context& c, search_request each, const std::map<std::string, std::string>& providers,
                        expanded_result& out) {
  const bool lenient = !providers.empty();
  std::set<std::pair<std::string, std::string>> seen;
  std::size_t begun = 0;
  left_out without;
  textless_searches textless;
  for (const auto& query : out.queries) {
    each.text = query;
    for (const auto& name : out.searched) {
      if (auto go_on = c.scope.reached(begun++, out.queries.size() * out.searched.size()); !go_on) co_return go_on;
      if (lenient && without.has(name, providers.at(name))) continue;
      auto found = co_await search(c, name, each);
      if (!found && textless.take(found.error())) continue;
      if (!found && lenient && without.take(name, providers.at(name), found.error())) continue;
      if (!found) co_return found.error();
      std::erase_if(found->points, [&](const auto& point) { return !seen.emplace(name, point.row.id).second; });
      // A hit of a part of the query counts for that part only.
      if (query != out.queries.front())
        for (auto& point : found->points) point.score /= 2;
      append_hits(out.hits, name, query, found->points);
    }
  }
  if (out.hits.empty() && without.size() > 0 && without.size() == out.searched.size()) co_return without.first();
  if (auto searchable = textless.check(begun); !searchable) co_return searchable;
  out.left_out = without.all();
  std::erase_if(out.searched, [&out](const std::string& name) { return out.left_out.contains(name); });
  co_return result<void>();
}

}  // namespace

reply<collection_hits> search_collections(context& c, const multi_search& request) {
  auto each = request.each;
  each.offset = 0;
  collection_hits hits;
  std::size_t begun = 0;
  textless_searches textless;
  for (const auto& name : request.collections) {
    if (auto go_on = c.scope.reached(begun++, request.collections.size()); !go_on) co_return go_on.error();
    auto found = co_await search(c, name, each);
    if (!found && textless.take(found.error())) continue;
    if (!found) co_return found.error();
    append_hits(hits, name, request.each.text, found->points);
  }
  if (const auto searchable = textless.check(begun); !searchable) co_return searchable.error();
  sort_hits(hits);
  keep_page(hits, request.each.offset, request.max_results);
  co_return hits;
}

reply<expanded_result> search_expanded(context& c, const expanded_search& request) {
  expanded_result out;
  out.queries = expansions_of(request.each.text, request.expand);
  out.searched = request.collections;
  std::map<std::string, std::string> providers;
  if (request.collections.empty()) {
    const auto own = co_await c.db.list(c.scope);
    if (!own) co_return own.error();
    for (const auto& one : *own) {
      if (one.counters.points == 0) continue;
      out.searched.push_back(one.record.config.name);
      providers.emplace(one.record.config.name, one.record.config.embedding_provider);
    }
  }
  auto each = request.each;
  each.limit = std::min<std::size_t>(2 * request.max_results, c.config.limits.search_limit_max);
  each.show.vector = each.show.vector || request.mmr_lambda;
  auto gathering = gather_hits(c, std::move(each), providers, out);
  if (const auto gathered = co_await std::move(gathering); !gathered) co_return gathered.error();
  sort_hits(out.hits);
  if (request.mmr_lambda) {
    auto work = c.db.compute(c.scope, [&] {
      return result<collection_hits>(diversified(out.hits, *request.mmr_lambda, request.max_results));
    });
    auto diverse = co_await std::move(work);
    if (!diverse) co_return diverse.error();
    out.hits = std::move(*diverse);
  }
  keep_page(out.hits, 0, request.max_results);
  co_return std::move(out);  // a copy would leave the hits pointing into the old queries
}

reply<collection_hits> search_in_context(context& c, const std::string& name, const context_search& request) {
  auto wider = request.search;
  if (request.context.present()) wider.limit = std::min<std::size_t>(4 * wider.limit, c.config.limits.search_limit_max);
  auto found = co_await search(c, name, wider);
  if (!found) co_return found.error();
  collection_hits hits;
  append_hits(hits, name, request.search.text, found->points);
  if (!request.context.present()) co_return hits;
  auto work =
      c.db.compute(c.scope, [&] { return result<collection_hits>(boosted(hits, request.context, request.weight)); });
  auto ranked = co_await std::move(work);
  if (ranked) keep_page(*ranked, 0, request.search.limit);
  co_return ranked;
}

}  // namespace waggle::ops
