#pragma once
// PackStream as text, for tests: `70<{fields:[a,b],qid:0}>` is a structure with tag 0x70 and one field. A word is a
// string unless it is an integer, `null`, `true` or `false`; quotes keep other characters.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "net/bolt/wire.hpp"

namespace waggle::bolt::notation {

inline std::string pack_next(std::string_view& text) {
  std::string out;
  wire_writer w(out);
  const auto items_until = [&text](char end, std::size_t& count) {
    std::string items;
    for (text.remove_prefix(1); text.front() != end; ++count) {
      items += pack_next(text);
      if (text.front() != end) text.remove_prefix(1);
    }
    text.remove_prefix(1);
    return items;
  };
  std::size_t count = 0;
  if (const char open = text.front(); open == '[' || open == '{') {
    const auto items = items_until(open == '[' ? ']' : '}', count);
    (open == '[' ? w.list(count) : w.map(count / 2)).raw(items);
    return out;
  }
  const bool quoted = text.front() == '\'';
  const auto word = text.substr(0, quoted ? text.find('\'', 1) + 1 : text.find_first_of(",:]}<>"));
  text.remove_prefix(word.size());
  const char *first = word.begin(), *end = word.end();
  std::int64_t number = 0;
  if (quoted) {
    w.string(word.substr(1, word.size() - 2));
  } else if (text.starts_with('<')) {
    std::from_chars(first, end, number, 16);
    const auto fields = items_until('>', count);
    w.structure(static_cast<std::uint8_t>(number), static_cast<std::uint8_t>(count)).raw(fields);
  } else if (word == "null") {
    w.null();
  } else if (word == "true" || word == "false") {
    w.boolean(word == "true");
  } else if (std::from_chars(first, end, number).ptr == end) {
    w.integer(number);
  } else {
    w.string(word);
  }
  return out;
}

/// Of one value, or of several with commas between them.
inline std::string packed(std::string_view text) {
  std::string out;
  for (; !text.empty(); text.remove_prefix(std::min<std::size_t>(1, text.size()))) out += pack_next(text);
  return out;
}

/// Strings have no quotes.
inline std::string show_next(wire_reader& in) {
  const auto found = in.next();
  const auto items = [&](char end) {
    std::string text;
    for (std::int64_t i = 0; i < found.number; ++i) {
      if (i > 0) text += ',';
      if (found.kind == item_kind::map) text += show_next(in) + ':';
      text += show_next(in);
    }
    return text + end;
  };
  constexpr std::string_view digits = "0123456789abcdef";
  switch (found.kind) {
    case item_kind::null: return "null";
    case item_kind::boolean: return found.number != 0 ? "true" : "false";
    case item_kind::list: return '[' + items(']');
    case item_kind::map: return '{' + items('}');
    case item_kind::structure: return std::string{digits[found.tag >> 4], digits[found.tag & 15], '<'} + items('>');
    case item_kind::integer:
    case item_kind::floating: return std::to_string(found.number);
    default: return std::string(found.text);
  }
}

inline std::string shown(std::string_view bytes) {
  wire_reader in(bytes);
  auto text = show_next(in);
  if (!in.rest().empty()) throw malformed("bytes follow the value");
  return text;
}

}  // namespace waggle::bolt::notation
