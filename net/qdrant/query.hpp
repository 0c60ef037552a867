#pragma once
// Decodes search, recommend, discover and query bodies. Pure; any thread.
#include "net/qdrant/members.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

/// Bodies of `…/search`, `…/recommend`, `…/discover` and `…/query`.
enum class query_form : std::uint8_t { search, recommend, discover, query };
request_kind kind_of(query_form form);
result<query_request> read_query(const json_value& body, query_form form, const filter_context& collection,
                                 const vector_catalog& vectors);
/// The member `query` as an object that names its kind, for a step that has its prefetches.
result<void> read_query_object(const json_value& query, const filter_context& collection, const vector_catalog& vectors,
                               query_step& step);

}  // namespace waggle::qdrant
