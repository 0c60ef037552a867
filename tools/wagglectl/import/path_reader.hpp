#pragma once
// Takes from a record what path_roles has chosen, and leaves the rest for the payload. One thread at a time.
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/path_roles.hpp"

namespace waggle::ctl {

class payload_builder;

class path_reader {
 public:
  path_reader() = default;
  explicit path_reader(path_roles roles);
  const path_roles& roles() const { return roles_; }

  /// The member with this name, or else the value at this path. It is valid until the next call of any function.
  json_value find(json_value record, std::string_view path);
  /// Whether the field, or something in it, has one of these roles.
  bool reads(std::string_view field) const;
  /// Whether all of the field leaves the payload.
  bool takes(std::string_view field) const;
  /// Whether that is so for all that the sample has in it.
  bool empties(const path_survey& survey, std::string_view field) const;

  void add_to_payload(payload_builder& payload, std::string_view field, const json_value& value) const;
  void add_members_to_payload(payload_builder& payload, std::string_view field, const json_value& object) const;
  /// Adds the vectors and the copied text to a record that has its payload. A failure is the reason to reject it.
  result<void> complete(const json_value& record, import_record& out, std::vector<std::string>& warnings);

 private:
  json_value opened(const json_value& value);
  /// The JSON of the value at `path` without what is taken from it; none if nothing is left.
  std::optional<std::string> rest_of(const std::string& path, const json_value& value) const;
  result<void> add_container(const json_value& container, import_record& out);
  result<void> add_vector(const vector_route& route, const json_value& value, import_record& out);

  path_roles roles_;
  std::vector<std::string> taken_;
  // For JSON that is written as text. The text may belong to the document that was parsed last, so they take turns.
  std::array<lenient_json_parser, 2> parsers_;
  std::size_t next_parser_ = 0;
  json_parser payload_parser_;
  std::string named_;   ///< the members of the record's `named_vectors`, each behind a comma
  std::string sparse_;  ///< the record's `sparse`
};

}  // namespace waggle::ctl
