#include "net/qdrant/index_needs.hpp"

#include <algorithm>

#include "storage/payload/declared_index.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle::qdrant {
namespace {

/// A list of conditions may also be given as a single one.
template <class Visit>
void each_listed(const json_value& list, Visit visit) {
  if (list.is_object()) visit(list);
  if (!list.is_array()) return;
  for (const auto element : list.as_array()) visit(json_value(element));
}

index_use use_of_value(const json_value& value) {
  if (value.is_bool()) return index_use::boolean;
  if (!value.is_string()) return index_use::integer;
  return canonical_uuid(value.as_string()) ? index_use::uuid : index_use::keyword;
}

class filter_walk {
 public:
  explicit filter_walk(filter_profile& out) : out_(out) {}

  /// `prefix` is the path of the enclosing `nested` conditions.
  void condition(const json_value& json, const std::string& prefix) {
    out_.key_bytes += prefix.size();
    if (out_.key_bytes > strict_key_bytes_max) return;
    if (const auto nested = json["nested"]; nested["key"].is_string()) {
      const auto key = nested["key"].as_string();
      return clauses(nested["filter"], prefix + std::string(key) + (key.ends_with("[]") ? "." : "[]."));
    }
    const auto key = first_present({json["key"], json["is_empty"]["key"], json["is_null"]["key"]});
    if (!key.is_string() && json["has_id"].missing() && json["has_vector"].missing() && json["slice"].missing())
      return clauses(json, prefix);
    ++out_.conditions;
    const auto match = json["match"];
    out_.longest_list =
        std::max({out_.longest_list, json["has_id"].size(), match["any"].size(), match["except"].size()});
    if (key.is_string()) field(json, prefix + std::string(key.as_string()));
  }

  void clauses(const json_value& json, const std::string& prefix) {
    for (const auto& list : {json["must"], json["should"], json["must_not"], json["min_should"]["conditions"]})
      each_listed(list, [&](const json_value& one) { condition(one, prefix); });
  }

 private:
  static json_value first_present(std::initializer_list<json_value> values) {
    const auto* found = std::ranges::find_if(values, [](const json_value& v) { return !v.missing(); });
    return found == values.end() ? json_value() : *found;
  }

  void field(const json_value& json, std::string key) {
    const auto match = json["match"], range = json["range"];
    const auto list = first_present({match["any"], match["except"]});
    auto use = index_use::any;
    if (list.is_array()) {
      if (list.size() == 0) return;  // decided without a look at the payload
      use = index_use::uuid;
      for (const auto element : list.as_array())
        if (use == index_use::uuid) use = use_of_value(json_value(element));
    } else if (!match["value"].missing()) {
      use = use_of_value(match["value"]);
    } else if (!match.missing()) {
      use = !match["phrase"].missing()   ? index_use::phrase
            : !match["prefix"].missing() ? index_use::prefix
                                         : index_use::text;
    } else if (!range.missing()) {
      use = first_present({range["lt"], range["lte"], range["gt"], range["gte"]}).is_string() ? index_use::time
                                                                                              : index_use::range;
    } else if (first_present({json["geo_bounding_box"], json["geo_radius"], json["geo_polygon"]}).present()) {
      use = index_use::geo;
    }
    out_.needs.push_back({std::move(key), use});
  }

  filter_profile& out_;
};

void add_formula_needs(const json_value& json, filter_profile& out) {
  const auto need = [&out](const json_value& key, index_use use) {
    if (key.is_string()) out.needs.push_back({std::string(key.as_string()), use});
  };
  if (json.is_string() && !json.as_string().starts_with("$score")) need(json, index_use::number);
  if (json.is_array())
    for (const auto element : json.as_array()) add_formula_needs(json_value(element), out);
  if (!json.is_object()) return;
  need(json["geo_distance"]["to"], index_use::geo);
  need(json["datetime_key"], index_use::time);
  for (const auto* name : {"sum", "mult", "neg", "abs", "sqrt", "exp", "log10", "ln"})
    add_formula_needs(json[name], out);
  for (const auto* name : {"div", "pow", "lin_decay", "exp_decay", "gauss_decay"})
    for (const auto* operand : {"left", "right", "base", "exponent", "x", "target"})
      add_formula_needs(json[name][operand], out);
  filter_walk(out).condition(json, "");
}

}  // namespace

filter_profile profile_filter(const json_value& filter) {
  filter_profile profile;
  filter_walk(profile).clauses(filter, "");
  return profile;
}

filter_profile profile_formula(const json_value& expression) {
  filter_profile profile;
  add_formula_needs(expression, profile);
  return profile;
}

bool serves(const json_value& schema, index_use use) {
  const auto named = schema.is_object() ? schema["type"] : schema;
  const auto type = named.is_string() ? named.as_string() : "";
  const auto option = [&schema](std::string_view name, bool otherwise) {
    return schema[name].is_bool() ? schema[name].as_bool() : otherwise;
  };
  const bool integer_lookup = type == "integer" && option("lookup", true);
  switch (use) {
    case index_use::any: return true;
    case index_use::keyword: return type == "keyword";
    case index_use::prefix: return type == "keyword" && option("prefix", false);
    case index_use::uuid: return type == "keyword" || type == "uuid";
    case index_use::integer: return integer_lookup;
    case index_use::boolean: return type == "bool";
    case index_use::number: return type == "integer" || type == "float";
    case index_use::range: return type == "float" || (type == "integer" && option("range", true));
    case index_use::time: return type == "datetime";
    case index_use::text: return type == "text";
    case index_use::phrase: return type == "text" && option("phrase_matching", false);
    case index_use::geo: return type == "geo";
    case index_use::grouping: return type == "keyword" || type == "uuid" || type == "bool" || integer_lookup;
  }
  return false;
}

std::string_view types_serving(index_use use) {
  switch (use) {
    case index_use::keyword: return "keyword";
    case index_use::prefix: return "keyword with prefix";
    case index_use::uuid: return "keyword, uuid";
    case index_use::integer: return "integer";
    case index_use::boolean: return "bool";
    case index_use::number:
    case index_use::range: return "float, integer";
    case index_use::time: return "datetime";
    case index_use::text: return "text";
    case index_use::phrase: return "text with phrase_matching";
    case index_use::geo: return "geo";
    case index_use::grouping: return "bool, integer, keyword, uuid";
    case index_use::any: break;
  }
  return "bool, datetime, float, geo, integer, keyword, text, uuid";
}

}  // namespace waggle::qdrant
