#pragma once
// The limits that a collection's `strict_mode_config` puts on requests. Pure; one request, one thread at a time.
#include <map>
#include <memory>
#include <optional>

#include "actors/operations/vector_catalog.hpp"
#include "net/qdrant/collection_rates.hpp"
#include "net/qdrant/index_needs.hpp"
#include "net/qdrant/members.hpp"
#include "storage/payload/path.hpp"

namespace waggle::qdrant {

/// For the whole setting as it is to be stored. NOT_IMPLEMENTED if it is enabled with a limit that is not enforced.
result<void> check_strict_mode_config(const json_value& config);

struct collection_size {
  std::uint64_t points = 0, vector_bytes = 0, payload_bytes = 0;
};

/// Every refusal is a VALIDATION_ERROR that names the setting.
class strict_mode {
 public:
  /// None unless the collection with these notes has it enabled.
  static std::optional<strict_mode> of(std::string_view notes);

  /// A body, or one operation of a batch of writes. What is malformed passes, and is refused by its decoder.
  result<void> check(request_kind kind, const json_value& body) const;
  /// Where `hnsw_config.m` is 0, Qdrant has graphs only for the values of indexed keys. Users rely on its refusal of
  /// other searches to catch a forgotten tenant filter. `search` is a body, a batch or a prefetch.
  result<void> check_graph_use(const json_value& search, const ops::vector_catalog& vectors) const;
  result<void> check_timeout(std::uint64_t seconds) const;
  /// Before an index on `key` is declared.
  result<void> check_new_index(const payload_path& key) const;

  /// The limit that such a request counts against, if there is one.
  std::optional<rate_limit> rate_for(request_kind kind) const;

  /// Whether such a request has to pass `check_size`.
  bool limits_growth(request_kind kind) const;
  result<void> check_size(request_kind kind, const collection_size& now) const;

 private:
  result<void> check_written(const json_value& body) const;
  result<void> check_search(const json_value& step) const;
  result<void> check_limit(const json_value& body, request_kind kind) const;
  result<void> check_exact(const json_value& exact) const;
  result<void> check_filter(const json_value& filter, std::string_view allows_unindexed) const;
  result<void> check_indexes(const std::vector<index_need>& needs, std::string_view setting,
                             std::string_view help) const;
  result<void> at_most(std::string_view setting, std::string_view what, double value) const;
  bool forbids(std::string_view setting) const;

  std::shared_ptr<json_parser> parser_;  ///< owns the values below
  json_value config_, params_;
  std::map<std::string, json_value> indexes_;  ///< schemas, by one spelling of their paths
};

}  // namespace waggle::qdrant
