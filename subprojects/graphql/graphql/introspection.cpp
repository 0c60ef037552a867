#include "graphql/introspection.hpp"

#include "base/text_out.hpp"

namespace waggle::graphql {
namespace {

void write_ref(json_writer& w, const type_ref& type) {
  if (type.required) {
    auto inner = type;
    inner.required = false;
    w.begin_object().member("kind", "NON_NULL").key("ofType");
    write_ref(w, inner);
    w.end_object();
  } else if (type.is_list()) {
    w.begin_object().member("kind", "LIST").key("ofType");
    write_ref(w, type.item.front());
    w.end_object();
  } else {
    w.begin_object().member("ref", type.name).end_object();
  }
}

void write_named(json_writer& w, std::string_view name, std::string_view description) {
  w.begin_object().member("name", name);
  if (!description.empty()) w.member("description", description);
}

/// Defaults in schemas are single values.
std::string literal(const value& v) {
  std::string text;
  if (v.is == value::kind::text)
    append_json_string(text, v.text);
  else
    text = v.text;
  return text;
}

void write_inputs(json_writer& w, std::string_view key, const std::vector<input_definition>& all) {
  w.key(key).begin_array();
  for (const auto& one : all) {
    write_named(w, one.name, one.description);
    w.key("type");
    write_ref(w, one.type);
    if (one.otherwise) w.member("defaultValue", literal(*one.otherwise));
    w.member("isDeprecated", false).end_object();
  }
  w.end_array();
}

std::string_view kind_of(const type_definition& type) {
  switch (type.is) {
    case type_definition::kind::scalar: return "SCALAR";
    case type_definition::kind::enumeration: return "ENUM";
    case type_definition::kind::input: return "INPUT_OBJECT";
    default: return "OBJECT";
  }
}

void write_type(json_writer& w, const type_definition& type) {
  write_named(w, type.name, type.description);
  w.member("kind", kind_of(type));
  if (type.is == type_definition::kind::object) {
    w.key("interfaces").begin_array().end_array().key("fields").begin_array();
    for (const auto& field : type.fields) {
      write_named(w, field.name, field.description);
      write_inputs(w, "args", field.arguments);
      w.key("type");
      write_ref(w, field.type);
      w.member("isDeprecated", false).end_object();
    }
    w.end_array();
  }
  if (type.is == type_definition::kind::enumeration) {
    w.key("enumValues").begin_array();
    for (const auto& value : type.values) {
      write_named(w, value.name, value.description);
      w.member("isDeprecated", false).end_object();
    }
    w.end_array();
  }
  if (type.is == type_definition::kind::input) write_inputs(w, "inputFields", type.members);
  w.end_object();
}

void write_directives(json_writer& w, const std::vector<directive_definition>& all) {
  w.key("directives").begin_array();
  for (const auto& one : all) {
    write_named(w, one.name, one.description);
    w.member("isRepeatable", false).member("locations", one.locations);
    write_inputs(w, "args", one.arguments);
    w.end_object();
  }
  w.end_array();
}

}  // namespace

introspection::introspection(const schema& types) {
  std::string text;
  json_writer w(text);
  const auto& all = types.definitions();
  w.begin_object().key("schema").begin_object().key("types").begin_array();
  for (const auto& type : all.types)
    if (type.name != meta_type) write_ref(w, {type.name, {}, false});
  w.end_array().key("queryType");
  write_ref(w, {"Query", {}, false});
  if (types.find("Mutation")) {
    w.key("mutationType");
    write_ref(w, {"Mutation", {}, false});
  }
  write_directives(w, all.directives);
  w.end_object().key("types").begin_object();
  for (const auto& type : all.types) {
    if (type.name == meta_type) continue;
    w.key(type.name);
    write_type(w, type);
  }
  w.end_object().end_object();
  root_ = memory_.parse(text).value();
}

}  // namespace waggle::graphql
