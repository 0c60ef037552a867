#pragma once
// Merges ranked lists into one. Pure; any thread.
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "actors/operations/query_dialect.hpp"

namespace waggle::ops {

enum class fusion_method : std::uint8_t {
  rrf,      ///< reciprocal rank (Cormack, Clarke and Büttcher, 2009)
  min_max,  ///< each list's scores are scaled to 0 … 1; equal ones all become 1
  dbsf,     ///< likewise, from three standard deviations below the mean to three above; equal ones become 0.5
};

inline constexpr double native_rrf_k = 60;

struct fusion_rule {
  fusion_method method = fusion_method::rrf;
  std::span<const double> weights = {};  ///< one for each list, or none
  query_dialect dialect = query_dialect::native;
  double rrf_k = native_rrf_k;
};

struct ranked_id {
  std::string_view id;
  float score = 0;       ///< higher is better
  bool integer = false;  ///< orders ties in Qdrant's dialect
};
/// Best first. If an id occurs twice, its first place counts.
using ranked_ids = std::vector<ranked_id>;

/// The id at `lists[list][rank]`, where it occurs first.
struct fused_id {
  std::size_t list = 0, rank = 0;
  double score = 0;                          ///< finite as a float
  std::size_t last_list = 0, last_rank = 0;  ///< its place in the last list that has it
};

/// The best `limit` ids, best first. Scores that are equal as floats are ordered by id, or under native reciprocal
/// ranks by the first list.
std::vector<fused_id> fuse(std::span<const ranked_ids> lists, const fusion_rule& rule, std::size_t limit);

}  // namespace waggle::ops
