#pragma once
// Qdrant's reads of points, as REST and gRPC decode them, and the checks that both decoders share. Pure; any thread.
#include <functional>
#include <variant>

#include "base/limits.hpp"
#include "net/qdrant/query.hpp"

namespace waggle::qdrant {

enum class read_kind : std::uint8_t { search, batch, groups, by_id, page, count, facet };

/// What a route or a method reads.
struct read_form {
  read_kind kind;
  query_form query = query_form::query;  ///< of the first three kinds
};

/// The collection that a read is decoded for.
struct read_schema {
  const vector_catalog& vectors;
  const filter_context& filters;
};

struct search_read {
  std::vector<query_request> queries;
  bool batch = false;
};

struct lookup_source {
  std::string collection;
  std::function<result<selection>(const vector_catalog&)> select;  ///< once that collection is open
};

struct group_read {
  static constexpr std::size_t size_max = 1000;

  query_request query;
  grouping groups;
  std::optional<lookup_source> lookup;
};

struct id_read {
  std::vector<std::string> ids;
  selection show;
};

struct page_read {
  std::uint64_t limit = limits::search_limit_default;
  std::optional<point_id> offset;
  std::optional<ordering> order;
  filter accept;
  selection show;
};

// Counts are always exact. Only strict mode looks at what was asked for.
struct count_read {
  filter accept;
  bool exact = true;
};

struct facet_read {
  std::string key;
  std::uint64_t limit = limits::search_limit_default;
  filter accept;
  bool exact = false;
};

using read_request = std::variant<search_read, group_read, id_read, page_read, count_read, facet_read>;

/// For a step that has its prefetches.
result<void> choose_fusion(std::string_view name, query_step& step);
/// Of a recommendation; `finish_recommendation` follows its examples.
result<void> choose_strategy(std::optional<std::string_view> name, query_step& step);
result<void> finish_recommendation(query_step& step);
/// Refuses what the step's query has no use for.
result<void> check_step(const query_step& step);
/// After all steps are decoded, each with `asked.own`: gives them the filters that they run with.
result<void> finish_query(query_request& request, const filter_context& collection);
result<grouping> grouping_by(std::string_view key, std::size_t size);
result<void> check_page(const page_read& page);
/// Adds a name to `show.vector_names`, which is set.
result<void> select_vector(selection& show, std::string_view name, const vector_catalog& vectors);

}  // namespace waggle::qdrant
