#pragma once
// Decides which nested, named and sparse vectors of a source become which vectors of a point. Pure; any thread.
#include <set>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

class path_survey;
struct path_profile;

struct vector_route {
  std::string path;
  /// Without a name, it is the point's default vector, or its `sparse`.
  named_vector_layout target;
  bool stays_in_payload = false;
};

struct vector_routes {
  std::vector<vector_route> routes;
  std::string container;  ///< the path of an object whose members are vectors by name, or ""

  /// Whether these are the source's vectors, and not only an addition to a plain one.
  bool replace_plain_vector() const { return !routes.empty() && !routes.front().stays_in_payload; }
};

/// Whether a field of the record holds vectors in a way that only a route can read.
bool needs_route(const path_survey& survey, const path_profile& field);
/// `has_plain_vector`: a field of the record holds a dense vector. Fails if a vector would be left in the payload of a
/// text, or if it would take a guess.
result<vector_routes> choose_routes(const path_survey& survey, const reader_options& options, bool has_plain_vector);
/// Gives the routes the vectors of the collection, or of a new one, and describes them in `layout`.
result<void> settle_routes(std::vector<vector_route>& routes, const reader_options& options, source_layout& layout);

using name_set = std::set<std::string>;
/// The names, without their paths, under which the sample has anything like a vector.
name_set names_of_vectors(const path_survey& survey);
/// Fails if the payload of a text has a vector under another name than these.
result<void> refuse_unsampled_vectors(const json_value& payload, const name_set& sampled);

}  // namespace waggle::ctl
