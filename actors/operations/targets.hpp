#pragma once
// The writes that go with queries.hpp: to the points of a list, or to those that a filter matches now.
#include <string>
#include <vector>

#include "actors/operations/match_queue.hpp"
#include "actors/operations/queries.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

/// {points: [id]} or {filter}.
struct target {
  bool by_filter = false;
  std::vector<std::string> ids;
  filter accept;
};

struct target_points {
  std::vector<std::string> ids;  ///< as stored, each once
};
/// Of a list.
reply<target_points> find_points(context& c, const open_collection& in, const target& wanted);

struct match_write {
  std::string patch;  ///< merged into each payload; "": the points are deleted
  int round = 0;  ///< keeps the request ids of several such writes apart
  match_queue::row_check check;
  std::function<void(const std::string& id, ec outcome)> report;
  std::function<void()> retract;  ///< what has been reported so far was not committed
};
/// How often a write selects its points, if cutovers renumber them meanwhile.
inline constexpr int selections_max = 3;
/// A queue after its first `fill`. If that finds a damaged file, it waits for the repair and selects again.
reply<match_queue> select_matches(context& c, const std::string& name, reader_ptr reader, const filter& accept,
                                  const match_write* write = nullptr);
reply<void> fill_matches(context& c, match_queue& matches, const match_queue::row_check* check = nullptr);
/// `matches` come from `select_matches`.
/// Atomic; in a distributed collection, per shard. Skips points that change meanwhile. A retried request reports what its first attempt did.
reply<void> write_matches(context& c, const std::string& name, match_queue& matches, const match_write& write);

/// These return the operation id. Vectors have passed `rest::fit_vector`; a filter needs views.
reply<std::uint64_t> upsert(context& c, const open_collection& in, std::vector<point> points);
reply<std::uint64_t> update_vectors(context& c, const open_collection& in, const std::vector<update_point_op>& asked);
/// Reopens `in` and repeats while matching points change.
reply<std::uint64_t> delete_points(context& c, open_collection& in, const target& wanted);
using payload_change = std::function<result<std::string>(std::string_view payload)>;
/// `overwrites`: the new payload of a chunked text may omit its content.
reply<std::uint64_t> change_payloads(context& c, const open_collection& in, const target& wanted, bool overwrites,
                                     const payload_change& changed);

}  // namespace waggle::ops
