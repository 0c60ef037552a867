// Text searches over several collections and with re-ranking.
#include <algorithm>
#include <cmath>
#include <set>

#include "actors/operations/search.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/phrases.hpp"

namespace waggle::ops {
namespace {

/// Best first; equal scores by collection, then id, so that the order never depends on who answered first.
void sort_scored(std::vector<scored>& list) {
  std::sort(list.begin(), list.end(), [](const scored& a, const scored& b) {
    if (a.hit.score != b.hit.score) return a.hit.score > b.hit.score;
    return std::tie(a.collection, a.hit.row.id) < std::tie(b.collection, b.hit.row.id);
  });
}

/// One text search of one collection. The named collection must exist.
reply<std::vector<scored>> search_one(context& c, const std::string& name, std::string_view query,
                                      const search_options& options) {
  auto searching = search_text(c, name, std::string(query), options);
  auto found = co_await std::move(searching);
  if (!found) co_return found.error();
  std::vector<scored> list;
  for (auto& hit : found->hits.hits) list.push_back({name, query, std::move(hit)});
  co_return list;
}

double cosine(std::span<const float> a, std::span<const float> b) {
  if (a.size() != b.size()) return 0;
  double dot = 0, aa = 0, bb = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    dot += static_cast<double>(a[i]) * b[i];
    aa += static_cast<double>(a[i]) * a[i];
    bb += static_cast<double>(b[i]) * b[i];
  }
  return aa > 0 && bb > 0 ? dot / std::sqrt(aa * bb) : 0;
}

/// Maximal marginal relevance (Carbonell & Goldstein 1998): each step takes the best of
/// lambda · score − (1 − lambda) · (greatest similarity to what was taken).
std::vector<scored> diversify(std::vector<scored> pool, std::size_t limit, double lambda) {
  std::vector<scored> taken;
  while (!pool.empty() && taken.size() < limit) {
    std::size_t best = 0;
    double best_value = -1e300;
    for (std::size_t i = 0; i < pool.size(); ++i) {
      double similar = 0;
      for (const auto& t : taken) similar = std::max(similar, cosine(pool[i].hit.row.vector, t.hit.row.vector));
      const double value = lambda * pool[i].hit.score - (1 - lambda) * similar;
      if (value > best_value) best = i, best_value = value;
    }
    taken.push_back(std::move(pool[best]));
    pool.erase(pool.begin() + static_cast<std::ptrdiff_t>(best));
  }
  return taken;
}

/// Each score moves by `weight` towards the share of `context`'s members that its payload has, too.
std::vector<scored> in_context(std::vector<scored> list, json_value context, double weight) {
  json_parser parser;
  for (auto& s : list) {
    const auto payload = parser.parse(s.hit.row.payload.empty() ? std::string_view("{}") : s.hit.row.payload);
    std::size_t wanted = 0, met = 0;
    for (const auto member : context.as_object()) {
      work_limit::check();
      ++wanted;
      if (payload && (*payload)[member.key].to_text() == json_value(member.value).to_text()) ++met;
    }
    const float share = wanted ? static_cast<float>(met) / static_cast<float>(wanted) : 0;
    s.hit.score = static_cast<float>((1 - weight) * s.hit.score + weight * share);
  }
  sort_scored(list);
  return list;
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

}  // namespace

reply<std::vector<scored>> search_collections(context& c, ranked_search& request) {
  auto& [names, query, options, total] = request;
  const auto offset = std::exchange(options.offset, 0);  // of the merged list
  std::vector<scored> all;
  std::size_t searched = 0;
  for (const auto& name : names) {
    if (auto go_on = c.scope.reached(searched++, names.size()); !go_on) co_return go_on.error();
    auto found = co_await search_one(c, name, query, options);
    if (!found) co_return found.error();
    std::move(found->begin(), found->end(), std::back_inserter(all));
  }
  sort_scored(all);
  skip_first(all, offset);
  if (all.size() > total) all.erase(all.begin() + static_cast<std::ptrdiff_t>(total), all.end());
  co_return all;
}

reply<expanded_result> search_expanded(context& c, ranked_search& request, bool expand,
                                       std::optional<double> mmr_lambda) {
  auto& [names, query, options, max_results] = request;
  const bool all = names.empty();
  std::map<std::string, std::string> providers;
  if (all) {
    auto own = co_await c.db.list(c.scope);
    if (!own) co_return own.error();
    for (const auto& s : *own) {
      if (s.counters.points == 0) continue;
      names.push_back(s.record.config.name);
      providers.emplace(names.back(), s.record.config.embedding_provider);
    }
  }
  // Expansion without a model: the whole query, and each of its longer words on its own for what the whole one misses.
  // A word alone would find points without the phrase that was asked for, or other forms than the beginning has.
  std::vector<std::string> queries{query};
  const auto phrases = phrases_in(query);
  if (expand && phrases.empty() && analyze_query(query, phrases).beginnings.empty())
    for (auto& word : word_tokens(query))
      if (word.size() >= 5 && queries.size() < 6 && word != query) queries.push_back(std::move(word));
  options.limit = std::min<std::size_t>(max_results * 2, c.config.limits.search_limit_max);
  std::vector<scored> pool;
  std::set<std::pair<std::string, std::string>> seen;
  std::size_t searched = 0;
  left_out without;
  for (const auto& q : queries)
    for (const auto& name : names) {
      if (auto go_on = c.scope.reached(searched++, queries.size() * names.size()); !go_on) co_return go_on.error();
      if (all && without.has(name, providers[name])) continue;
      auto found = co_await search_one(c, name, q, options);
      if (!found && all && without.take(name, providers[name], found.error())) continue;
      if (!found) co_return found.error();
      for (auto& s : *found) {
        // A hit of a part of the query counts for that part only.
        if (q != query) s.hit.score *= 0.5f;
        if (seen.emplace(name, std::string(s.hit.row.id)).second) pool.push_back(std::move(s));
      }
    }
  if (pool.empty() && without.size() > 0 && without.size() == names.size()) co_return without.first();
  sort_scored(pool);
  constexpr std::size_t mmr_pool_max = 200;
  if (mmr_lambda) {
    // The results behind the diversified ones follow by score.
    const auto best_end = pool.begin() + static_cast<std::ptrdiff_t>(std::min(pool.size(), mmr_pool_max));
    auto work = c.db.compute(c.scope, [&] {
      return result<std::vector<scored>>(diversify({pool.begin(), best_end}, request.max_results, *mmr_lambda));
    });
    auto diverse = co_await std::move(work);
    if (!diverse) co_return diverse.error();
    std::ranges::move(*diverse, pool.begin());
  }
  if (pool.size() > max_results) pool.erase(pool.begin() + static_cast<std::ptrdiff_t>(max_results), pool.end());
  co_return expanded_result{std::move(queries), std::move(pool), names.size() - without.size(), without.all()};
}

reply<std::vector<scored>> search_in_context(context& c, ranked_search& request, json_value wanted, double weight) {
  auto& [names, query, options, max_results] = request;
  const bool ranks = wanted.present();
  // Context raises what fits it; it removes nothing. So look further than asked, then re-rank.
  options.limit = ranks ? std::min<std::size_t>(max_results * 4, c.config.limits.search_limit_max) : max_results;
  auto found = co_await search_one(c, names.front(), query, options);
  if (!found) co_return found.error();
  if (ranks) {
    auto work = c.db.compute(c.scope, [&] { return result<std::vector<scored>>(in_context(*found, wanted, weight)); });
    found = co_await std::move(work);
    if (!found) co_return found.error();
  }
  if (found->size() > max_results)
    found->erase(found->begin() + static_cast<std::ptrdiff_t>(max_results), found->end());
  co_return found;
}

}  // namespace waggle::ops
