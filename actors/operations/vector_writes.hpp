#pragma once
// Conditional writes, and the deletion and declaration of single vectors (ADR 0076). They go with targets.hpp.
#include "actors/operations/targets.hpp"

namespace waggle::ops {

/// Before the first point without the default vector is written. It is never undone.
reply<void> make_default_optional(context& c, const open_collection& in);

/// Which points a conditional write may touch. The others are skipped without an error.
struct write_condition {
  bool inserts = true;
  bool updates = true;
  filter accept;  ///< of those that exist

  bool always() const { return inserts && updates && accept.matches_all(); }
};

/// These return the operation id. Each point is tested and written in one step; a request as a whole is not atomic.
reply<std::uint64_t> upsert_if(context& c, const open_collection& in, std::vector<point> points,
                               const write_condition& condition);
reply<std::uint64_t> update_vectors_if(context& c, const open_collection& in, std::vector<update_point_op> asked,
                                       const filter& accept);

/// `names` are in the collection's catalog; a filter needs views.
reply<std::uint64_t> delete_vectors(context& c, const open_collection& in, const target& wanted,
                                    const std::vector<std::string>& names);

/// Nothing changes if the name has that layout already; CONFLICT if it has another.
reply<std::uint64_t> declare_vector(context& c, const open_collection& in, vector_space space);

/// Removes the name from the collection, then its vectors from all points. A repeated call finishes an interrupted one.
reply<std::uint64_t> drop_vector(context& c, const open_collection& in, const std::string& name);

}  // namespace waggle::ops
