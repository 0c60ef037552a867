#include "tools/wagglectl/import/path_roles.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/path_survey.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {
/// Elasticsearch and OpenSearch wrap a document in it.
constexpr const char* hit_member = "_source";
/// It is not UTF-8, so no field has this name.
constexpr const char* no_field = "\xff";

bool names_a_summary(std::string_view name) {
  constexpr std::string_view names[] = {"title", "headline", "abstract", "summary", "description"};
  return std::ranges::count(names, lower_ascii(name)) > 0;
}

/// Where databases and frameworks keep the fields of a record. The `text` of another object is that object's own.
bool holds_own_fields(const path_profile* object) {
  constexpr std::string_view names[] = {"payload",    "metadata", "cmetadata", "metadata_",     "meta",
                                        "properties", "fields",   "entity",    "_node_content", hit_member};
  return object == nullptr || std::ranges::count(names, lower_ascii(object->name)) > 0;
}

class path_chooser {
 public:
  path_chooser(const field_survey& fields, const path_survey& paths, reader_options options, field_kind kind,
               source_layout& layout)
      : fields_(fields), paths_(paths), options_(std::move(options)), kind_(kind), layout_(layout) {}

  result<path_roles> choose(bool vectors_elsewhere) {
    const bool own_points = vectors_elsewhere || options_.own_export;
    const auto* named = fields_.find("named_vectors");
    const bool finds_vectors = !own_points && !options_.no_vector && (named == nullptr || named->objects == 0);
    for (const auto& field : fields_.fields()) {
      const auto* profile = paths_.find(field.name);
      if (!finds_vectors || profile == nullptr || field.name == options_.vector_field || !needs_route(paths_, *profile))
        plain_.at(field.name) = field;
    }
    if (is_nested(options_.id_field)) take_id(options_.id_field);
    if (is_nested(options_.text_field)) take_text(options_.text_field);
    const bool has_plain_vector = finds_vectors && finds_plain_vector();
    if (finds_vectors)
      if (auto routed = route_vectors(has_plain_vector); !routed) return routed.error();
    const bool routed = roles_.vectors.replace_plain_vector();
    const auto* hit = paths_.find(hit_member);
    is_hit_ = hit != nullptr && hit->objects > 0 && (routed || (!has_plain_vector && !has_own_text()));
    if (routed || is_hit_) choose_id();
    if (auto chosen = choose_fields(vectors_elsewhere || routed); !chosen) return chosen.error();
    if (is_hit_) roles_.fields.objects.emplace_back(hit_member);
    if (!own_points && layout_.text.empty() && !layout_.vector.empty()) choose_text_beside_vector();
    if (!options_.text_fields.empty())
      if (auto kept = keep_text_fields(); !kept) return kept.error();
    if (finds_vectors) roles_.sampled_vectors = names_of_vectors(paths_);
    return std::move(roles_);
  }

 private:
  bool is_nested(const std::string& path) const {
    return fields_.find(path) == nullptr && paths_.find(path) != nullptr;
  }

  bool has_own_text() const {
    return fields_.find(options_.text_field) != nullptr ||
           std::ranges::any_of(evident_texts(), [](const auto* text) { return text->parent == nullptr; });
  }

  void take_id(const std::string& path) {
    plain_.at(path);
    roles_.nested_id = is_nested(path);
    options_.id_field = path;
  }

  void take_text(const std::string& path) {
    plain_.at(path);
    roles_.nested_text = true;
    options_.text_field = path;
  }

  /// Beside a text, choose_roles() takes only an evident vector, and fails for a likely one.
  bool finds_plain_vector() const {
    field_survey with_text = plain_;
    with_text.at(options_.text_field);
    source_layout unused;
    const auto roles = choose_roles(with_text, options_, kind_, false, unused);
    const auto* chosen = roles ? paths_.find(roles->vector) : nullptr;
    return !roles || (!unused.vector.empty() && (chosen == nullptr || chosen->values > 0));
  }

  result<void> route_vectors(bool has_plain_vector) {
    auto vectors = choose_routes(paths_, options_, has_plain_vector);
    if (!vectors) {
      // Without a text, the only list of numbers is the vector, whatever else the records hold.
      source_layout unused;
      if (choose_roles(plain_, options_, kind_, false, unused) && !unused.vector.empty()) return {};
      return vectors.error();
    }
    roles_.vectors = std::move(*vectors);
    for (const auto& route : roles_.vectors.routes) {
      if (paths_.find(route.path)->sparsevecs > 0)
        layout_.notes.push_back("pgvector counts the indices of " + in_quotes(route.path) +
                                " from 1; they are stored from 0, as its clients count them");
      if (route.stays_in_payload && route.path != "sparse")
        layout_.notes.push_back(in_quotes(route.path) + " is the point's sparse vector, and also payload");
    }
    if (!roles_.vectors.replace_plain_vector()) return {};
    options_.vector_field.clear();
    return settle_routes(roles_.vectors.routes, options_, layout_);
  }

  void choose_id() {
    const auto is_id = [](const field_profile& field) { return lower_ascii(field.name) == "id"; };
    if (options_.id_field_given || options_.id_field != "id" || std::ranges::any_of(fields_.fields(), is_id)) return;
    std::vector<std::string> likely{"_id", "uuid", "pk", "_additional.id", "_source.id"};
    for (const auto& route : roles_.vectors.routes)
      if (const auto* parent = paths_.find(route.path)->parent) likely.push_back(parent->path + ".id");
    for (const auto& path : likely) {
      const auto* field = paths_.find(path);
      if (field == nullptr || field->values == 0 || field->scalars < field->values) continue;
      take_id(path);
      return;
    }
  }

  /// A field that is called `text` wins over the other names.
  std::vector<const path_profile*> evident_texts() const {
    std::vector<const path_profile*> called_text, others;
    for (const auto& field : paths_.paths()) {
      if (2 * field.texts <= field.values || field.repeated || !holds_own_fields(field.parent)) continue;
      if (field.path == options_.id_field || !names_a_text(field.name)) continue;
      (lower_ascii(field.name) == "text" ? called_text : others).push_back(&field);
    }
    return called_text.empty() ? others : called_text;
  }

  result<void> choose_fields(bool has_vectors) {
    const source_layout before = layout_;
    auto fields = choose_roles(plain_, options_, kind_, has_vectors, layout_);
    if (const auto texts = evident_texts(); !fields && options_.text_field == "text" && !options_.text_field_given &&
                                            texts.size() == 1 && !has_own_text()) {
      layout_ = before;
      take_text(texts.front()->path);
      fields = choose_roles(plain_, options_, kind_, has_vectors, layout_);
    }
    if (!fields) return with_paths(fields.error());
    roles_.fields = std::move(*fields);
    return {};
  }

  /// Extends a message that lists the fields.
  failure with_paths(failure why) const {
    std::vector<std::string> nested;
    for (const auto& field : paths_.paths())
      if (field.parent != nullptr && field.objects == 0 && !field.repeated) nested.push_back(field.path);
    if (!nested.empty() && why.reason == failure_reason::lists_fields)
      why.message += "; the options also take the paths " + name_list(nested);
    return why;
  }

  /// Whether the field becomes a member of the payload itself.
  bool is_payload_member(const path_profile& field) const {
    return field.parent == nullptr || std::ranges::count(roles_.fields.objects, field.parent->path) > 0;
  }

  bool is_kept(const path_profile& field) const {
    return is_payload_member(field) ? options_.payload_wanted(field.name) : is_kept(*field.parent);
  }

  std::string payload_key(const path_profile& field) const {
    return is_payload_member(field) ? field.name : payload_key(*field.parent) + "." + field.name;
  }

  /// Up to here, the first of them has stood for the text.
  result<void> keep_text_fields() {
    roles_.fields.text = no_field;
    roles_.nested_text = false;
    for (const auto& [path, weight] : options_.text_fields) {
      const auto* field = paths_.find(path);
      if (field == nullptr && fields_.find(path) == nullptr && !fields_.fields().empty())
        return with_paths(failure(
            ec::validation_error, failure_reason::lists_fields,
            "The source has no " + in_quotes(path) + " (--text-field); its fields are " + name_list(fields_.names())));
      if (field != nullptr && !is_kept(*field)) return left_out_text_field(path);
      auto key = field == nullptr ? path : payload_key(*field);
      if (!has_field(layout_.text_fields, key)) layout_.text_fields.push_back({std::move(key), weight});
    }
    layout_.text = field_names(layout_.text_fields);
    return {};
  }

  void choose_text_beside_vector() {
    for (const auto& field : paths_.paths())
      if (field.name == "content" && field.values > 0 && is_payload_member(field) && is_kept(field)) return;
    auto texts = evident_texts();
    std::erase_if(texts, [this](const auto* text) { return !is_kept(*text); });
    const auto* text = texts.size() == 1 ? texts.front() : nullptr;
    if (text != nullptr && is_hit_ && text->path == "_source.text") {
      roles_.fields.text = text->path;
      roles_.nested_text = true;
      layout_.text = in_quotes(text->path);
      return;
    }
    if (text != nullptr) {
      roles_.copied_text = text->path;
      roles_.copied_key = payload_key(*text);
      layout_.text = in_quotes(text->path) + " (copied to 'content')";
    }
    list_payload_texts();
  }

  void list_payload_texts() {
    for (const auto& field : paths_.paths()) {
      if (field.repeated || field.path == roles_.fields.id || !is_kept(field)) continue;
      const bool evident = 2 * field.texts > field.values && holds_own_fields(field.parent) &&
                           (names_a_text(field.name) || names_a_summary(field.name));
      if (evident || field.phrases > 0)
        layout_.payload_texts.push_back({field.path, payload_key(field), evident, field.path == roles_.copied_text});
    }
  }

  const field_survey& fields_;
  const path_survey& paths_;
  reader_options options_;  ///< with the fields that are chosen here, as if the user had named them
  field_kind kind_;
  source_layout& layout_;
  field_survey plain_;  ///< the fields that choose_roles() is to judge
  path_roles roles_;
  bool is_hit_ = false;
};

}  // namespace

result<path_roles> choose_path_roles(const field_survey& fields, const path_survey& paths,
                                     const reader_options& options, field_kind kind, bool vectors_elsewhere,
                                     source_layout& layout) {
  return path_chooser(fields, paths, options, kind, layout).choose(vectors_elsewhere);
}

}  // namespace waggle::ctl
