#pragma once
// Searches by vector, by text and by both, in one collection or several. Scores are higher for better hits.
#include <algorithm>
#include <map>
#include <optional>

#include "actors/operations/context.hpp"
#include "actors/operations/search_options.hpp"
#include "storage/shard/shard_view.hpp"
#include "storage/text/fusion.hpp"

namespace waggle::ops {

/// A finished search: hits keep their rows alive.
struct search_result {
  reader_ptr collection;
  search_hits hits;
  std::optional<metric> measure = {};  ///< of a search by a named vector
  const collection_config& config() const { return collection->record().config; }
};

/// A filter is read before its collection is known. If that one's `notes` name its vector, `json` is read again, for `has_vector`.
void bind_vector_name(std::optional<filter>& accept, json_value json, std::string_view notes);

template <class Hit>
void skip_first(std::vector<Hit>& hits, std::size_t count) {
  hits.erase(hits.begin(), hits.begin() + static_cast<std::ptrdiff_t>(std::min(count, hits.size())));
}

struct vector_search {
  std::vector<float> vector;
  search_options options;
  bool explain = false;  ///< records times and the plan for each segment
  std::optional<named_vector> named = {};  ///< instead of `vector`
};
reply<std::string> search(context& c, const std::string& name, vector_search& request,
                          const encoder<search_result>& encode);
/// Near the centroid of the points that have this `file_path`: among them, or among all others.
reply<std::string> search_by_file(context& c, const std::string& name, const std::string& path, bool within_file,
                                  const search_options& options, const encoder<search_result>& encode);
/// BM25 for the built-in provider, else by the provider's vector. `model`, if given, must be the collection's provider or model.
reply<search_result> search_text(context& c, const std::string& name, std::string text, search_options options,
                                 const std::string* model = nullptr);

struct hybrid_query {
  std::optional<std::vector<float>> vector;  ///< none: the embedding of `text`
  std::string text;
  sparse_vector sparse;
  double alpha = 0.7;
  fusion_algorithm algorithm = fusion_algorithm::rrf;
  std::size_t dense_k = 0, sparse_k = 0;  ///< 0 = as deep as the page needs
  search_options options;
  std::optional<named_vector> named;       ///< instead of `vector`; dense or multi
  std::optional<std::string> sparse_name;  ///< the named vector that `sparse` is compared with
};
/// Dense and sparse lists, fused by id.
reply<search_result> search_hybrid(context& c, const std::string& name, hybrid_query& q);

struct batch_query {
  std::optional<std::vector<float>> vector = std::nullopt;
  std::optional<std::string> text = std::nullopt;
  search_options options = {};
  std::optional<result<search_hits>> hits = std::nullopt;  ///< a query that could not be decoded has its error here
  std::optional<named_vector> named = std::nullopt;        ///< instead of `vector`
  const vector_space* space = nullptr;                     ///< of `named`; set by the search, valid in the sink

  bool by_vector() const { return vector || named; }
  bool may_share() const { return !hits && vector && !options.accept && options.offset == 0; }
};

/// Gets each query with its hits, in order. They are released afterwards.
using batch_sink = std::function<result<void>(const collection_config&, const batch_query&)>;
reply<void> search_batch(context& c, const std::string& name, std::vector<batch_query>& batch, const batch_sink& sink);

struct scored {
  std::string collection;
  std::string_view query_used;  ///< points into the request or the result
  search_hit hit;
};

struct ranked_search {
  std::vector<std::string> collections;
  std::string query;
  search_options options;  ///< of each collection's search
  std::size_t max_results = 10;
};
/// The hits of all collections, merged by score. The offset applies to the merged list.
reply<std::vector<scored>> search_collections(context& c, ranked_search& request);
/// In one collection. If `wanted` is present, hits whose payload has its members are ranked higher, by `weight`.
reply<std::vector<scored>> search_in_context(context& c, ranked_search& request, json_value wanted, double weight);

struct expanded_result {
  std::vector<std::string> queries;
  std::vector<scored> hits;
  std::size_t searched = 0;  ///< collections
  std::map<std::string, failure> left_out;
};
/// With query expansion and, given `mmr_lambda`, diversification. A request without collections searches all.
reply<expanded_result> search_expanded(context& c, ranked_search& request, bool expand,
                                       std::optional<double> mmr_lambda);

}  // namespace waggle::ops
