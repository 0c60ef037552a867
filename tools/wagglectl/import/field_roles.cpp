#include "tools/wagglectl/import/field_roles.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <utility>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool has_part(std::string_view name, std::initializer_list<std::string_view> parts) {
  return std::any_of(parts.begin(), parts.end(), [name](auto part) { return name.find(part) != name.npos; });
}

bool is_plain_vector_name(std::string_view name) {
  return is_one_of(lower_ascii(name), {"vector", "vectors", "embedding", "embeddings", "emb", "vec"});
}

bool is_other_text_name(std::string_view lower) {
  return is_one_of(lower, {"content", "contents", "page_content", "document", "body", "passage", "sentence", "chunk"});
}

/// A field, or a family of numbered fields such as `v0`, `v1`, that could be the vector.
struct vector_candidate {
  std::string name;                          ///< for --vector-field: the field's, or the family's stem
  std::map<std::size_t, std::string> parts;  ///< of a family, by number
  std::size_t dimension = 0;
  bool fractional = false;
  bool regular = true;  ///< every value fits, and vectors have one dimension

  std::string shown() const {
    if (parts.empty()) return in_quotes(name);
    return in_quotes(parts.begin()->second) + " to " + in_quotes(parts.rbegin()->second);
  }
  std::string option() const { return "--vector-field " + (name.empty() ? parts.begin()->second : name); }

  /// The name fits a vector, but other lists of numbers as well.
  bool has_likely_name() const {
    std::string lower = lower_ascii(name);
    if (parts.empty()) return names_a_vector(name) || is_one_of(lower, {"values", "features"});
    if (lower.ends_with('_') || lower.ends_with('.')) lower.pop_back();
    return names_a_vector(lower) || is_one_of(lower, {"", "v", "dim"});
  }

  bool is_evident() const {
    if (parts.empty() && (is_plain_vector_name(name) || (fractional && names_a_vector(name)))) return true;
    if (name == "v" && parts.contains(0)) return true;
    return regular && dimension >= 2 && fractional && has_likely_name();
  }

  /// Too much like a vector to embed the text without asking. Coordinates, boxes and quarterly figures are not.
  bool suspicious() const {
    constexpr std::size_t long_enough = 16;
    if (regular && dimension >= 2 && has_likely_name()) return true;
    if (!regular || dimension < 3) return false;
    if (dimension >= long_enough) return fractional || !has_part(lower_ascii(name), {"id", "token", "mask", "label"});
    if (!fractional || (!parts.empty() && !parts.contains(0))) return false;
    return !has_part(lower_ascii(name), {"box", "coord", "loc", "pos", "geo", "score", "rating", "price", "colo", "rgb",
                                         "size", "time", "temp"});
  }
};

std::vector<vector_candidate> numbered_families(const field_survey& survey) {
  constexpr std::size_t digits_max = 6;
  std::map<std::string, vector_candidate> by_stem;
  for (const auto& field : survey.fields()) {
    const auto digits_at = field.name.find_last_not_of("0123456789") + 1;
    if (digits_at == field.name.size() || field.name.size() - digits_at > digits_max) continue;
    auto& family = by_stem[field.name.substr(0, digits_at)];
    family.name = field.name.substr(0, digits_at);
    family.parts.emplace(std::stoul(field.name.substr(digits_at)), field.name);
    family.dimension = family.parts.size();
    family.fractional = family.fractional || field.fractional;
    family.regular = family.regular && 2 * field.numbers >= field.values;
  }
  std::vector<vector_candidate> families;
  for (auto& [stem, family] : by_stem)
    if (family.parts.begin()->first <= 1) families.push_back(std::move(family));
  return families;
}

class role_chooser {
 public:
  role_chooser(const field_survey& survey, const reader_options& options, field_kind kind, source_layout& layout)
      : survey_(survey),
        options_(options),
        noun_(kind == field_kind::column ? "column" : "field"),
        in_json_(kind == field_kind::member),
        layout_(layout),
        families_(numbered_families(survey)) {}

  result<field_roles> choose(bool vectors_elsewhere) {
    const bool id_given = options_.id_field_given || options_.id_field != "id";
    const bool text_given = options_.text_field_given || options_.text_field != "text";
    roles_.id = id_given ? options_.id_field : spelling_of("id");
    roles_.text = text_given ? options_.text_field : spelling_of("text");
    roles_.vector = options_.vector_field;
    choose_objects();
    // Nothing is known of a source whose first records are all broken.
    if (survey_.fields().empty()) return roles_;
    if (auto known = check_given_names(id_given, text_given); !known) return known.error();
    if (!vectors_elsewhere && !options_.no_vector)
      if (auto chosen = choose_vector(); !chosen) return chosen.error();
    if (!vectors_elsewhere && layout_.vector.empty() && survey_.find(roles_.text) == nullptr)
      if (auto chosen = choose_other_text(); !chosen) return chosen.error();
    if (survey_.find(roles_.text) != nullptr) layout_.text = in_quotes(roles_.text);
    describe_id();
    for (const auto& name : options_.payload_fields)
      if (survey_.find(name) == nullptr && !has_objects_)
        layout_.notes.push_back("--payload-fields names " + in_quotes(name) + ", which the sample does not have");
    return roles_;
  }

 private:
  static failure refusal(std::string why) { return {ec::validation_error, std::move(why)}; }
  static failure listing(std::string why) {
    return {ec::validation_error, failure_reason::lists_fields, std::move(why)};
  }
  std::string all_fields() const { return "its " + noun_ + "s are " + name_list(survey_.names()); }

  /// The field that has this name in any letter case; the exact spelling wins.
  std::string spelling_of(const std::string& lower) const {
    if (survey_.find(lower) != nullptr) return lower;
    for (const auto& field : survey_.fields())
      if (lower_ascii(field.name) == lower && !is_given(field.name)) return field.name;
    return lower;
  }

  bool is_given(const std::string& name) const {
    return name == options_.id_field || name == options_.text_field || name == options_.vector_field;
  }

  void choose_objects() {
    for (const char* lower : {"payload", "metadata"}) {
      const std::string name = spelling_of(lower);
      const auto* field = survey_.find(name);
      const bool scalar = field != nullptr && field->values > 0 && field->objects == 0 && field->arrays == 0;
      if (scalar || is_given(name)) continue;
      roles_.objects.push_back(name);
      has_objects_ = has_objects_ || field != nullptr;
    }
  }

  const vector_candidate* given_family() const {
    for (const auto& family : families_)
      for (const char* joint : {"", "_", "."})
        if (family.name == options_.vector_field + joint) return &family;
    for (const auto& family : families_)
      if (family.name.empty() && family.parts.begin()->second == options_.vector_field) return &family;
    return nullptr;
  }

  result<void> check_given_names(bool id_given, bool text_given) const {
    std::string missing;
    const auto check = [&](bool given, const std::string& name, const char* option) {
      if (given && survey_.find(name) == nullptr)
        missing += (missing.empty() ? "no " : " and no ") + noun_ + " " + in_quotes(name) + " (" + option + ")";
    };
    check(id_given, options_.id_field, "--id-field");
    check(!options_.vector_field.empty() && given_family() == nullptr, options_.vector_field, "--vector-field");
    check(text_given, options_.text_field, "--text-field");
    if (missing.empty()) return {};
    return listing((in_json_ ? "The first records have " : "The header has ") + missing + "; the " + noun_ + "s are " +
                   name_list(survey_.names()));
  }

  result<void> take(const vector_candidate& candidate) {
    roles_.vector = candidate.parts.empty() ? candidate.name : "";
    std::size_t values = candidate.parts.empty() ? survey_.find(candidate.name)->values : 0;
    std::size_t expected = candidate.parts.empty() ? 0 : candidate.parts.begin()->first;
    for (const auto& [number, name] : candidate.parts) {
      if (number != expected++)
        return refusal("The vector in " + candidate.shown() + " lacks " +
                       in_quotes(candidate.name + std::to_string(expected - 1)) + "; add that " + noun_ +
                       ", or rename those that are not part of the vector");
      roles_.components.push_back(name);
      values += survey_.find(name)->values;
    }
    if (values > 0 || (survey_.find(roles_.text) == nullptr && other_texts().empty()))
      layout_.vector = candidate.shown();
    return {};
  }

  /// The names that release 0.1.0 took, in its order. They win over any other candidate.
  const field_profile* established_vector() const {
    for (const std::string_view name : {"vector", "embedding", "data"}) {
      const auto* field = survey_.find(name);
      if (field == nullptr || field->values == 0 || is_given(field->name)) continue;
      if (name == "data" ? in_json_ && field->vectors > 0 && field->arrays > 0
                         : name == "vector" || !in_json_ || field->bulky || field->vectors > 0)
        return field;
    }
    return nullptr;
  }

  std::vector<vector_candidate> candidates() const {
    std::vector<vector_candidate> all;
    for (const auto& field : survey_.fields()) {
      if (field.name.empty() || field.name == roles_.id || field.name == roles_.text) continue;
      // Under such a name, a value that cannot be read is a broken vector, not payload.
      const bool broken = field.bulky && is_plain_vector_name(field.name);
      if (field.vectors > 0 || broken)
        all.push_back({field.name,
                       {},
                       field.dimension,
                       field.fractional,
                       field.same_dimension && 2 * field.vectors > field.values});
    }
    all.insert(all.end(), families_.begin(), families_.end());
    return all;
  }

  result<void> choose_vector() {
    if (!options_.vector_field.empty()) {
      const auto* field = survey_.find(options_.vector_field);
      const auto* family = given_family();
      return family != nullptr && (field == nullptr || family->name.empty()) ? take(*family) : take({field->name});
    }
    if (const auto* field = established_vector()) return take({field->name});
    if (const auto* named = survey_.find("named_vectors"); in_json_ && named != nullptr && named->objects > 0) {
      layout_.vector = "'named_vectors'";
      return {};
    }
    std::vector<vector_candidate> named, others;
    for (auto& candidate : candidates()) {
      if (!in_json_ && candidate.name == "v" && candidate.parts.contains(0)) return take(candidate);
      if (candidate.is_evident())
        named.push_back(std::move(candidate));
      else if (candidate.regular && candidate.dimension >= 2)
        others.push_back(std::move(candidate));
    }
    if (named.size() == 1) return take(named.front());
    if (named.size() > 1) return ambiguity(named);
    if (auto chosen = choose_unnamed_vector(others); !chosen || !layout_.vector.empty()) return chosen;
    // Records behind the sample may have what it lacks. The JSON reader always looks for the established names.
    for (const auto& field : survey_.fields())
      if (field.values == 0 && is_plain_vector_name(field.name) && !(in_json_ && field.name == "embedding"))
        return take({field.name});
    return {};
  }

  result<void> choose_unnamed_vector(std::vector<vector_candidate>& others) {
    if (survey_.find(roles_.text) == nullptr && other_texts().empty()) {
      std::erase_if(others, [](const auto& one) { return !one.parts.empty() && !one.suspicious(); });
      if (others.size() == 1) return take(others.front());
      if (others.size() > 1) return ambiguity(others);
      return {};
    }
    for (const auto& one : others) {
      const std::string what = one.shown() + " (" + std::to_string(one.dimension) + " numbers)";
      if (one.suspicious())
        return refusal("The source has a text, and " + what + " looks like a vector; add " + one.option() +
                       " to import it as the vector, or --no-vector to keep it in the payload and embed the text");
      if (one.fractional || one.parts.empty())
        layout_.notes.push_back(what + " is payload; if it is the vector, add " + one.option());
    }
    return {};
  }

  static failure ambiguity(const std::vector<vector_candidate>& all) {
    std::string listed;
    for (const auto& one : all)
      listed += (listed.empty() ? "" : ", ") + one.shown() + " (" + std::to_string(one.dimension) + " numbers)";
    return refusal("The source has several possible vectors: " + listed + "; choose one, as with " +
                   all.front().option());
  }

  std::vector<std::string> other_texts() const {
    std::vector<std::string> names;
    for (const auto& field : survey_.fields())
      if (field.texts > 0 && is_other_text_name(lower_ascii(field.name)) && !is_given(field.name))
        names.push_back(field.name);
    return names;
  }

  result<void> choose_other_text() {
    const auto names = other_texts();
    if (names.size() > 1)
      return refusal("The source has several possible texts: " + name_list(names) + "; choose one with --text-field");
    if (names.empty())
      return listing("The source has neither a vector nor a text: " + all_fields() +
                     "; name one with --text-field or --vector-field" +
                     (in_json_ ? "" : ", or name the columns with --columns if the header is missing"));
    roles_.text = names.front();
    return {};
  }

  void describe_id() {
    if (const auto* id = survey_.find(roles_.id); id != nullptr) {
      layout_.id = in_quotes(roles_.id);
      return;
    }
    for (const auto& field : survey_.fields()) {
      const std::string lower = lower_ascii(field.name);
      if (!lower.ends_with("_id") && !is_one_of(lower, {"key", "uuid", "uid", "pk", "docid", "ids"})) continue;
      layout_.notes.push_back(in_quotes(field.name) + " is payload; if it is the id, add --id-field " + field.name);
      return;
    }
  }

  const field_survey& survey_;
  const reader_options& options_;
  std::string noun_;
  bool in_json_;
  source_layout& layout_;
  std::vector<vector_candidate> families_;
  field_roles roles_;
  bool has_objects_ = false;
};

}  // namespace

result<field_roles> choose_roles(const field_survey& survey, const reader_options& options, field_kind kind,
                                 bool vectors_elsewhere, source_layout& layout) {
  return role_chooser(survey, options, kind, layout).choose(vectors_elsewhere);
}

bool names_a_vector(std::string_view name) {
  const std::string lower = lower_ascii(name);
  if (has_part(lower, {"embed", "vector"})) return true;
  for (const std::string word : {"emb", "embs", "embd", "vec", "vecs"})
    if (lower == word || lower.starts_with(word + "_") || lower.ends_with("_" + word)) return true;
  return false;
}

bool ends_like_a_vector(std::string_view name) {
  const std::string whole = "_" + lower_ascii(name);
  std::string_view lower = whole;
  for (const std::string_view suffix : {"_base64", "_b64", "s"})
    if (lower.ends_with(suffix)) lower.remove_suffix(suffix.size());
  return lower.ends_with("vector") || lower.ends_with("embedding") || lower.ends_with("_emb") ||
         lower.ends_with("_vec");
}

bool names_a_text(std::string_view name) {
  const std::string lower = lower_ascii(name);
  return is_other_text_name(lower) || is_one_of(lower, {"text", "chunk_text", "pagecontent"});
}

bool names_a_role(std::string_view name, const reader_options& options) {
  if (name.empty()) return false;
  if (options.is_role_name) return options.is_role_name(name);
  const std::string lower = lower_ascii(name);
  return name == options.id_field || name == options.text_field || name == options.vector_field ||
         is_other_text_name(lower) ||
         is_one_of(lower,
                   {"id", "text", "vector", "embedding", "embeddings", "emb", "v0", "v1", "payload", "metadata"});
}

}  // namespace waggle::ctl
