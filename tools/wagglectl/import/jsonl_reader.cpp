#include "tools/wagglectl/import/jsonl_reader.hpp"

#include <algorithm>
#include <cmath>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/path_survey.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {
namespace {
/// As pandas' to_json writes a table unless told otherwise, and as parallel lists: no member is a single value or a vector.
bool holds_whole_table(const field_survey& fields) {
  const auto of_one_record = [](const field_profile& field) {
    const bool nested = field.values == field.arrays + field.objects && field.texts == 0;
    return !nested || field.name == "named_vectors" || (field.vectors > 0 && field.arrays > 0 && (field.fractional || names_a_vector(field.name) || field.name == "data"));
  };
  return fields.fields().size() > 1 && std::ranges::none_of(fields.fields(), of_one_record);
}
}  // namespace

result<void> jsonl_reader::open() {
  bool whole = false;
  const auto sample = peek_sample(whole);
  if (!sample) return sample.error();
  framing_ = detect_point_framing(*sample, whole, options_);
  path_survey paths;
  const auto fields = survey(sample->substr(framing_.start), whole, paths);
  const bool one_object = framing_.what != json_framing::kind::array && std::ranges::all_of(fields.fields(), [](const auto& field) { return field.values <= 1; });
  if (whole && one_object && options_.vector_field.empty() && holds_whole_table(fields))
    return failure(ec::validation_error, "The source is one object that seems to hold a whole table, in " + name_list(fields.names()) +
                                             "; write one object for each record, as pandas does with to_json(orient='records'). If it is one record, add --vector-field");
  in_.consume(framing_.start);
  from_node_ = true;
  for (const char* name : {"vector", "data", "payload", "metadata", "collection"})
    from_node_ = from_node_ && fields.find(name) != nullptr;
  options_.own_export = options_.own_export || from_node_;
  auto roles = choose_path_roles(fields, paths, options_, field_kind::member, has_vector_source(), layout_);
  if (!roles) return roles.error();
  roles_ = roles->fields;
  paths_ = path_reader(std::move(*roles));
  // As later imports do, which find a collection with named vectors.
  options_.integer_ids = options_.integer_ids || !layout_.named_vectors.empty();
  for (const auto& name : roles_.components) component_index_.emplace(name, component_index_.size());
  layout_.counts_lines = framing_.what == json_framing::kind::lines;
  if (framing_.what == json_framing::kind::array) layout_.dialect = framing_.keyed ? "one object" : "one array";
  if (framing_.what == json_framing::kind::sequence) layout_.dialect = "objects of several lines";
  if (!framing_.wrapper.empty())
    layout_.notes.push_back("the records are in " + in_quotes(framing_.wrapper) +
                            "; the rest of the outer object is left out");
  if (bare_vectors_) layout_.vector = "each record";
  from_node_ = from_node_ && roles_.vector == "vector";
  if (from_node_)
    layout_.notes.emplace_back(
        "these are points as a node lists them; 'data', 'collection' and 'version' are left out");
  describe_payload(fields, paths);
  return {};
}

field_survey jsonl_reader::survey(std::string_view sample, bool whole, path_survey& paths) {
  if (!whole && framing_.what == json_framing::kind::lines) sample = sample.substr(0, sample.rfind('\n') + 1);
  memory_source source(sample);
  buffered_input in(source, 4096);
  field_survey fields;
  for (std::size_t records = 0; records < sample_records_max;) {
    const auto status = split_json(in, framing_, line_);
    if (!status || *status == split_status::end) break;
    if (*status != split_status::record) continue;
    const auto record = parser_.parse(line_);
    if (!record) continue;
    ++records;
    bare_vectors_ = bare_vectors_ || record->is_array();
    if (!record->is_object()) continue;
    for (const auto member : record->as_object()) {
      if (fields.fields().size() < csv_columns_max) fields.at(member.key).see(json_value(member.value));
      paths.see_member(member.key, json_value(member.value));
    }
  }
  bare_vectors_ = bare_vectors_ && fields.fields().empty();
  return fields;
}

void jsonl_reader::describe_payload(const field_survey& fields, const path_survey& paths) {
  const auto is_object = [this](const field_profile& field) {
    return field.objects > 0 && std::count(roles_.objects.begin(), roles_.objects.end(), field.name) > 0;
  };
  const bool any_object = std::any_of(fields.fields().begin(), fields.fields().end(), is_object);
  for (const auto& field : fields.fields()) {
    if (paths_.empties(paths, field.name)) continue;
    if (is_object(field)) layout_.payload.emplace_back(field.name, "its members");
    if (field.name == roles_.vector || has_role(field.name, field.objects > 0)) continue;
    if (any_object && (field.name == "expires_at" || field.name == "sparse")) continue;
    if (options_.payload_wanted(field.name)) layout_.payload.emplace_back(field.name, field.type_name());
  }
}

read_event jsonl_reader::read(import_record& out) {
  for (;;) {
    const auto status = split_json(in_, framing_, line_);
    if (status && *status == split_status::end) return read_event::end;
    position_ = ++consumed_;
    if (!status) return fail(status.error().message);
    if (*status == split_status::too_long) return reject("it is over " + format_bytes(record_bytes_max));
    if (*status == split_status::record) break;
  }
  auto value = parser_.parse(line_);
  if (!value) return reject("it " + value.error().subject);
  if (bare_vectors_ && value->is_array()) return read_vector(*value, out) ? read_event::record : read_event::reject;
  if (!value->is_object()) return reject("it is not a JSON object");
  const auto event = convert(*value, out);
  if (event == read_event::record)
    for (const auto& change : parser_.changes()) warn(change);
  return event;
}

bool jsonl_reader::read_id(json_value member, import_record& out) {
  constexpr double exact_max = 9007199254740992.0;
  std::uint64_t number = 0;
  if (member.missing()) return true;
  bool is_number = member.get_uint64(number);
  // pandas writes whole numbers as 7.0 if their column has a gap.
  if (const double real = member.as_double(); !is_number && member.is_number() && real >= 0 && real < exact_max) {
    is_number = real == std::trunc(real);
    number = static_cast<std::uint64_t>(real);
  }
  out.integer_id = is_number && options_.integer_ids;
  if (member.is_string())
    out.id = member.as_string();
  else if (is_number)
    out.id = std::to_string(number);
  else {
    reason_ = "its id is neither a string nor an integer from 0";
    return false;
  }
  if (!out.id.empty()) return true;
  reason_ = "its id is empty";
  return false;
}

std::pair<std::string_view, json_value> jsonl_reader::vector_member(json_value object) const {
  if (options_.no_vector || has_vector_source() || !roles_.components.empty()) return {};
  if (paths_.roles().vectors.replace_plain_vector()) return {};
  const auto chosen = roles_.vector.empty() ? json_value() : object[roles_.vector];
  const bool established =
      roles_.vector.empty() || roles_.vector == "vector" || roles_.vector == "embedding" || roles_.vector == "data";
  if (established && options_.vector_field.empty())
    for (const std::string_view name : {"vector", "embedding", "data"}) {
      const auto member = object[name];
      if (member.missing() || name == roles_.text) continue;
      // `data` is a common name for other things; only an array is taken for a vector, and in a source without
      // vectors only one of numbers.
      const bool numbers = member.is_array() && member.as_array().begin() != member.as_array().end() &&
                           (*member.as_array().begin()).is_number();
      if (name == "vector" || numbers || (name == roles_.vector && (name != "data" || member.is_array())))
        return {name, member};
    }
  if (chosen.present() && roles_.vector != "data") return {roles_.vector, chosen};
  if (chosen.present() && !options_.vector_field.empty()) return {roles_.vector, chosen};
  if (object["vector"].is_null()) return {"vector", json_value()};
  return {};
}

bool jsonl_reader::read_vector(json_value member, import_record& out) {
  if (member.is_string()) {
    if (marks_missing_value(member.as_string())) return true;
    const auto parsed = read_vector_text(member.as_string(), out.vector);
    if (!parsed) reason_ = "its vector " + parsed.error().message;
    return parsed.has_value();
  }
  const auto floats = read_floats(member, "vector", out.vector);
  if (floats) return true;
  if (member.is_array()) {
    const auto text = member.to_text();
    // Numbers in quotes, or a matrix of one row.
    if (text.find_first_of("\"[", 1) != std::string::npos && parse_vector_text(text, out.vector)) return true;
    if (text.find("null") != std::string::npos) {
      reason_ = "its vector holds a null, a NaN or an infinity";
      return false;
    }
  }
  reason_ = "its vector is not valid: " + floats.error().message;
  if (member.is_object()) reason_ += "; if it is inside that object, give its path with --vector-field";
  return false;
}

bool jsonl_reader::read_components(json_value object, import_record& out) {
  std::vector<bool> found(roles_.components.size());
  out.vector.resize(found.size());
  for (const auto member : object.as_object()) {
    const auto index = component_index_.find(member.key);
    if (index == component_index_.end() || !member.value.is_number()) continue;
    out.vector[index->second] = static_cast<float>(json_value(member.value).as_double());
    found[index->second] = true;
  }
  const auto gap = std::find(found.begin(), found.end(), false);
  if (gap == found.end()) return true;
  out.vector.clear();
  if (std::find(found.begin(), found.end(), true) == found.end()) return true;
  reason_ =
      in_quotes(roles_.components[static_cast<std::size_t>(gap - found.begin())]) + " of its vector is not a number";
  return false;
}

bool jsonl_reader::read_expiry(json_value member) {
  constexpr std::int64_t year_1973_ms = 100'000'000'000;
  std::int64_t ms = 0;
  if (!member.get_int64(ms) || ms <= 0 || ms > options_.now_ms) return true;
  if (options_.accept_expired) {
    warn("it has expired since the export, and is left out");
    return true;
  }
  reason_ = "its expires_at is in the past (" + format_rfc3339(ms) + ")";
  if (ms < year_1973_ms) reason_ += "; it takes Unix milliseconds, not seconds";
  return false;
}

bool jsonl_reader::has_role(std::string_view name, bool is_object) const {
  if (from_node_ && (name == "data" || name == "collection" || name == "version")) return true;
  return name == roles_.id || name == roles_.text || component_index_.contains(name) ||
         (name == "named_vectors" && is_object) || std::count(roles_.objects.begin(), roles_.objects.end(), name) > 0;
}

read_event jsonl_reader::convert(json_value object, import_record& out) {
  if (!read_id(paths_.find(object, roles_.id), out)) return read_event::reject;
  out.has_named_vectors = object["named_vectors"].is_object();
  const auto [vector_name, vector] = vector_member(object);
  if (!vector.missing()) {
    if (!read_vector(vector, out)) return read_event::reject;
    if (vector.is_array() && !out.has_vectors()) return reject("its vector is empty");
  }
  if (!roles_.components.empty() && !read_components(object, out)) return read_event::reject;
  if (const auto text = paths_.find(object, roles_.text); !text.missing()) {
    if (!text.is_string()) return reject("its text is not a string");
    out.text = text.as_string();
    out.has_text = true;
  }
  if (!read_payload(object, vector_name, out)) return read_event::reject;
  std::vector<std::string> warnings;
  if (const auto completed = paths_.complete(object, out, warnings); !completed) return reject(completed.error().message);
  for (const auto& warning : warnings) warn(warning);
  return read_event::record;
}

bool jsonl_reader::read_payload(json_value object, std::string_view vector_name, import_record& out) {
  payload_builder payload(options_, out.text);
  bool explicit_payload = false;
  for (const auto& name : roles_.objects) {
    auto member = object[name];
    if (member.missing() || (member.is_string() && member.as_string().empty())) continue;
    if (member.is_string())
      if (const auto nested = nested_parser_.parse(member.as_string())) member = *nested;
    if (member.is_object()) {
      paths_.add_members_to_payload(payload, name, member);
      explicit_payload = true;
    } else if (explicit_payload) {
      payload.add(name, object[name].to_text());
    } else {
      reason_ = "its payload is not an object";
      return false;
    }
  }
  if (explicit_payload && !read_expiry(object["expires_at"])) return false;
  for (const auto member : object.as_object()) {
    const json_value value(member.value);
    const bool for_node =
        member.key == "named_vectors"
            ? out.has_named_vectors
            : explicit_payload && (member.key == "expires_at" || (member.key == "sparse" && value.is_object()));
    if ((explicit_payload && value.missing()) || paths_.takes(member.key)) continue;
    if (for_node) out.more.append(",\"").append(member.key).append("\":").append(value.to_text());
    if (for_node || (member.key == vector_name && !vector_name.empty()) || has_role(member.key, value.is_object()))
      continue;
    if (options_.payload_wanted(member.key)) paths_.add_to_payload(payload, member.key, value);
  }
  for (const auto& renaming : payload.renamings()) warn(renaming);
  out.payload = payload.finish();
  return true;
}

}  // namespace waggle::ctl
