#pragma once
// Extends field_roles to the records of other databases: an id, a text or vectors inside other fields, and a text that
// stands beside a vector under another name than `text`. Pure; any thread.
#include <optional>
#include <string>

#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/vector_routes.hpp"

namespace waggle::ctl {

struct path_roles {
  field_roles fields;      ///< its id and its text can be paths
  bool nested_id = false;  ///< the id is one
  bool nested_text = false;
  std::string copied_text;  ///< the path of a text that is `content` and also keeps its place in the payload, or ""
  std::string copied_key;   ///< that place
  vector_routes vectors;
  /// Set if a text is not to be embedded while its payload has a vector under any other name.
  std::optional<name_set> sampled_vectors;
};

/// As choose_roles(). Where that finds a dense vector, its choices stand, and no field leaves the payload unless an
/// option names it.
result<path_roles> choose_path_roles(const field_survey& fields, const path_survey& paths,
                                     const reader_options& options, field_kind kind, bool vectors_elsewhere,
                                     source_layout& layout);

}  // namespace waggle::ctl
