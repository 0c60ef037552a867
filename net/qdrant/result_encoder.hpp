#pragma once
// Encodes what a read finds, as JSON or as protobuf. The strings are parts of the response, in a form that only their
// encoder knows. A part may be encoded again when a read is repeated. One request's; one thread at a time.
#include <span>

#include "actors/operations/query_result.hpp"
#include "net/http/types.hpp"
#include "net/qdrant/points.hpp"
#include "storage/shard/facets.hpp"

namespace waggle::qdrant {

/// How the points of one collection are shown.
struct point_form {
  const vector_catalog& vectors;
  const selection& show;
};

class result_encoder {
 public:
  virtual result<std::string> hits(const scored_points& points, const point_form& form) = 0;
  virtual std::string batch(std::span<const std::string> lists_of_hits) = 0;
  /// For `point_group::lookup`.
  virtual result<std::string> lookup(const row_fields& row, const point_form& form) = 0;
  virtual result<std::string> groups(const std::vector<point_group>& found, const point_form& form) = 0;

  /// `list` begins empty. Returns its size as JSON, to which the limit on responses applies.
  virtual result<std::size_t> add_record(std::string& list, const row_fields& row, const point_form& form,
                                         const std::optional<std::string>& order_value) = 0;
  virtual std::string records(std::string list) = 0;
  /// `next`: the first point of the next page, or null.
  virtual std::string page(std::string list, const row_fields* next) = 0;

  virtual std::string count(std::size_t points) = 0;
  virtual result<std::string> facet(const std::vector<facet_count>& values) = 0;

  virtual http_response respond(const http_request& request, std::string whole) = 0;

 protected:
  ~result_encoder() = default;
};

}  // namespace waggle::qdrant
