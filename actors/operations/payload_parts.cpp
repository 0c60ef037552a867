#include "actors/operations/payload_parts.hpp"

#include <span>

#include "base/text_out.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {
namespace {

using step = payload_path::step;
using step_kind = payload_path::step_kind;
using trail = std::span<const step>;  ///< what is left of a path

/// Where the trails go on behind one member or element; `ends`: one of them leads exactly there.
struct behind {
  std::vector<trail> rest;
  bool ends = false;
};
template <class Leads>
behind follow(const std::vector<trail>& trails, Leads leads) {
  behind b;
  for (const auto& t : trails) {
    if (!leads(t.front())) continue;
    if (t.size() == 1)
      b.ends = true;
    else
      b.rest.push_back(t.subspan(1));
  }
  return b;
}

/// Writes `value` with only what the trails lead to (`keep`), or without it.
void write_part(std::string& out, const json_value& value, const std::vector<trail>& trails, bool keep) {
  json_writer w(out);
  const auto write = [&](const behind& b, const json_value& part, auto begin) {
    const bool deeper = !b.ends && !b.rest.empty() && (part.is_object() || part.is_array());
    if (!deeper && b.ends != keep) return;
    begin();
    std::string text;
    if (deeper)
      write_part(text, part, b.rest, keep);
    else
      part.append_text(text);
    w.raw(text);
  };
  if (value.is_object()) {
    w.begin_object();
    for (const auto member : value.as_object()) {
      const auto b = follow(trails, [&](const step& s) { return s.kind == step_kind::member && s.name == member.key; });
      write(b, json_value(member.value), [&] { w.key(member.key); });
    }
    w.end_object();
    return;
  }
  w.begin_array();
  std::size_t index = 0;
  for (const auto element : value.as_array()) {
    const auto b = follow(trails, [&](const step& s) {
      return s.kind == step_kind::every_element || (s.kind == step_kind::element && s.index == index);
    });
    write(b, json_value(element), [] {});
    ++index;
  }
  w.end_array();
}

std::vector<trail> trails_of(const std::vector<payload_path>& keys) {
  std::vector<trail> all;
  for (const auto& key : keys) all.emplace_back(key.steps());
  return all;
}

/// `value`, which may be absent, with `object` merged in where the trail ends.
result<std::string> merged_at(const json_value& value, trail way, const json_value& object, std::size_t bytes_max) {
  if (way.empty()) return merge_set(value.is_object() ? value.to_text() : std::string(), object, bytes_max);
  const auto& next = way.front();
  std::string out;
  json_writer w(out);
  if (next.kind != step_kind::member) {
    w.begin_array();
    std::size_t index = 0;
    if (value.is_array())
      for (const auto element : value.as_array()) {
        const bool here = next.kind == step_kind::every_element || next.index == index++;
        auto text = here ? merged_at(json_value(element), way.subspan(1), object, bytes_max) : result<std::string>(json_value(element).to_text());
        if (!text) return text;
        if (out.size() + text->size() > bytes_max) return failure(ec::payload_too_large);
        w.raw(text->empty() ? "{}" : *text);
      }
    w.end_array();
    return out;
  }
  bool found = false;
  const auto put = [&](const json_value& old) -> result<void> {
    auto text = merged_at(old, way.subspan(1), object, bytes_max);
    if (!text) return text.error();
    w.member_raw(next.name, text->empty() ? "{}" : *text);
    found = true;
    return {};
  };
  w.begin_object();
  if (value.is_object())
    for (const auto member : value.as_object()) {
      if (member.key != next.name)
        w.member_raw(member.key, json_value(member.value).to_text());
      else if (auto done = put(json_value(member.value)); !done)
        return done.error();
    }
  if (!found)
    if (auto done = put({}); !done) return done.error();
  w.end_object();
  return out;
}

}  // namespace

result<std::vector<payload_path>> read_keys(const json_value& list, std::string_view field) {
  if (!list.is_array()) return failure::validation(field, "must be an array of keys");
  if (list.size() > listed_keys_max) return failure::validation(field, "holds more than 256 keys");
  std::vector<payload_path> keys;
  for (const auto element : list.as_array()) {
    const json_value key(element);
    if (!key.is_string()) return failure::validation(field, "must be an array of keys");
    auto path = payload_path::parse(key.as_string(), field);
    if (!path) return path.error();
    keys.push_back(std::move(*path));
  }
  return keys;
}

std::string select_payload(std::string_view payload, const payload_selection& selection) {
  if (payload.empty()) return "{}";
  if (!selection.only && selection.without.empty()) return std::string(payload);
  json_parser parser;
  const auto root = parser.parse(payload);
  if (!root) return "{}";
  std::string out;
  write_part(out, *root, trails_of(selection.only ? *selection.only : selection.without), selection.only.has_value());
  return out;
}

result<std::string> erase_keys(std::string_view payload, const std::vector<payload_path>& keys) {
  if (payload.empty()) return std::string();
  json_parser parser;
  const auto root = parser.parse(payload);
  if (!root) return root.error();
  std::string out;
  auto trails = trails_of(keys);
  std::erase_if(trails, [](trail way) { return way.back().kind == step_kind::element; });
  write_part(out, *root, trails, false);
  return out;
}

result<std::string> set_payload(std::string_view payload, const std::optional<payload_path>& key, const json_value& object,
                                std::size_t bytes_max) {
  if (!key) return merge_set(payload, object, bytes_max);
  json_parser parser;
  const auto root = parser.parse(payload.empty() ? "{}" : payload);
  if (!root) return root.error();
  auto text = merged_at(*root, key->steps(), object, bytes_max);
  if (!text) return text;
  if (text->size() > bytes_max) return failure(ec::payload_too_large);
  // A path below a deep payload would make one that nobody can read again.
  json_parser again;
  if (const auto whole = again.parse(*text); !whole) return failure::validation("key", "would make the payload too deep");
  return text;
}

}  // namespace waggle::ops
