#pragma once
// A writer and a reader with the same members, so that one function lists a record's fields for both. Private to
// storage/apply.
#include <cstdint>
#include <optional>
#include <string>

#include "base/codec.hpp"

namespace waggle {

struct field_writer {
  byte_writer& out;

  void fixed(const auto&... numbers) { (out.fixed(numbers), ...); }
  void varint(const auto&... numbers) { (out.varint(numbers), ...); }
  void byte(auto choice) { out.fixed(static_cast<std::uint8_t>(choice)); }
  void text(const std::string& value) { out.text(value); }
  void nested(const auto& value, auto encode, auto) { encode(out, value); }
  void repeat(const auto& items, std::uint64_t, auto each) {
    for (const auto& item : items) each(item);
  }
  void list(const auto& items, auto each) {
    out.varint(items.size());
    repeat(items, items.size(), each);
  }
  /// Whether the value is there. A byte says so, unless the record's version has `implied` it.
  bool optional(const auto& value, std::optional<bool> implied = {}) {
    if (!implied) byte(value.has_value());
    return value.has_value();
  }
};

struct field_reader {
  byte_reader& in;

  template <class... Numbers>
  void fixed(Numbers&... numbers) {
    ((numbers = in.fixed<Numbers>()), ...);
  }
  template <class... Numbers>
  void varint(Numbers&... numbers) {
    ((numbers = static_cast<Numbers>(in.varint())), ...);
  }
  template <class Choice>
  void byte(Choice& choice) {
    choice = static_cast<Choice>(in.fixed<std::uint8_t>());
  }
  void text(std::string& value) { value = in.text(); }
  void nested(auto& value, auto, auto decode) { value = decode(in); }
  void repeat(auto& items, std::uint64_t count, auto each) {
    while (items.size() < count && in.ok()) each(items.emplace_back());
  }
  void list(auto& items, auto each) { repeat(items, in.varint(), each); }
  bool optional(auto& value, std::optional<bool> implied = {}) {
    if (implied ? *implied : in.fixed<std::uint8_t>() != 0) value.emplace();
    return value.has_value();
  }
};

}  // namespace waggle
