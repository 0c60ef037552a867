#include "net/rest/request_shape.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "base/text_out.hpp"
#include "base/time_slice.hpp"
#include "net/rest/ignored_members.hpp"
#include "net/rest/member_names.hpp"

namespace waggle::rest {
namespace {

const declared_member* find_declared(const request_shape& shape, std::string_view name) {
  for (const auto& member : shape.members)
    for (const auto& declared : member.names)
      if (declared == name) return &member;
  return nullptr;
}

/// What a name that the shape does not declare may stand for.
struct interpretation {
  const declared_member* same = nullptr;
  std::string_view same_name;
  const declared_member* similar = nullptr;     ///< one typo away
  const member_meaning* significant = nullptr;  ///< set when ignoring the name would give a wrong result
  bool respelled = false;                       ///< `same` differs only in case and separators
};

interpretation interpret_name(std::string_view name, const request_shape& shape) {
  constexpr std::size_t typo_letters_min = 5;  // shorter names are one edit away from too many words
  const auto folded = fold_member_name(name);
  interpretation found;
  for (const auto& member : shape.members) {
    for (const auto& declared : member.names) {
      const auto candidate = fold_member_name(declared);
      if (candidate == folded) return {.same = &member, .same_name = declared, .respelled = true};
      if (candidate.size() >= typo_letters_min && within_one_edit(folded, candidate)) found.similar = &member;
    }
  }
  const auto* meaning = meaning_of(folded);
  if (meaning == nullptr) return found;
  if (meaning->significant_in.find(shape.permission) != std::string_view::npos) found.significant = meaning;
  for (const auto synonym : meaning->names) {
    found.same = find_declared(shape, synonym);
    found.same_name = synonym;
    if (found.same != nullptr) break;
  }
  return found;
}

/// Clients send such values for options that their user did not set. In a delete, `ids: []` or `limit: 0` is no such
/// value: it asks to delete nothing.
bool asks_for_nothing(json_value value, const interpretation& name, char permission) {
  if (value.is_null()) return true;
  if (value.is_bool()) return value.as_bool() == (name.significant != nullptr && name.significant->default_is_true);
  if (value.is_string()) return value.as_string().empty();
  return permission != 'D' && (value.is_number() ? value.as_double() == 0 : value.size() == 0);
}

failure unsupported_member(std::string_view name, const member_meaning& meaning) {
  return failure::validation(name, "is not supported here; " + std::string(meaning.remedy));
}

failure misspelled_member(std::string_view name, const declared_member& meant) {
  if (name == "mode" && meant.names.front() == "model")
    return failure::validation(name, "is unknown; did you mean 'model'? POST /collections/{name}/query takes a mode");
  return failure::validation(name, "is unknown; did you mean '" + meant.names.front() + "'?");
}

failure unknown_member(std::string_view path, std::string_view name, const request_shape& shape) {
  const auto found = interpret_name(name, shape);
  if (found.same != nullptr) return misspelled_member(path, *found.same);
  if (found.similar != nullptr) return misspelled_member(path, *found.similar);
  std::string known;
  for (const auto& member : shape.members) known.append(known.empty() ? "" : ", ").append(member.names.front());
  return failure::validation(path, "is unknown; the known names are " + known);
}

/// Where a member stands in the body. It becomes text only when it is reported.
struct member_path {
  const member_path* parent = nullptr;
  std::string_view name;

  [[nodiscard]] std::string text() const {
    return parent == nullptr ? std::string(name) : parent->text().append(".").append(name);
  }
};

std::string_view advice_on_ignored(const member_path& path, const request_shape& shape) {
  const bool has_payload = find_declared(shape, "payload") != nullptr;
  if (has_payload) return "to store it, put it into payload";
  const auto* meaning = meaning_of(fold_member_name(path.name));
  const auto meant = meaning == nullptr ? path.name : meaning->names.front();
  if (meant == "payload" && find_declared(shape, "filter") != nullptr) return "put conditions into filter";
  if (meant == "payload" && find_declared(shape, "metric") != nullptr)
    return "give settings such as metric at the top level";
  if (meant == "metric" || meant == "dimension") return meaning->remedy;
  if ((meant == "query" || meant == "text") && shape.permission == 'R' && find_declared(shape, "vector") != nullptr)
    return "POST /collections/{name}/query takes text beside vector";
  if ((meant == "mode" || meant == "diversity") && shape.permission == 'R' && find_declared(shape, "filter") != nullptr)
    return "POST /collections/{name}/query takes it";
  return "this route does not read it";
}

bool is_object_of_options(std::string_view key, json_value value) {
  constexpr auto containers =
      std::to_array<std::string_view>({"options", "opts", "config", "settings", "params", "parameters"});
  return value.is_object() && std::ranges::count(containers, fold_member_name(key)) > 0;
}

void report_ignored(ignored_members& ignored, const member_path& path, json_value value, const request_shape& shape) {
  if (value.is_null() || (value.is_string() && value.as_string().empty())) return;
  if ((value.is_array() || value.is_object()) && value.size() == 0) return;
  const auto text = path.text();
  // Every write waits. The other is read, but declaring it would refuse its typos, which releases accept.
  if (text == "wait" || text == "quantization.enabled") return;
  if (is_owner_name(path.name))
    return ignored.add_owner(text, value.is_string() ? std::string(value.as_string()) : value.to_text());
  ignored.add(text, advice_on_ignored(path, shape));
  if (!is_object_of_options(path.name, value)) return;
  for (const auto field : value.as_object()) {
    end_slice_if_over();
    if (is_owner_name(field.key)) report_ignored(ignored, {&path, field.key}, json_value(field.value), shape);
  }
}

/// An undeclared object of options is ignored, so it must hold nothing that changes the result.
result<void> check_ignored_options(std::string_view key, json_value options, const request_shape& shape) {
  if (!is_object_of_options(key, options)) return {};
  for (const auto field : options.as_object()) {
    end_slice_if_over();
    auto name = interpret_name(field.key, shape);
    name.significant = interpret_name(field.key, {shape.permission, {}}).significant;  // even if the shape has it
    if (name.significant == nullptr || asks_for_nothing(json_value(field.value), name, shape.permission)) continue;
    const auto path = std::string(key) + "." + std::string(field.key);
    if (name.same == nullptr) return unsupported_member(path, *name.significant);
    return failure::validation(
        path, "is not read there; send '" + name.same->names.front() + "' beside '" + std::string(key) + "'");
  }
  return {};
}

/// Some clients send one body to the searches of one collection and of several.
bool repeats_collection(json_value object, simdjson::dom::key_value_pair field) {
  return field.key == "collections" && object["collection"].is_string() &&
         json_value(field.value).to_text() == "[" + object["collection"].to_text() + "]";
}

class member_normalizer {
 public:
  explicit member_normalizer(ignored_members* ignored) : ignored_(ignored) {}

  result<void> check(json_value json, const request_shape& shape) {
    if (json.is_object()) return check_object(json, shape);
    if (!json.is_array()) return {};
    if (shape.strict && json.size() > 0 && !(*json.as_array().begin()).is_object()) return {};  // a dense vector
    for (const auto item : json.as_array()) {
      end_slice_if_over();
      if (!item.is_object()) continue;
      if (auto checked = check_object(json_value(item), shape); !checked) return checked;
    }
    return {};
  }

  [[nodiscard]] bool renames() const { return !new_names_.empty(); }

  void write(json_writer& out, json_value json, const request_shape& shape) const {
    if (json.is_object()) {
      write_object(out, json, shape);
    } else if (json.is_array()) {
      out.begin_array();
      for (const auto item : json.as_array()) write(out, json_value(item), shape);
      out.end_array();
    } else {
      out.raw(json.to_text());
    }
  }

 private:
  using given_members = std::map<const declared_member*, simdjson::dom::key_value_pair>;

  result<void> check_nested(simdjson::dom::key_value_pair field, const request_shape& shape) {
    const member_path path{inside_, field.key};
    inside_ = &path;
    auto checked = check(json_value(field.value), shape);
    inside_ = path.parent;
    return checked;
  }

  result<void> ignore(simdjson::dom::key_value_pair field, const request_shape& shape) {
    if (ignored_ != nullptr) report_ignored(*ignored_, {inside_, field.key}, json_value(field.value), shape);
    return {};
  }

  result<void> check_object(json_value object, const request_shape& shape) {
    bool all_declared = true;
    for (const auto field : object.as_object()) {
      const auto* member = find_declared(shape, field.key);
      if (member == nullptr && shape.strict)
        return unknown_member(member_path{inside_, field.key}.text(), field.key, shape);
      all_declared = all_declared && member != nullptr;
      if (member == nullptr || !member->nested) continue;
      if (auto checked = check_nested(field, *member->nested); !checked) return checked;
    }
    return all_declared ? result<void>() : check_undeclared(object, shape);
  }

  result<void> check_undeclared(json_value object, const request_shape& shape) {
    given_members given;
    for (const auto field : object.as_object()) {
      const auto* member = find_declared(shape, field.key);
      if (member != nullptr && !given.emplace(member, field).second && given.at(member).value.is_null())
        given.at(member) = field;
    }
    for (const auto field : object.as_object()) {
      end_slice_if_over();
      if (find_declared(shape, field.key) != nullptr || repeats_collection(object, field)) continue;
      if (auto resolved = resolve(field, shape, given); !resolved) return resolved;
    }
    return {};
  }

  result<void> resolve(simdjson::dom::key_value_pair field, const request_shape& shape, given_members& given) {
    const json_value value(field.value);
    const auto name = interpret_name(field.key, shape);
    const bool unset = asks_for_nothing(value, name, shape.permission);
    if (name.same == nullptr) {
      if (auto checked = check_ignored_options(field.key, value, shape); !checked) return checked;
      if (name.significant != nullptr) return unset ? result<void>() : unsupported_member(field.key, *name.significant);
      if (name.similar == nullptr || value.is_null() || given.contains(name.similar)) return ignore(field, shape);
      return misspelled_member(field.key, *name.similar);
    }
    if (unset && !name.respelled && !value.is_bool() && !value.is_number()) return {};
    const auto other = given.find(name.same);
    if (other != given.end() && !other->second.value.is_null()) {
      const bool matters = !unset && (name.respelled || name.significant != nullptr);
      if (value.to_text() == json_value(other->second.value).to_text()) return {};
      if (!matters) return ignore(field, shape);
      return failure::validation(field.key, "contradicts '" + std::string(other->second.key) + "'; send one of them");
    }
    if (other != given.end()) new_names_[other->second.key.data()] = {};
    given.insert_or_assign(name.same, field);
    new_names_[field.key.data()] = name.same_name;
    return name.same->nested ? check_nested(field, *name.same->nested) : result<void>();
  }

  void write_object(json_writer& out, json_value object, const request_shape& shape) const {
    end_slice_if_over();
    out.begin_object();
    for (const auto field : object.as_object()) {
      const auto renamed = new_names_.find(field.key.data());
      const auto name = renamed == new_names_.end() ? field.key : renamed->second;
      if (name.empty()) continue;
      const auto* member = find_declared(shape, name);
      if (member != nullptr && member->nested)
        write(out.key(name), json_value(field.value), *member->nested);
      else
        out.member_raw(name, json_value(field.value).to_text());
    }
    out.end_object();
  }

  /// By the address of the key in the parsed document. An empty name drops the member.
  std::map<const char*, std::string_view> new_names_;
  ignored_members* ignored_;
  const member_path* inside_ = nullptr;
};

std::optional<bool> parse_flag(std::string_view text) {
  if (text == "true" || text == "True" || text == "1") return true;
  if (text == "false" || text == "False" || text == "0") return false;
  return std::nullopt;
}

}  // namespace

result<std::optional<std::string>> normalize_members(json_value json, const request_shape& shape,
                                                     ignored_members* ignored) {
  member_normalizer normalizer(ignored);
  if (auto checked = normalizer.check(json, shape); !checked) return checked.error();
  if (shape.deletes && ignored != nullptr)
    if (auto checked = ignored->check_delete(); !checked) return checked.error();
  std::optional<std::string> text;
  if (normalizer.renames()) {
    json_writer out(text.emplace());
    normalizer.write(out, json, shape);
  }
  return text;
}

result<void> check_parameter(std::string_view name, std::string& value, const request_shape& shape) {
  const auto flag = parse_flag(value);
  if (const auto* member = find_declared(shape, name)) {
    if (!member->is_boolean) return {};
    if (!flag) return failure::validation(name, "must be true or false");
    value = *flag ? "true" : "false";
    return {};
  }
  if (shape.strict) return unknown_member(name, name, shape);
  if (value.empty() && shape.permission == 'R') return {};
  const auto found = interpret_name(name, shape);
  if (found.same != nullptr && (found.respelled || found.significant != nullptr))
    return misspelled_member(name, *found.same);
  if (found.significant == nullptr)
    return found.similar == nullptr ? result<void>() : misspelled_member(name, *found.similar);
  if (flag == found.significant->default_is_true && (value != "0" || shape.permission == 'R')) return {};
  return failure::validation(
      name, "is not a query parameter of this route; send it in the body if the route takes it. If not: " +
                std::string(found.significant->remedy));
}

}  // namespace waggle::rest
