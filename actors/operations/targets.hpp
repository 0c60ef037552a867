#pragma once
// Which points a write is about: those of a list, or those that a filter matches now. On the connection's thread.
#include <string>
#include <vector>

#include "net/qdrant/envelope.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::qdrant {

/// {points: [id]} or {filter}.
struct target {
  bool by_filter = false;
  std::vector<std::string> ids;
  filter accept;

  /// A body that says neither is refused, and so is one that says both.
  static result<target> parse(const json_value& body, const open_collection& in);
};

struct target_points {
  std::vector<std::string> ids;  ///< as stored, each once
  std::vector<seq_no> versions;  ///< that the filter matched; none for a list
};
reply<target_points> find_points(handler_context& c, const open_collection& in, target wanted);

}  // namespace waggle::qdrant
