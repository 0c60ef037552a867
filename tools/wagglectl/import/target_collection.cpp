#include "tools/wagglectl/import/target_collection.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
std::vector<named_vector_layout> named_vectors_of(const json_value& declared) {
  std::vector<named_vector_layout> all;
  if (!declared.is_object()) return all;
  for (const auto member : declared.as_object()) {
    const json_value space(member.value);
    auto& one = all.emplace_back(named_vector_layout{std::string(member.key)});
    for (const auto shape : {vector_shape::sparse, vector_shape::multi})
      if (text_of(space["type"]) == vector_shape_name(shape)) one.shape = shape;
    if (one.shape != vector_shape::sparse) one.dimension = number_of(space["dimension"]);
  }
  return all;
}

void declare_named_vectors(json_writer& writer, const new_collection& wanted) {
  writer.key("named_vectors").begin_object();
  for (const auto& [name, shape, dimension] : wanted.named_vectors) {
    writer.key(name).begin_object().member("type", vector_shape_name(shape));
    if (shape != vector_shape::sparse) writer.member("dimension", dimension).member("metric", wanted.metric);
    writer.end_object();
  }
  writer.end_object();
}

collection_facts facts_of(const json_value& collection) {
  const auto source = text_of(collection["vector_source"]);
  const auto analysis = collection["text_analysis"];
  return {std::string(text_of(collection["created_at"])),
          number_of(collection["dimension"]),
          metric_option(text_of(collection["similarity_metric"])),
          number_of(collection["vector_count"]),
          collection["named_vectors"].is_object(),
          text_of(collection["embedding_provider"]) == "bm25",
          std::string(text_of(collection["embedding_provider"])),
          std::string(text_of(analysis["language"])),
          named_vectors_of(collection["named_vectors"]),
          source != "client" && source != "none",
          analysis.is_object() ? analysis.to_text() : "{}",
          fields_of_analysis(analysis),
          collection["optional_vector"].is_bool() && collection["optional_vector"].as_bool(),
          collection["ttl_secs"].is_number()};
}

/// Joining the chunks of a text does not restore all of its white space.
std::string without_space(std::string_view text) {
  std::string out(text);
  std::erase_if(out, [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
  return out;
}

/// Within the precision of float16, so that one matrix saved in two types is the same.
bool about_equal(const std::vector<float>& ours, const std::vector<float>& stored, bool by_direction) {
  constexpr double tolerance = 2e-3;
  if (ours.size() != stored.size()) return false;
  const auto length = [](const std::vector<float>& vector) {
    double squares = 0;
    for (const double component : vector) squares += component * component;
    return std::sqrt(squares);
  };
  const double scale = by_direction && length(stored) > 0 ? length(ours) / length(stored) : 1;
  double squares = 0;
  for (std::size_t i = 0; i < ours.size(); ++i) squares += std::pow(ours[i] - scale * stored[i], 2);
  return std::sqrt(squares) <= tolerance * length(ours);
}

/// Dense ones are compared by their direction, because each has a metric of its own. Of a multivector, the first row
/// counts.
bool holds_named_vectors(const json_value& point, const import_record& record) {
  const auto numbers_in = [](json_value vector) {
    if (vector.is_array() && vector.size() > 0 && (*vector.as_array().begin()).is_array())
      vector = json_value(*vector.as_array().begin());
    std::vector<float> numbers;
    return read_floats(vector.is_object() ? vector["values"] : vector, "vector", numbers) ? numbers
                                                                                          : std::vector<float>();
  };
  json_parser parser;
  const auto own = parser.parse("{" + record.more.substr(1) + "}");
  if (!own || !(*own)["named_vectors"].is_object()) return false;
  // Qdrant's route has all of them in `vector`.
  const auto all_stored = point["named_vectors"].is_object() ? point["named_vectors"] : point["vector"];
  for (const auto member : (*own)["named_vectors"].as_object()) {
    const json_value ours(member.value), stored = all_stored[member.key];
    const bool sparse = ours.is_object();
    if (stored.missing() ||
        (sparse && (!stored["indices"].is_array() || ours["indices"].to_text() != stored["indices"].to_text())))
      return false;
    if (!about_equal(numbers_in(ours), numbers_in(stored), !sparse)) return false;
  }
  return true;
}

bool holds_record(const json_value& point, const import_record& record, bool by_direction) {
  const auto content = point["payload"]["content"];
  if (!record.text.empty() && content.is_string())
    return without_space(content.as_string()) == without_space(record.text);
  if (record.vector.empty()) return record.has_named_vectors && holds_named_vectors(point, record);
  std::vector<float> stored;
  const auto vector = point["vector"].is_object() ? point["vector"][""] : point["vector"];
  return read_floats(vector, "vector", stored) && about_equal(record.vector, stored, by_direction);
}

bool has_other_fields(const json_value& point, const import_record& record, json_parser& parser) {
  if (!point["payload"].is_object()) return false;
  const auto own = parser.parse(record.payload.empty() ? "{}" : record.payload);
  // The node gives a chunked text a file_path.
  for (const auto member : point["payload"].as_object())
    if (member.key != "content" && member.key != "file_path" && own && !(*own)[member.key].present()) return true;
  return false;
}
}  // namespace

std::string metric_option(std::string_view name) {
  const std::string lower = lower_ascii(name);
  return lower.starts_with("dot") ? "dot" : lower;
}

outcome<std::optional<collection_facts>> target_collection::find() {
  const auto found = api_.get("/collections/" + encode_segment(name_));
  if (found) return std::optional(facts_of(*found));
  if (found.error().code == exit_code::not_found) return std::optional<collection_facts>();
  return found.error();
}

std::string wanted_analysis(const std::string& language, const weighted_fields& fields, const std::string& exported) {
  std::string analysis;
  if (language.empty())
    analysis = exported;
  else
    json_writer(analysis).begin_object().member("language", language).end_object();
  if (!fields.empty()) return analysis_with_fields(analysis.empty() ? "{}" : analysis, fields);
  json_parser parser;
  const auto before = parser.parse(exported);
  return before && (*before)["fields"].is_object() ? analysis_with_fields(analysis, fields_of_analysis(*before))
                                                   : analysis;
}

outcome<collection_facts> target_collection::declare(const new_collection& wanted,
                                                     const std::optional<exported_collection>& exported,
                                                     std::string_view provider) {
  std::string body;
  json_writer writer(body);
  writer.begin_object().member("name", name_).member("metric", wanted.metric);
  if (wanted.dimension != 0 || (exported && exported->has_named_vectors)) writer.member("dimension", wanted.dimension);
  if (!wanted.named_vectors.empty()) declare_named_vectors(writer, wanted);
  if (!provider.empty()) writer.member("embedding_provider", provider);
  if (exported && provider == exported->embedding_provider && !exported->vector_source.empty())
    writer.member("vector_source", exported->vector_source);
  else if (exported && provider == "bm25" && wanted.embedding_provider.empty())
    writer.member("vector_source", "automatic");  // to name bm25 alone is to choose word hashes
  const auto analysis = wanted_analysis(wanted.language, wanted.text_fields, exported ? exported->text_analysis : "");
  if (!analysis.empty()) writer.member_raw("text_analysis", analysis);
  if (exported) body += exported->members;
  const auto made = api_.post("/collections", body + "}");
  if (!made) return made.error();
  return facts_of(*made);
}

std::string target_collection::default_provider() {
  const auto stats = api_.get("/stats");
  return stats ? std::string(text_of((*stats)["default_provider"])) : std::string();
}

std::string target_collection::default_model() {
  auto name = default_provider();
  if (name == "bm25" || name == no_provider) name.clear();
  return name;
}

outcome<collection_facts> target_collection::create_as_exported(const new_collection& wanted,
                                                                const exported_collection& exported,
                                                                std::vector<std::string>& notes) {
  const auto& provider = exported.embedding_provider;
  auto made = declare(wanted, exported, provider);
  if (made || provider.empty() || made.error().code != exit_code::failed) return made;
  notes.push_back("the collection gets the node's default embedding provider, not " + in_quotes(provider) + ": " +
                  made.error().message);
  return declare(wanted, exported, "");
}

outcome<collection_facts> target_collection::create(const new_collection& wanted,
                                                    const std::optional<exported_collection>& exported,
                                                    std::vector<std::string>& notes) {
  if (exported && wanted.embedding_provider.empty()) return create_as_exported(wanted, *exported, notes);
  auto provider = wanted.embedding_provider;
  // Beside a dimension, the node chooses no model by itself.
  if (provider.empty() && wanted.embeds_missing) provider = default_model();
  // Unless it is named, `none` leaves room for vectors of the default dimension.
  const bool has_only_texts = wanted.dimension == 0 && wanted.named_vectors.empty();
  if (provider.empty() && has_only_texts && default_provider() == no_provider) provider = no_provider;
  return declare(wanted, exported, provider);
}

id_overlap target_collection::compare(const std::vector<import_record>& records, bool by_direction) {
  if (records.empty()) return {};
  std::map<std::string, const import_record*, std::less<>> by_id;
  for (const auto& record : records) by_id.emplace(record.id, &record);
  std::string body;
  json_writer writer(body);
  writer.begin_object().key("ids").begin_array();
  for (const auto& [id, record] : by_id) writer.value(id);
  const bool vectors = std::ranges::any_of(records, [](const auto& record) { return record.has_vectors(); });
  writer.end_array().member("with_payload", true).member("with_vector", vectors).end_object();
  id_overlap overlap;
  const auto answer = api_.post("/qdrant/collections/" + encode_segment(name_) + "/points", std::move(body));
  if (!answer) overlap.unchecked = answer.error().message;
  if (!answer || !(*answer)["result"].is_array()) return overlap;
  json_parser parser;
  for (const auto element : (*answer)["result"].as_array()) {
    const json_value point(element);
    const auto found =
        by_id.find(point["id"].is_string() ? std::string(point["id"].as_string()) : point["id"].to_text());
    if (found == by_id.end()) continue;
    const import_record& record = *found->second;
    if (holds_record(point, record, by_direction)) {
      ++overlap.same;
      if (has_other_fields(point, record, parser)) ++overlap.losing_fields;
    } else {
      if (overlap.different++ == 0) overlap.different_id = record.id;
      overlap.different_records.push_back(static_cast<std::size_t>(&record - records.data()));
    }
  }
  return overlap;
}

}  // namespace waggle::ctl
