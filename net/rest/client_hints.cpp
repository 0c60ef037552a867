#include "net/rest/client_hints.hpp"

#include <algorithm>
#include <array>

#include "base/text_out.hpp"
#include "base/time_slice.hpp"

namespace waggle::rest {
namespace {

bool is_anything(json_value /*value*/) { return true; }
bool is_flag(json_value value) { return value.is_null() || value.is_bool(); }
bool is_count(json_value value) { return value.is_null() || value.is_integer(); }
bool is_list(json_value value) { return value.is_null() || value.is_array(); }
bool is_off(json_value value) {
  return value.is_null() || (value.is_bool() && !value.as_bool()) || (value.is_string() && value.as_string().empty());
}

struct client_hint {
  std::string_view name;
  std::string_view beside;  ///< a name that the object must declare
  bool (*is_harmless)(json_value);
};

constexpr auto client_hints = std::to_array<client_hint>({
    // Vectorizer's SDKs
    {"max_batch_size", "atomic", is_count},
    {"parallel_workers", "atomic", is_count},
    {"cross_collection_reranking", "max_per_collection", is_flag},
    {"payload", "score_threshold", is_list},  // the fields that a caller needs; it gets all
    {"prefix", "max_length", is_off},
    {"public_key", "data", is_off},
    {"public_key", "points", is_off},
    // Qdrant's clients. Every write waits.
    {"wait", "points", is_flag},
    // Nexus's clients
    {"use_batching", "batch_size", is_flag},
    {"id", "src", is_anything},
    // A point that was read or found, and is sent back
    {"id", "data", is_anything},
    {"collection", "data", is_anything},
    {"dimension", "data", is_count},
    {"version", "data", is_count},
    {"score", "data", is_anything},
    {"chunk_ids", "data", is_list},
});

std::string snake_case(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c >= 'A' && c <= 'Z')
      out.append({'_', static_cast<char>(c - 'A' + 'a')});
    else
      out += c;
  }
  return out;
}

void write_in_snake_case(json_writer& out, json_value json, const request_shape* shape) {
  end_slice_if_over();
  if (shape != nullptr && json.is_object()) {
    out.begin_object();
    for (const auto field : json.as_object()) {
      const auto name = snake_case(field.key);
      const auto* member = shape->find(name);
      const auto* nested = member != nullptr && member->nested ? &*member->nested : nullptr;
      write_in_snake_case(out.key(name), json_value(field.value), nested);
    }
    out.end_object();
  } else if (shape != nullptr && json.is_array()) {
    out.begin_array();
    for (const auto item : json.as_array()) write_in_snake_case(out, json_value(item), shape);
    out.end_array();
  } else {
    out.raw(json.to_text());
  }
}

}  // namespace

bool is_client_hint(std::string_view name, json_value value, const request_shape& shape, std::string_view collection) {
  if (name == "collection" && !collection.empty()) return value.is_string() && value.as_string() == collection;
  return std::ranges::any_of(client_hints, [&](const client_hint& hint) {
    return hint.name == name && shape.find(hint.beside) != nullptr && hint.is_harmless(value);
  });
}

std::string with_snake_case(json_value json, const request_shape& shape) {
  std::string text;
  json_writer out(text);
  write_in_snake_case(out, json, &shape);
  return text;
}

}  // namespace waggle::rest
