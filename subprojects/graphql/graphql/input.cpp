#include "graphql/input.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include "base/text_out.hpp"

namespace waggle::graphql {
namespace {
using read_result = boost::system::result<input, fault>;

input json_input(std::string text) { return {input::kind::json, std::move(text), {}, {}}; }

input list_of(std::vector<input> items) {
  if (!std::ranges::all_of(items, [](const input& i) { return i.is == input::kind::json; }))
    return {input::kind::list, "", {}, std::move(items)};
  std::string text = "[";
  for (const auto& item : items) {
    if (text.size() > 1) text += ',';
    text += item.json;
  }
  return json_input(text + ']');
}

bool fits_int(std::int64_t v) {
  return v >= std::numeric_limits<std::int32_t>::min() && v <= std::numeric_limits<std::int32_t>::max();
}

template <class Number>
bool read_number(std::string_view text, Number& out) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc() && end == text.data() + text.size();
}

bool has_value(const type_definition& type, std::string_view name) {
  return std::ranges::find(type.values, name, &enum_value::name) != type.values.end();
}

/// Appends the literal as JSON, if a leaf of that type may be written so.
bool append_leaf(std::string& out, const value& v, const type_definition& type) {
  using kind = value::kind;
  std::int64_t whole = 0;
  double real = 0;
  const auto plain = [&](bool fits) {
    if (fits) out += v.text;
    return fits;
  };
  const auto text = [&](bool fits) {
    if (fits) append_json_string(out, v.text);
    return fits;
  };
  if (type.is == type_definition::kind::enumeration) return text(v.is == kind::name && has_value(type, v.text));
  if (type.name == "Int") return plain(v.is == kind::integer && read_number(v.text, whole) && fits_int(whole));
  if (type.name == "Float") return plain((v.is == kind::integer || v.is == kind::real) && read_number(v.text, real));
  if (type.name == "Boolean") return plain(v.is == kind::boolean);
  return text(v.is == kind::text || (type.name == "ID" && v.is == kind::integer));
}

bool append_leaf(std::string& out, const json_value& v, const type_definition& type) {
  const auto as_it_is = [&](bool fits) {
    if (fits) v.append_text(out);
    return fits;
  };
  if (type.is == type_definition::kind::enumeration) return as_it_is(v.is_string() && has_value(type, v.as_string()));
  if (type.name == "Float") return as_it_is(v.is_number());
  if (type.name == "JSON") return as_it_is(true);
  if (type.name == "Boolean") return as_it_is(v.is_bool());
  if (type.name == "Int") {
    // 3.0 is a whole number, too.
    const double real = v.is_number() ? v.as_double() : 0.5;
    if (std::trunc(real) != real || !(std::abs(real) < 2147483648.0)) return false;
    append_number(out, static_cast<std::int64_t>(real));
    return true;
  }
  if (type.name != "ID" || !v.is_integer()) return as_it_is(v.is_string());
  out += '"';
  v.append_text(out);
  out += '"';
  return true;
}

fault wrong(const type_ref& type, offset at) { return {"Expected a value of type " + to_string(type), at}; }

}  // namespace

const input* input::member(std::string_view name) const {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? nullptr : &items[static_cast<std::size_t>(found - names.begin())];
}

std::size_t input::bytes() const {
  std::size_t all = sizeof(input) + json.size();
  for (const auto& name : names) all += sizeof name + name.size();
  for (const auto& item : items) all += item.bytes();
  return all;
}

void input::append_json(std::string& out) const {
  if (is == kind::json) {
    out += json;
    return;
  }
  const bool object = is == kind::object;
  out += object ? '{' : '[';
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i > 0) out += ',';
    if (object) {
      append_json_string(out, names[i]);
      out += ':';
    }
    items[i].append_json(out);
  }
  out += object ? '}' : ']';
}

input_reader::input_reader(const schema& types, const variable_values& variables) : types_(types), variables_(&variables) {
  constexpr std::size_t free_bytes = 1u << 20, uses = 4;
  copies_left_ = free_bytes;
  for (const auto& [name, value] : variables) copies_left_ += uses * value.bytes();
}

bool input_reader::may_copy(const input& value) const {
  const auto bytes = value.bytes();
  if (bytes > copies_left_) return false;
  copies_left_ -= bytes;
  return true;
}

bool input_reader::is_absent(const value& literal) const {
  return literal.is == value::kind::variable && variables_ && !variables_->contains(literal.text);
}

read_result input_reader::read(const value& literal, const type_ref& type, bool has_default) const {
  if (literal.is == value::kind::variable) {
    if (on_variable_) on_variable_({literal.text, &type, has_default, literal.at});
    if (!variables_ || is_absent(literal)) return json_input("null");
    const auto& known = variables_->find(literal.text)->second;
    if (type.required && known.is_null()) return wrong(type, literal.at);
    if (!may_copy(known)) return fault{"Variables are used so often that the request becomes too large", literal.at};
    return known;
  }
  if (literal.is == value::kind::null) return type.required ? read_result(wrong(type, literal.at)) : json_input("null");
  if (type.is_list()) {
    std::vector<input> items;
    const bool single = literal.is != value::kind::list;
    for (std::size_t i = 0; i < (single ? 1 : literal.items.size()); ++i) {
      auto item = read(single ? literal : literal.items[i], type.item.front());
      if (!item) return item;
      items.push_back(std::move(*item));
    }
    return list_of(std::move(items));
  }
  const auto& named = types_.named(type);
  if (named.is == type_definition::kind::input)
    return literal.is == value::kind::object ? read_object(literal, named) : read_result(wrong(type, literal.at));
  if (named.name == "JSON") {
    std::string text;
    if (!append_free(literal, text)) return fault{"Variables are used so often that the request becomes too large", literal.at};
    return json_input(std::move(text));
  }
  std::string text;
  return append_leaf(text, literal, named) ? json_input(std::move(text)) : read_result(wrong(type, literal.at));
}

/// Any value at all, as JSON. False: it becomes too large.
bool input_reader::append_free(const value& v, std::string& out) const {
  static const type_ref anything{"JSON", {}, false};
  switch (v.is) {
    case value::kind::null: out += "null"; break;
    case value::kind::variable: {
      const auto known = read(v, anything);
      if (!known) return false;
      known->append_json(out);
      break;
    }
    case value::kind::text:
    case value::kind::name: append_json_string(out, v.text); break;
    case value::kind::list:
    case value::kind::object: {
      const bool object = v.is == value::kind::object;
      out += object ? '{' : '[';
      for (std::size_t i = 0; i < v.items.size(); ++i) {
        if (i > 0) out += ',';
        if (object) {
          append_json_string(out, v.names[i]);
          out += ':';
        }
        if (!append_free(v.items[i], out)) return false;
      }
      out += object ? '}' : ']';
      break;
    }
    default: out += v.text;
  }
  return true;
}

read_result input_reader::read_object(const value& literal, const type_definition& type) const {
  std::vector<argument> members;
  members.reserve(literal.items.size());
  for (std::size_t i = 0; i < literal.items.size(); ++i) members.push_back({literal.names[i], literal.items[i], literal.items[i].at});
  return read(members, type.members, type.name, literal.at);
}

read_result input_reader::read(const std::vector<argument>& given, const std::vector<input_definition>& expected, std::string_view of,
                               offset at) const {
  input object{input::kind::object, "", {}, {}};
  std::vector<const input_definition*> seen;
  for (const auto& one : given) {
    const auto definition = std::ranges::find(expected, one.name, &input_definition::name);
    if (definition == expected.end()) return fault{std::string(of) + " has no '" + one.name + "'", one.at};
    if (std::ranges::find(seen, &*definition) != seen.end()) return fault{"'" + one.name + "' is given twice", one.at};
    seen.push_back(&*definition);
    auto value = read(one.given, definition->type, definition->otherwise.has_value());
    if (!value) return value;
    if (is_absent(one.given)) continue;
    object.names.push_back(one.name);
    object.items.push_back(std::move(*value));
  }
  if (auto done = complete(object, expected, of, at); !done) return done.error();
  return object;
}

/// Defaults, and what is missing.
boost::system::result<void, fault> input_reader::complete(input& object, const std::vector<input_definition>& expected, std::string_view of,
                                                          offset at) const {
  for (const auto& one : expected) {
    if (object.member(one.name)) continue;
    if (one.otherwise) {
      auto value = read(*one.otherwise, one.type);
      if (!value) return value.error();
      object.names.push_back(one.name);
      object.items.push_back(std::move(*value));
    } else if (one.type.required) {
      return fault{std::string(of) + " needs '" + one.name + "' of type " + to_string(one.type), at};
    }
  }
  return {};
}

read_result input_reader::read(const json_value& json, const type_ref& type, const std::string& what) const {
  const auto refuse = [&](const std::string& why) { return read_result(fault{"Variable " + what + " " + why, 0}); };
  const auto wrong_type = [&] { return refuse("must be a value of type " + to_string(type)); };
  if (json.missing()) return type.required ? wrong_type() : json_input("null");
  if (type.is_list()) {
    if (!json.is_array()) {
      auto item = read(json, type.item.front(), what);
      if (!item) return item;
      std::vector<input> one;
      one.push_back(std::move(*item));
      return list_of(std::move(one));
    }
    const auto& item_type = type.item.front();
    if (!item_type.is_list() && types_.named(item_type).is_leaf()) return read_leaves(json, item_type, what);
    if (json.size() > list_objects_max_) return refuse("holds more than " + std::to_string(list_objects_max_) + " items (limits.max_batch)");
    std::vector<input> items;
    for (const auto element : json.as_array()) {
      auto item = read(json_value(element), type.item.front(), what);
      if (!item) return item;
      items.push_back(std::move(*item));
    }
    return list_of(std::move(items));
  }
  const auto& named = types_.named(type);
  if (named.is == type_definition::kind::input) return json.is_object() ? read_object(json, named, what) : wrong_type();
  std::string text;
  return append_leaf(text, json, named) ? json_input(std::move(text)) : wrong_type();
}

/// Vectors are lists of a thousand numbers: they become one text at once.
read_result input_reader::read_leaves(const json_value& list, const type_ref& type, const std::string& what) const {
  const auto& named = types_.named(type);
  std::string text = "[";
  for (const auto element : list.as_array()) {
    if (text.size() > 1) text += ',';
    const json_value item(element);
    const bool null = item.is_null() && !type.required;
    if (null) text += "null";
    if (!null && (item.is_null() || !append_leaf(text, item, named)))
      return fault{"Variable " + what + " must hold values of type " + to_string(type), 0};
  }
  return json_input(text + ']');
}

read_result input_reader::read_object(const json_value& json, const type_definition& type, const std::string& what) const {
  input object{input::kind::object, "", {}, {}};
  for (const auto member : json.as_object()) {
    const auto* definition = type.member(member.key);
    if (!definition) return fault{"Variable " + what + " has no '" + std::string(member.key) + "' in its type " + type.name, 0};
    if (object.member(member.key)) return fault{"Variable " + what + " has '" + std::string(member.key) + "' twice", 0};
    auto value = read(json_value(member.value), definition->type, what + "." + std::string(member.key));
    if (!value) return value;
    object.names.emplace_back(member.key);
    object.items.push_back(std::move(*value));
  }
  if (auto done = complete(object, type.members, "Variable " + what, 0); !done) return done.error();
  return object;
}

boost::system::result<variable_values, fault> read_variables(const schema& types, const operation& of, const json_value& sent, std::size_t list_objects_max) {
  input_reader reader(types);
  reader.limit_lists(list_objects_max);
  variable_values known;
  for (const auto& wanted : of.variables) {
    const auto json = sent[wanted.name];
    if (!json.present() && !wanted.otherwise) {
      if (wanted.type.required) return fault{"Variable $" + wanted.name + " of type " + to_string(wanted.type) + " is missing", wanted.at};
      continue;
    }
    auto value = json.present() ? reader.read(json, wanted.type, "$" + wanted.name) : reader.read(*wanted.otherwise, wanted.type);
    if (!value) return fault{value.error().message, wanted.at};
    known.emplace(wanted.name, std::move(*value));
  }
  return known;
}

}  // namespace waggle::graphql
