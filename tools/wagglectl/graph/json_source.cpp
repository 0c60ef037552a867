// Nodes and relationships from JSON: flat objects, objects with `properties`, and APOC's exports.
#include <algorithm>
#include <cmath>
#include <utility>

#include "base/text_out.hpp"
#include "tools/wagglectl/graph/graph_source.hpp"
#include "tools/wagglectl/import/json_splitter.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {

/// APOC begins a record with its kind in `type`. In a flat record, `type` may have those values as well.
entity_kind apoc_kind(json_value object) {
  const auto type = text_of(object["type"]);
  const bool is_node = type == "node";
  if (!is_node && (type != "relationship" || !object["label"].is_string())) return entity_kind::unknown;
  if (object.size() <= 2 && object.as_object().begin().key() != "type") return entity_kind::unknown;
  for (const auto [name, value] : object.as_object()) {
    const bool of_kind = is_node ? name == "labels" : name == "label" || name == "start" || name == "end";
    if (!of_kind && name != "type" && name != "id" && name != "properties") return entity_kind::unknown;
  }
  return is_node ? entity_kind::node : entity_kind::relationship;
}

entity_kind kind_of_list(std::string_view name) {
  if (name == "nodes" || name == "vertices") return entity_kind::node;
  const bool relationships = name == "relationships" || name == "rels" || name == "edges" || name == "links";
  return relationships ? entity_kind::relationship : entity_kind::unknown;
}

class json_source final : public graph_source {
 public:
  using graph_source::graph_source;

  result<void> open() override {
    layout_.emplace_back("format", "json");
    return {};
  }

 private:
  result<bool> scan_file(graph_file& file, const record_visitor& visit) override {
    const auto stream = stream_of(file, "jsonl");
    if (!stream) return stream.error();
    auto& in = (*stream)->input();
    bool whole = false;
    const auto sample = sample_of(in, whole);
    if (!sample) return sample.error();
    const auto framing = detect_framing(*sample, whole, reading_options());
    file.counts_lines = framing.what == json_framing::kind::lines;
    if (!framing.wrapper.empty()) return scan_document(file, in, visit);
    in.consume(framing.start);
    std::string text;
    for (std::uint64_t position = 1;; ++position) {
      const auto status = split_json(in, framing, text);
      if (!status)
        return failure(ec::parse_error,
                       "record " + std::to_string(position) + " is damaged: " + status.error().message);
      if (*status == split_status::end) return true;
      if (*status == split_status::blank) continue;
      begin_record({&file, position}, argument_.kind);
      if (*status == split_status::too_long) {
        reject("it is over " + format_bytes(record_bytes_max));
      } else if (const auto value = parser_.parse(text)) {
        for (const auto& change : parser_.changes()) warn(change);
        read_record(*value);
      } else {
        reject("it " + value.error().subject);
      }
      if (!visit(record_)) return false;
    }
  }

  /// One object with lists of records, such as `nodes` and `links`. It is parsed as a whole.
  result<bool> scan_document(const graph_file& file, buffered_input& in, const record_visitor& visit) {
    std::string text;
    for (;;) {
      const auto bytes = in.window();
      if (!bytes) return bytes.error();
      if (bytes->empty()) break;
      text += *bytes;
      in.consume(bytes->size());
    }
    const auto document = parser_.parse(std::string_view(text).substr(text.find('{')));
    if (!document) return failure(ec::parse_error, "it " + document.error().subject);
    begin_record({&file, 1}, argument_.kind);
    for (const auto& change : parser_.changes()) warn(change);
    std::uint64_t position = 0;
    for (const auto member : document->as_object()) {
      const json_value list(member.value);
      const auto kind = kind_of_list(member.key);
      if (!list.is_array() ||
          (kind == entity_kind::unknown && list.size() > 0 && !(*list.as_array().begin()).is_object())) {
        warn("the member " + in_quotes(member.key) + " of the outer object is left out");
        continue;
      }
      for (const auto item : list.as_array()) {
        begin_record({&file, ++position}, kind == entity_kind::unknown ? argument_.kind : kind);
        read_record(json_value(item));
        if (!visit(record_)) return false;
      }
    }
    return true;
  }

  /// Records mostly have the members of the one before, so the last header is kept.
  const result<graph_header>& header_for(json_value object, bool from_apoc) {
    std::vector<std::string> names;
    for (const auto member : object.as_object()) {
      const bool envelope = (member.key == "properties" && (member.value.is_object() || member.value.is_null())) ||
                            (from_apoc && member.key == "type");
      if (!envelope) names.emplace_back(member.key);
    }
    if (names == names_ && record_.kind == kind_ && from_apoc == from_apoc_ && header_known_) return header_;
    source_argument argument = argument_;
    argument.kind = record_.kind;
    if (argument.kind != argument_.kind || (from_apoc && argument.kind == entity_kind::relationship))
      argument.names.clear();
    header_ = read_header(names, false, argument, settings_.options, settings_.types);
    names_ = std::move(names);
    kind_ = record_.kind;
    from_apoc_ = from_apoc;
    header_known_ = true;
    if (header_) note_names(*header_);
    if (header_ && described_.insert(header_->kind).second) describe(*header_, false);
    return header_;
  }

  void read_record(json_value object) {
    if (!object.is_object()) return reject("it is not a JSON object");
    const auto stated = apoc_kind(object);
    const bool from_apoc = stated != entity_kind::unknown;
    if (from_apoc) record_.kind = stated;
    const auto& header = header_for(object, from_apoc);
    if (!header) return reject(header.error().message);
    record_.kind = header->kind;
    if (record_.kind == entity_kind::unknown)
      record_.kind = text_of(object["_start"]).empty() && !object["_start"].is_number() ? entity_kind::node
                                                                                        : entity_kind::relationship;
    for (const auto& field : header->fields)
      if (field.role != field_role::none) read_role(field, object[field.name]);
    const auto nested = object["properties"];
    const bool has_envelope = from_apoc || nested.is_object();
    for (const auto& field : header->fields) {
      if (field.property.empty() || (has_envelope && field.role == field_role::id)) continue;
      // APOC's id of a relationship is a number within the database that wrote the file.
      if (from_apoc && field.name == "id") continue;
      if (nested[field.name].present()) reject(in_quotes(field.name) + " is both in 'properties' and beside it");
      read_property(field.name, object[field.name]);
    }
    if (nested.is_object()) {
      std::set<std::string_view> names;
      for (const auto member : nested.as_object()) {
        if (!names.insert(member.key).second) reject("two properties have the name " + in_quotes(member.key));
        read_property(member.key, json_value(member.value));
      }
    }
    if (record_.kind == entity_kind::node && !header->find(field_role::id)) warn("the node has no id; see --id-field");
    finish_record(*header);
  }

  void read_role(const graph_field& field, json_value value) {
    constexpr double exact_max = 9007199254740992.0;
    if ((field.role == field_role::start || field.role == field_role::end) && value.is_object()) value = value["id"];
    if (value.missing()) return;
    if (field.role == field_role::label && value.is_array()) {
      for (const auto item : value.as_array()) {
        if (!item.is_string()) reject(in_quotes(field.name) + " is not a list of strings");
        add_label(text_of(json_value(item)));
      }
    } else if (value.is_string()) {
      set_role(field, value.as_string());
    } else if (value.is_integer()) {
      set_role(field, value.to_text());
    } else if (const double real = value.as_double();
               value.is_number() && real == std::trunc(real) && std::abs(real) < exact_max) {
      // pandas writes whole numbers as 7.0 if their column has a gap.
      set_role(field, std::to_string(static_cast<std::int64_t>(real)));
    } else {
      reject(in_quotes(field.name) + " is neither a string nor an integer");
    }
  }

  void read_property(std::string_view name, json_value value) {
    property_type type;
    if (const auto declared = settings_.types.find(name); declared != settings_.types.end()) {
      type = declared->second;
      settings_.names_seen.insert(declared->first);
      if (type.is_temporal()) temporal_.insert(*declared);
    }
    if (value.is_null() || type.kind == value_kind::ignored) return;
    const auto json = json_property(value, type, settings_.options.array_delimiter);
    add_property(name, json ? "" : value.is_string() ? std::string(value.as_string()) : value.to_text(), json);
  }

  lenient_json_parser parser_;
  result<graph_header> header_;
  // What `header_` was made for.
  std::vector<std::string> names_;
  entity_kind kind_ = entity_kind::unknown;
  bool from_apoc_ = false;
  bool header_known_ = false;
  std::set<entity_kind> described_;
};
}  // namespace

std::unique_ptr<graph_source> make_json_source(source_argument argument, std::vector<graph_file> files,
                                               source_settings& settings) {
  return std::make_unique<json_source>(std::move(argument), std::move(files), settings);
}

}  // namespace waggle::ctl
