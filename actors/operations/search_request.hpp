#pragma once
// A search of the native API, as every protocol decodes it. It is not yet bound to a collection:
// search_planner.hpp makes the plan. Pure; any thread.
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/fusion.hpp"
#include "actors/operations/query.hpp"

namespace waggle::ops {

enum class search_mode : std::uint8_t {
  keyword,      ///< BM25 of the text, or the product with the sparse vector
  semantic,     ///< near the vector, else near the text's embedding
  hybrid,       ///< both, fused
  automatic,    ///< of a text: hybrid if the collection has a model, else keyword
  by_provider,  ///< of a text: semantic if the collection has a model, else keyword
};

/// Of one of the first three.
constexpr std::string_view name_of(search_mode mode) {
  if (mode == search_mode::keyword) return "keyword";
  return mode == search_mode::semantic ? "semantic" : "hybrid";
}

struct hybrid_options {
  fusion_method method = fusion_method::rrf;
  std::optional<double> alpha;            ///< the share of the semantic list; none: both count alike
  std::size_t dense_k = 0, sparse_k = 0;  ///< 0: as deep as the page needs
  std::string algorithm, sparse_json;     ///< as the client sent them, for responses that repeat them
};

/// Stands for the centroid of the points with this `file_path`.
struct file_example {
  std::string path;
  bool within = false;  ///< search those points; otherwise all others
};

struct search_request {
  search_mode mode = search_mode::by_provider;
  std::string text;
  bool has_text = false;  ///< in a batch, whose response tells an empty text from none
  std::optional<named_vector> vector;
  std::optional<std::string> using_name;
  sparse_vector sparse;  ///< replaces the text's words
  std::optional<std::string> sparse_name;
  std::string_view sparse_member = "query_sparse";  ///< what errors call `sparse`
  std::optional<file_example> file;
  std::optional<std::string> model;  ///< must be the collection's provider or model
  bool needs_model = false;          ///< refuses to embed the text as word hashes
  hybrid_options hybrid;

  filter accept;
  std::optional<float> threshold;
  std::size_t ef = 0;
  bool exact = false;
  bool explain = false;

  std::size_t candidates = 0;  ///< of `rerank` and `diversity`; at least offset + limit
  std::optional<rerank_options> rerank;
  double diversity = 0;
  std::optional<grouping> groups;
  std::size_t window = 0;
  std::size_t limit = 10, offset = 0;  ///< count groups, if there are any
  selection show{.payload = {.whole = true}, .vector = true};
  bool compact = false;  ///< a response leaves out the aliases `data` and `metadata`

  std::size_t points_of_page() const { return groups ? limit * groups->size : limit; }

  /// Makes it a search near these values.
  void set_vector(std::vector<float> values) {
    mode = search_mode::semantic;
    vector.emplace().layout.dimension = static_cast<std::uint32_t>(values.size());
    vector->values = std::move(values);
  }
};

/// A query that could not be decoded has its error here.
using search_batch = std::vector<result<search_request>>;

/// A search by text in several collections.
struct multi_search {
  std::vector<std::string> collections;
  search_request each;
  std::size_t max_results = 10;
};

/// With query expansion and diversification. Without collections, it searches all.
struct expanded_search : multi_search {
  bool expand = true;
  std::optional<double> mmr_lambda;
};

/// In one collection. Each score moves by `weight` towards the share of `context` that the payload has.
struct context_search {
  search_request search;
  json_value context;  ///< an object in the body, or absent
  double weight = 0;
};

}  // namespace waggle::ops
