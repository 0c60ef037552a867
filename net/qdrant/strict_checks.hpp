#pragma once
// Holds typed requests against a collection's strict mode. Every refusal is a VALIDATION_ERROR that names the setting.
// Pure; any thread.
#include "net/qdrant/strict_request.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::qdrant {

struct stored_size {
  std::uint64_t points = 0, vector_bytes = 0, payload_bytes = 0;
};

class strict_checks {
 public:
  /// `schema` has strict mode enabled, and outlives this.
  explicit strict_checks(const collection_schema& schema)
      : limits_(*schema.strict()), indexes_(schema.filters(filter_dialect::qdrant).indexes) {}

  result<void> check(const strict_request& request, const ops::vector_catalog& vectors) const;
  result<void> check_timeout(std::uint64_t seconds) const;
  /// Before an index on `key` is declared.
  result<void> check_new_index(const payload_path& key) const;

  /// Whether the write has to pass `check_size`.
  bool limits_growth(const ops::write_request& write) const;
  result<void> check_size(const ops::write_request& write, const stored_size& now) const;

 private:
  result<void> check_searches(const strict_searches& request, const ops::vector_catalog& vectors) const;
  result<void> check_step(const ops::query_step& step, const ops::grouping* groups) const;
  result<void> check_keys(const ops::query_step& step, const ops::grouping* groups) const;
  /// Where `hnsw_config.m` is 0, Qdrant has graphs only for the values of indexed keys. Users rely on its refusal of
  /// other searches to catch a forgotten tenant filter.
  result<void> check_graph_use(const ops::query_step& step, const ops::vector_catalog& vectors) const;
  result<void> check_listing(const strict_listing& request) const;
  result<void> check_write(const ops::write_request& write) const;
  result<void> check_lengths(std::span<const named_vector> vectors) const;
  result<void> check_results(double count) const;
  result<void> check_exact(bool exact) const;
  result<void> check_filter(const filter& accept, const strict_limits::permission& unindexed) const;
  result<void> check_tenants(const filter& accept, std::span<const ops::query_step> prefetch = {}) const;

  const strict_limits& limits_;
  const index_set& indexes_;
};

}  // namespace waggle::qdrant
