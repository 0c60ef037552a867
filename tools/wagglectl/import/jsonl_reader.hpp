#pragma once
// JSON Lines and JSON arrays: {id?, vector, text?, payload|metadata?, expires_at?, …}. Members that have no other
// meaning join the payload. `expires_at` and `sparse` have theirs only beside a payload.
#include <unordered_map>

#include "base/json.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/json_splitter.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/path_reader.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

class jsonl_reader final : public record_reader {
 public:
  using record_reader::record_reader;
  result<void> open() override;

 private:
  field_survey survey(std::string_view sample, bool whole, path_survey& paths);
  void describe_payload(const field_survey& fields, const path_survey& paths);
  read_event read(import_record& out) override;
  read_event convert(json_value object, import_record& out);
  // These give false, with reason_ set, when the record is to be rejected.
  bool read_id(json_value member, import_record& out);
  bool read_vector(json_value member, import_record& out);
  bool read_components(json_value object, import_record& out);
  bool read_expiry(json_value member);
  bool read_payload(json_value object, std::string_view vector_name, import_record& out);
  /// The member that holds the vector and its name; an empty name when there is none.
  std::pair<std::string_view, json_value> vector_member(json_value object) const;
  /// Whether the member is the id, the text, a component, the named vectors, a payload object or part of a listing.
  bool has_role(std::string_view name, bool is_object) const;

  lenient_json_parser parser_;
  lenient_json_parser nested_parser_;  ///< for a payload that is written as a string
  json_framing framing_;
  field_roles roles_;
  path_reader paths_;
  std::unordered_map<std::string_view, std::size_t> component_index_;  ///< the names are those in roles_
  bool from_node_ = false;     ///< records are points as the REST API lists them
  bool bare_vectors_ = false;  ///< records are arrays of numbers, not objects
  std::string line_;
};

}  // namespace waggle::ctl
