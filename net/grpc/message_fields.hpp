#pragma once
// Reads the fields of a checked message (request_decoder.hpp) by name. A decoder accepts a message only if it has read
// every field of it, so a field that is added to a table is never ignored. Refers to the bytes. Pure; any thread.
#include <algorithm>
#include <array>
#include <exception>
#include <string_view>
#include <utility>

#include "base/error.hpp"
#include "net/grpc/protobuf.hpp"
#include "net/grpc/schema.hpp"

namespace waggle::grpc {

/// The request is invalid, or has no typed form. Its route's JSON decoder refuses or serves it.
struct needs_translation : std::exception {};

inline void expect(bool holds) {
  if (!holds) throw needs_translation();
}
inline void expect(const result<void>& checked) { expect(checked.has_value()); }
template <class T>
T expect(result<T> made) {
  expect(made.has_value());
  return std::move(*made);
}

/// Zero or empty if the field is absent.
struct field_value {
  const field* definition = nullptr;
  std::uint64_t bits = 0;
  std::string_view bytes;  ///< of a list: from its first occurrence to its last

  explicit operator bool() const { return definition != nullptr; }
  std::uint64_t bits_or(std::uint64_t otherwise) const { return definition != nullptr ? bits : otherwise; }
  std::string_view enum_name() const { return definition->choices->values[bits].json; }

  /// Of a list: calls `visit(const wire_field&)` for each occurrence, which may be a packed run of elements.
  template <class Visit>
  void each_run(Visit visit) const {
    if (definition == nullptr) return;
    for (auto rest = bytes; !rest.empty();)
      if (const auto one = take_field(rest); one.number == definition->number) visit(one);
  }

  /// Of a list of messages or strings: calls `visit(const field_value&)`.
  template <class Visit>
  void each(Visit visit) const {
    each_run([&](const wire_field& one) { visit(field_value{definition, 0, one.bytes}); });
  }

  /// Of a list of integers.
  template <class Visit>
  void each_integer(Visit visit) const {
    each_run([&](const wire_field& one) {
      if (one.type == wire_type::varint) visit(one.bits);
      for (auto packed = one.bytes; !packed.empty();) visit(take_varint(packed));
    });
  }

  /// Of a map: calls `visit(std::string_view key, const field_value&)`.
  template <class Visit>
  void each_entry(Visit visit) const {
    each_run([&](const wire_field& entry) {
      std::string_view key, value;
      for (auto rest = entry.bytes; !rest.empty();) {
        const auto part = take_field(rest);
        (part.number == 1 ? key : value) = part.bytes;
      }
      visit(key, field_value{definition, 0, value});
    });
  }

  std::size_t size() const {
    std::size_t count = 0;
    each_run([&count](const wire_field&) { ++count; });
    return count;
  }

  /// Of a message with one field, or one oneof: what is set, if anything.
  field_value only() const;
  bool is(std::string_view name) const { return definition != nullptr && definition->name == name; }

  /// Of a message: calls `read(message_fields&)`, which must take all that is set.
  template <class Read>
  void read(Read read) const;
};

class message_fields {
 public:
  /// Leaves out the fields that go into the route's path and query.
  message_fields(const message& type, std::string_view bytes);

  field_value take(std::string_view name) {
    for (std::size_t i = 0; i < count_; ++i)
      if (set_[i].definition->name == name) return take_at(i);
    return {};
  }
  field_value take_any() { return count_ != 0 ? take_at(0) : field_value(); }
  void finish() const { expect(count_ == 0); }

 private:
  /// Without initializers, because few of them are used.
  struct slot {
    const field* definition;
    std::uint64_t bits;
    const char *begin, *end;
  };

  field_value take_at(std::size_t i) {
    const auto taken = std::exchange(set_[i], set_[--count_]);
    return {taken.definition, taken.bits, {taken.begin, taken.end}};
  }

  std::array<slot, message::fields_max> set_;
  std::size_t count_ = 0;
};

template <class Read>
void field_value::read(Read read) const {
  if (definition == nullptr) return;
  message_fields fields(*definition->nested, bytes);
  read(fields);
  fields.finish();
}

}  // namespace waggle::grpc
