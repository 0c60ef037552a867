#pragma once
// Reads by the query model (query.hpp): query trees, groups, scroll, count, facets and look-ups. Here a Euclidean score
// is the distance, and all spellings of a UUID name one point (uuid_ids.hpp).
#include "actors/data/collection_reader.hpp"
#include "actors/operations/context.hpp"
#include "actors/operations/distance_matrix.hpp"
#include "actors/operations/groups.hpp"
#include "actors/operations/shard_questions.hpp"
#include "storage/apply/point_record.hpp"
#include "storage/shard/facets.hpp"

namespace waggle::ops {

struct open_collection {
  reader_ptr reader;
  std::string name;  ///< as the caller gave it: perhaps an alias
  vector_catalog vectors;
  std::shared_ptr<const collection_schema> schema;

  const collection_config& config() const { return reader->record().config; }
  /// Every filter of these operations is parsed in this context.
  const filter_context& filters() const { return schema->filters(filter_dialect::qdrant); }
  /// The member `filter`; without one, every point matches.
  result<filter> read_filter(const json_value& body) const;
};
/// `views`: for searches.
reply<open_collection> open(context& c, std::string name, bool views);
/// Before stored points are read from a collection that was opened with views. During a restore or a large write by
/// filter only its views are whole, so this waits until the store is too, and the views show the same.
reply<void> wait_for_rewrite(context& c, const open_collection& in);

/// Call it before decoding a batch of so many queries and prefetches. Errors: as `call_context::reserve_input`.
reply<void> reserve_steps(context& c, std::size_t steps);
/// The same before retrieving so many ids.
reply<void> reserve_ids(context& c, std::size_t ids);
/// One encoded answer per query.
reply<std::vector<std::string>> query(context& c, const open_collection& in, std::span<query_request> queries,
                                      const encoder<scored_points, selection>& encode);
/// Joins each group with the point of `from` that has the group's value as its id.
struct group_lookup {
  open_collection from;
  encoder<point_record> encode;
};
/// `lookup` may be null.
reply<std::string> query_groups(context& c, const open_collection& in, query_request& request, const grouping& wanted,
                                const group_lookup* lookup, const encoder<std::vector<point_group>>& encode);
reply<std::string> distances(context& c, const open_collection& in, const matrix_request& request,
                             const encoder<distance_matrix>& encode);

struct page {
  std::size_t limit = 10;
  std::optional<point_id> offset;
  std::optional<ordering> order;
  filter accept;
  selection show;
};
/// A page by id comes with one point more than its limit, if there is one: the next page begins there.
reply<std::string> scroll(context& c, const open_collection& in, page& p, const encoder<scored_points>& encode);
reply<std::size_t> count(context& c, const open_collection& in, const filter& accept);
/// The `limit` most frequent values under `key`.
reply<std::string> facet(context& c, const open_collection& in, const std::string& key, const filter& accept,
                         std::size_t limit, const encoder<std::vector<facet_count>>& encode);

/// Gives `sink` the points that exist, in the order of `ids`, outside the caller's thread.
using point_sink = std::function<result<void>(const point_record&)>;
reply<void> retrieve(context& c, const open_collection& in, const std::vector<std::string>& ids,
                     const point_sink& sink);
reply<std::optional<point_record>> retrieve_one(context& c, const open_collection& in, const std::string& id);

}  // namespace waggle::ops
